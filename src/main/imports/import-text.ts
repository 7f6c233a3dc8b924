import { msg } from '../../shared/messages/en/imports.ts'
import type { Imported, ImportFormat, ImportInput } from '../../shared/contract/contract.ts'
import type { FileBeside } from '../../shared/imports/data-files.ts'
import { RECORDED_FORMATS, withLeftOut } from '../../shared/task/import-record.ts'
import { readTargetUrl } from '../../shared/task/request/target-url.ts'
import { requireParsed } from '../../shared/task/schema/task-schema.ts'
import { refusal, type Found, type ImportOptions, type ReadFile } from './common/notes.ts'
import { readDocument } from './common/read-document.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import type { Environment } from '../../shared/environments/environment.ts'

/**
 * Entry point of all imports: converts text to a task, and reports what was taken over and left out. The size is
 * limited by the caller.
 */

/** At most this many requests are offered for selection. */
const MAX_OFFERED = 2000
/** Formats that contain the load and the thresholds as well. */
const WITH_LOAD: ReadonlySet<ImportFormat> = new Set(['k6', 'jmeter', 'artillery', 'taurus'])

/** What only the command line can provide. */
export interface CommandLineOptions extends Pick<
  ImportOptions,
  'readPart' | 'readCode' | 'saveRows' | 'location' | 'executesScripts'
> {
  /** Text of the file that holds the configuration of an Artillery script. */
  config?: string | undefined
  /** Reads the data file of a Postman collection. Not called for other formats. */
  readData?: (() => Promise<FileBeside>) | undefined
}

/**
 * Throws only AppError `bad-input`.
 * @param readFile reads files that the text refers to; undefined where they are not accessible.
 */
export async function importText(
  { format, text, ownEnvironments, ...given }: ImportInput & { ownEnvironments?: Environment[] },
  readFile?: ReadFile,
  { config, readData, ...around }: CommandLineOptions = {},
): Promise<Imported> {
  const content = withoutFence(withLines(text.replace(/^\ufeff/, '')))
  if (content.trim() === '') throw refusal(msg('data.empty'), msg('file.chooseAnother'))
  const { FORMATS, formatOfDocument, formatOfText, isTaskFile } = await import('./formats.ts')
  const options = { ...given, ...around, readFile }
  const early = format === 'auto' ? formatOfText(content) : format
  const asked = early === null ? null : FORMATS[early]
  if (early !== null && asked?.read === 'text')
    return importedOf(early, await asked.parse(content, withBaseUrl(options)))
  const written = await readDocument(content, asked?.read === 'document' ? asked.name : msg('import.anyFormat'))
  const document = config === undefined ? written : await withConfig(written, config)
  // Task files are accepted as well, so that one command can open any file that is dropped on a window.
  if (early === null && isTaskFile(document))
    return {
      spec: requireParsed(parseWrittenTask(document, ownEnvironments)),
      whole: true,
      taken: [{ key: 'imports.taken.task', params: {} }],
      skipped: [],
    }
  const known = formatOfDocument(document, early)
  const reader = FORMATS[known]
  if (reader.read === 'text') throw refusal(msg('import.notDocument'), msg('import.giveText'))
  if (known === 'postman' && readData !== undefined) options.dataFiles = [await readData()]
  // Only in an OpenAPI document can a server be chosen by a part of its name.
  return importedOf(known, await reader.parse(document, known === 'openapi' ? options : withBaseUrl(options)))
}

/** As in Artillery, settings from the config file override those in the script. */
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
  { spec, notes, empty = [], requests, chosen, servers, namedEnvironments }: Found,
): Imported {
  const offered = Object.entries({ requests, chosen, servers, namedEnvironments }).flatMap(([name, list]) =>
    list === undefined ? [] : [[name, [...new Set(list)].slice(0, MAX_OFFERED)] as const],
  )
  const from = RECORDED_FORMATS.find((one) => one === format)
  // A collection needs its record even without notes, because its runner keeps cookies.
  const isRecorded = from !== undefined && (notes.skipped.length > 0 || !WITH_LOAD.has(from))
  return {
    format,
    spec: isRecorded
      ? withLeftOut({ ...spec, imported: { from, ...(empty.length > 0 && { empty }) } }, notes.skipped)
      : spec,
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
