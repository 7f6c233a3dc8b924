import { msg } from '../../shared/messages/en/imports.ts'
import type { Text } from '../../shared/messages/message.ts'
import type { Imported, ImportFormat, ImportInput } from '../../shared/contract/contract.ts'
import { readTargetUrl } from '../../shared/task/target-url.ts'
import { requireTaskSpec } from '../../shared/task/task-schema.ts'
import { refusal, type Found, type ImportOptions, type ReadFile } from './common/notes.ts'

/**
 * Entry point of all imports: converts text to a task, and reports what was taken over and left out. The size is
 * limited by the caller.
 */

/** At most this many requests are offered for selection. */
const MOST_OFFERED = 2000
/** Formats that contain the load and the thresholds as well. */
const WITH_LOAD: ReadonlySet<ImportFormat> = new Set(['k6', 'jmeter', 'artillery', 'taurus'])

/**
 * Throws only AppError `bad-input`. @param readFile reads files that the text refers to; undefined where they are not
 * accessible.
 * @param config text of the file that holds the configuration of an Artillery script.
 */
export async function importText(
  { format, text, ...given }: ImportInput,
  readFile?: ReadFile,
  config?: string,
): Promise<Imported> {
  const content = withoutFence(withLines(text.replace(/^\ufeff/, '')))
  if (content.trim() === '') throw refusal(msg('data.empty'), msg('file.chooseAnother'))
  const { FORMATS, formatOfDocument, formatOfText, isTaskFile } = await import('./formats.ts')
  const options = { ...given, ...(readFile === undefined ? {} : { readFile }) }
  const early = format === 'auto' ? formatOfText(content) : format
  const asked = early === null ? null : FORMATS[early]
  if (early !== null && asked?.read === 'text')
    return importedOf(early, await asked.parse(content, withBaseUrl(options)))
  const written = await readDocument(content, asked?.read === 'document' ? asked.name : msg('import.anyFormat'))
  const document = config === undefined ? written : await withConfig(written, config)
  // Task files are accepted as well, so that one command can open any file that is dropped on a window.
  if (early === null && isTaskFile(document))
    return {
      spec: requireTaskSpec(document),
      whole: true,
      taken: [{ key: 'imports.taken.task', params: {} }],
      skipped: [],
    }
  const known = formatOfDocument(document, early)
  const reader = FORMATS[known]
  if (reader.read === 'text') throw refusal(msg('import.notDocument'), msg('import.giveText'))
  // Only in an OpenAPI document can a server be chosen by a part of its name.
  return importedOf(known, await reader.parse(document, known === 'openapi' ? options : withBaseUrl(options)))
}

/** As in Artillery, the settings of the configuration replace those of the script. */
async function withConfig(script: unknown, config: string): Promise<unknown> {
  const { merged } = await import('./artillery/script.ts')
  return merged(script, await readDocument(config, msg('import.artillery')))
}

/** Old Mac programs end lines with a lone carriage return. */
function withLines(text: string): string {
  return text.includes('\r') && !text.includes('\n') ? text.replaceAll('\r', '\n') : text
}

/** Removes the lines with three backticks around text that was copied from a document or a chat. */
function withoutFence(text: string): string {
  const [fence] = /^\s*```[^\n]*\n/.exec(text) ?? []
  return fence === undefined ? text : text.slice(fence.length).replace(/\n[ \t]*```\s*$/, '\n')
}

function importedOf(
  format: ImportFormat,
  { spec, notes, requests, chosen, servers, namedEnvironments }: Found,
): Imported {
  const offered = Object.entries({ requests, chosen, servers, namedEnvironments }).flatMap(([name, list]) =>
    list === undefined ? [] : [[name, [...new Set(list)].slice(0, MOST_OFFERED)] as const],
  )
  return {
    format,
    spec,
    ...(WITH_LOAD.has(format) ? { whole: true } : {}),
    taken: notes.taken,
    skipped: notes.skipped,
    ...Object.fromEntries(offered),
  }
}

function withBaseUrl(options: ImportOptions): ImportOptions {
  if (options.server === undefined) return options
  const read = readTargetUrl(options.server)
  if (!read.ok) throw refusal(read.message, read.hint, 'server')
  return { ...options, server: read.url.replace(/\?.*$/s, '') }
}

const MAX_DEPTH = 200
const MAX_VALUES = 5_000_000
/** More aliases than this indicate a file that expands to an enormous size. */
const MAX_ALIASES = 100

/**
 * Parses a JSON or YAML file into plain objects, lists and values. Dangerous content is refused here for all formats:
 * deep nesting, cycles, huge numbers of aliases, `__proto__`. Throws AppError `bad-input`. @param what the expected
 * kind of file for messages: `a HAR file`.
 */
async function readDocument(text: string, what: Text): Promise<unknown> {
  const value = /^\s*[{[]/.test(text) ? readJson(text, what) : await readYaml(text, what)
  sanitize(value)
  return value
}

function readJson(text: string, what: Text): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw refusal(msg('import.jsonBroken', { format: what, reason: firstLine(error) }), msg('import.exportAgain'))
  }
}

async function readYaml(text: string, what: Text): Promise<unknown> {
  const { parseDocument } = await import('yaml')
  try {
    const document = parseDocument(text, { prettyErrors: true, merge: true, strict: false, logLevel: 'silent' })
    // A bracket with wrong indentation is common, and its meaning is clear.
    const error = document.errors.find(({ code }) => code !== 'BAD_INDENT')
    if (error !== undefined) throw error
    return document.toJS({ maxAliasCount: MAX_ALIASES })
  } catch (error) {
    throw refusal(
      msg('import.neitherJsonNorYaml', { format: what, reason: firstLine(error) }),
      msg('import.exportAgain'),
    )
  }
}

function firstLine(error: unknown): string {
  const line = (error as Error).message.split('\n')[0] ?? ''
  return line.length > 160 ? `${line.slice(0, 159)}…` : line
}

/**
 * Checks the document and removes `__proto__` in place, because documents are large. An object may occur twice through
 * an alias, but not inside itself.
 */
function sanitize(document: unknown): void {
  let left = MAX_VALUES
  const above = new Set<object>()
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if (--left < 0)
      throw refusal(msg('import.tooManyValues', { most: MAX_VALUES.toLocaleString('en') }), msg('file.exportLess'))
    if (above.size >= MAX_DEPTH || above.has(value))
      throw refusal(msg('import.tooDeep', { most: MAX_DEPTH }), msg('import.exportFileAgain'))
    if (Object.hasOwn(value, '__proto__')) delete (value as Record<string, unknown>)['__proto__']
    above.add(value)
    for (const item of Array.isArray(value) ? (value as unknown[]) : Object.values(value)) visit(item)
    above.delete(value)
  }
  visit(document)
}
