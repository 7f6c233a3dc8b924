import { msg } from '../../shared/messages/en/imports.ts'
import type { Text } from '../../shared/messages/message.ts'
import type { ImportFormat } from '../../shared/contract/contract.ts'
import type { AppError } from '../../shared/errors.ts'
import type { CollectionFormat } from '../../shared/imports/collection-formats.ts'
import { copiedCommand } from '../../shared/imports/copied-command.ts'
import { isForeignCode } from '../../shared/imports/foreign-code.ts'
import { isK6Script } from '../../shared/imports/k6-script.ts'
import { isJMeterPlan } from '../../shared/imports/jmeter-plan.ts'
import { isPostmanEnvironment } from '../../shared/imports/postman-environment.ts'
import { isArtillery } from './artillery/script.ts'
import { member, record, text, type Foreign } from './common/foreign.ts'
import { refusal, type Found, type ImportOptions } from './common/notes.ts'
import { isK6Options } from './formats/k6.ts'
import { isInsomnia } from './insomnia/tree.ts'
import { isCollection } from './postman/postman.ts'
import { isTaurus } from './taurus/values.ts'
import { isVegetaTargets } from './formats/vegeta.ts'

/**
 * The formats that can be imported: how each is detected, and its parser. To add a format, add a row; the first row
 * that matches a file is its format.
 */

/** The others have their rows in `collection-kinds.ts`. */
type FileFormat = Exclude<ImportFormat, CollectionFormat>

/** How to detect a format: by the start of the text, or by the keys of the parsed document. */
interface Signs {
  begins?: (text: string) => boolean
  has?: (document: Foreign) => boolean
}

interface TextFormat extends Signs {
  read: 'text'
  parse: (content: string, options: ImportOptions) => Promise<Found>
}

interface DocumentFormat extends Signs {
  read: 'document'
  /** For messages: `This is not a HAR file`. */
  name: Text
  parse: (document: unknown, options: ImportOptions) => Promise<Found>
}

type Format = TextFormat | DocumentFormat

/** A format that is detected, but cannot be imported. */
interface ForeignFormat extends Signs {
  message: Text
  hint: Text
}

const KNOWN = msg('import.formats')

const FOREIGN: readonly ForeignFormat[] = [
  {
    begins: (start) => /^<(?:!doctype\s+)?html/i.test(start),
    message: msg('import.webPage'),
    hint: msg('import.download'),
  },
  {
    begins: (start) => /^(?:<\?xml[^>]*>\s*)?<org\.apache\.jmeter\./.test(start),
    message: msg('jmeter.internal'),
    hint: msg('jmeter.save'),
  },
  { begins: (start) => /^<[?!a-z]/i.test(start) && !isJMeterPlan(start), message: msg('import.xml'), hint: KNOWN },
  { begins: isForeignCode, message: msg('import.code'), hint: msg('import.recordSite') },
  { begins: isK6Script, message: msg('import.k6Script'), hint: msg('import.runScript') },
  { has: isPostmanEnvironment, message: msg('import.postmanVariables'), hint: msg('import.postmanWithVariables') },
]

export const FORMATS: Readonly<Record<FileFormat, Format>> = {
  curl: {
    read: 'text',
    begins: (start) => copiedCommand(start) === 'curl',
    parse: async (content, options) => (await import('./curl/curl.ts')).readCurl(content, options),
  },
  fetch: {
    read: 'text',
    begins: (start) => copiedCommand(start) === 'fetch',
    parse: async (content, options) => (await import('./formats/browser.ts')).parseFetchCalls(content, options),
  },
  powershell: {
    read: 'text',
    begins: (start) => copiedCommand(start) === 'powershell',
    parse: async (content, options) => (await import('./formats/browser.ts')).parseWebRequests(content, options),
  },
  vegeta: {
    read: 'text',
    begins: isVegetaTargets,
    parse: async (content, options) => (await import('./formats/vegeta.ts')).parseVegeta(content, options),
  },
  jmeter: {
    read: 'text',
    begins: isJMeterPlan,
    parse: async (content, options) => (await import('./jmeter/jmeter.ts')).parseJMeter(content, options),
  },
  har: {
    read: 'document',
    name: msg('import.har'),
    has: (top) => Array.isArray(member(top['log'], 'entries')),
    parse: async (document, options) => (await import('./formats/har.ts')).parseHar(document, options),
  },
  openapi: {
    read: 'document',
    name: msg('import.openApi'),
    has: (top) => top['openapi'] !== undefined || top['swagger'] !== undefined,
    parse: async (written, options) => {
      const document = await (await import('./openapi/document.ts')).openDocument(written, options)
      const chains = options.chains && (await (await import('./chains/chains.ts')).parseChains(document, options))
      return chains ?? (await import('./openapi/openapi.ts')).parseOpenApi(document, options)
    },
  },
  postman: {
    read: 'document',
    name: msg('import.postman'),
    has: isCollection,
    parse: async (document, options) => (await import('./postman/postman.ts')).parsePostman(document, options),
  },
  artillery: {
    read: 'document',
    name: msg('import.artillery'),
    has: isArtillery,
    parse: async (document, options) => (await import('./artillery/artillery.ts')).parseArtillery(document, options),
  },
  insomnia: {
    read: 'document',
    name: msg('import.insomnia'),
    has: isInsomnia,
    parse: async (document, options) => (await import('./insomnia/insomnia.ts')).parseInsomnia(document, options),
  },
  taurus: {
    read: 'document',
    name: msg('import.taurus'),
    has: isTaurus,
    parse: async (document, options) => (await import('./taurus/taurus.ts')).parseTaurus(document, options),
  },
  k6: {
    read: 'document',
    name: msg('import.k6'),
    has: isK6Options,
    parse: async (document, options) => (await import('./formats/k6.ts')).parseK6(document, options),
  },
}

/**
 * Returns null for JSON and YAML, whose format is only known after parsing. Throws AppError `bad-input` for a format
 * that is known but not supported.
 */
export function formatOfText(content: string): FileFormat | null {
  const start = content.trimStart()
  const foreign = FOREIGN.find(({ begins }) => begins?.(start) === true)
  if (foreign !== undefined) throw refused(foreign)
  return named(({ begins }) => begins?.(start) === true)
}

/** Throws AppError `bad-input`. @param asked the format chosen by the user. */
export function formatOfDocument(document: unknown, asked: FileFormat | null): FileFormat {
  const top = record(document)
  const foreign = FOREIGN.find(({ has }) => has?.(top) === true)
  if (foreign !== undefined) throw refused(foreign)
  const format = asked ?? named(({ has }) => has?.(top) === true)
  if (format === null) throw refusal(msg('import.formatUnknown'), KNOWN, 'format')
  return format
}

function named(fits: (format: Format) => boolean): FileFormat | null {
  return (Object.keys(FORMATS) as FileFormat[]).find((name) => fits(FORMATS[name])) ?? null
}

function refused({ message, hint }: ForeignFormat): AppError {
  return refusal(message, hint)
}

/** Whether the document is a task file of Stampede. */
export function isTaskFile(document: unknown): boolean {
  const top = record(document)
  return (
    text(top['schema'])?.startsWith('stampede.task/') === true ||
    (top['load'] !== undefined && ['request', 'steps', 'script'].some((key) => top[key] !== undefined))
  )
}
