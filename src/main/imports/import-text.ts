import { basename } from 'node:path'
import { msg } from '../../shared/messages/en/imports.ts'
import type { Imported, ImportFormat, ImportInput } from '../../shared/contract/contract.ts'
import { isCollectionFormat, type CollectionFormat } from '../../shared/imports/collection-formats.ts'
import type { FileBeside } from '../../shared/imports/data-files.ts'
import { remembered, withLeftOut } from '../../shared/imports/marks.ts'
import { isOfApiClient } from '../../shared/task/import-record.ts'
import { readTargetUrl } from '../../shared/task/request/target-url.ts'
import { requireParsed } from '../../shared/task/schema/task-schema.ts'
import type { FileTree } from './collections/file-tree.ts'
import type { CollectionOptions, ImportedCollection } from './import-collection.ts'
import { requestFileOf } from './collection-kinds.ts'
import { refusal, type Found, type ImportOptions, type ReadFile } from './common/notes.ts'
import { readDocument } from './common/read-document.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { valuesOf, type Environment } from '../../shared/environments/environment.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { undefinedVariables, withValues } from '../../shared/environments/variables.ts'
import { MASK } from '../../shared/task/masking.ts'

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
  CollectionOptions,
  'readPart' | 'readCode' | 'saveRows' | 'location' | 'environmentFile' | 'texts' | 'machine' | 'omitsKeys' | 'line'
> {
  /** Where on the disk the text is from, or the folder that was opened instead of a text. */
  place?: { path: string; isFolder: boolean; current?: string } | undefined
  /** Text of the file that holds the configuration of an Artillery script. */
  config?: string | undefined
  /** Reads the data file of a Postman collection, or the accounts for an OpenAPI document, whose cells stay text. */
  readData?: ((asText?: boolean) => Promise<FileBeside>) | undefined
}

/**
 * Throws only AppError `bad-input`.
 * @param readFile reads files that the text refers to; undefined where they are not accessible.
 */
export async function importText(
  { format, text, files, ownEnvironments, ...given }: ImportInput & { ownEnvironments?: Environment[] },
  readFile?: ReadFile,
  { config, readData, place, ...around }: CommandLineOptions = {},
): Promise<Imported> {
  const content = withoutFence(withLines(text.replace(/^\ufeff/, '')))
  const options = { ...given, ...around, readFile, fileName: place?.path.replace(/^.*[\\/]/, '') }
  const collection = await collectionIn({ format, text: content, ...(files && { files }) }, place, async () => ({
    ...withBaseUrl(options),
    ...(readData && { dataFiles: [await readData()] }),
  }))
  if (collection !== null) return importedOf(collection.format, collection)
  if (content.trim() === '') throw refusal(msg('data.empty'), msg('file.chooseAnother'))
  if (isCollectionFormat(format)) throw refusal(msg('collection.otherFormat', { format }), msg('collection.kinds'))
  const { FORMATS, formatOfDocument, formatOfText, isTaskFile } = await import('./formats.ts')
  const early = format === 'auto' ? formatOfText(content) : format
  const asked = early === null ? null : FORMATS[early]
  if (early !== null && asked?.read === 'text')
    return importedOf(early, await asked.parse(content, withBaseUrl(options)))
  const written = await readDocument(content, asked?.read === 'document' ? asked.name : msg('import.anyFormat'))
  const document = config === undefined ? written : await withConfig(written, config)
  // Task files are accepted as well, so that one command can open any file that is dropped on a window.
  if (early === null && isTaskFile(document)) return importTaskFile(document, ownEnvironments)
  const known = formatOfDocument(document, early)
  const reader = FORMATS[known]
  if (reader.read === 'text') throw refusal(msg('import.notDocument'), msg('import.giveText'))
  if ((known === 'postman' || known === 'openapi') && readData !== undefined)
    options.dataFiles = [await readData(known === 'openapi')]
  // Only in an OpenAPI document can a server be chosen by a part of its name.
  return importedOf(known, await reader.parse(document, known === 'openapi' ? options : withBaseUrl(options)))
}

/**
 * A task file often takes its secrets from the variables of a shell, which a screen does not have. They get masks, as in
 * an exported task, so the editor asks for them, and the task cannot run without them.
 * @param environments those of the app; undefined on the command line.
 */
function importTaskFile(document: unknown, environments: Environment[] | undefined): Imported {
  const found = { whole: true, taken: [{ key: 'imports.taken.task', params: {} }], skipped: [] }
  const parsed = parseWrittenTask(document, environments)
  if (parsed.ok || environments === undefined) return { ...found, spec: requireParsed(parsed) }
  const written = objectFields(document)
  const known = environments.flatMap((one) => [...Object.keys(valuesOf(one)), ...(one.secrets ?? [])])
  const missing = undefinedVariables(written).filter(([kind, name]) => kind === 'env' && !known.includes(name))
  const env = Object.fromEntries(missing.map(([, name]) => [name, MASK]))
  return { ...found, spec: requireParsed(parseWrittenTask(withValues(written, { env }), environments)) }
}

/** Imports a folder, or a file that belongs to a collection or is one. Null for any other file. */
async function collectionIn(
  { format, text, files }: Pick<ImportInput, 'format' | 'text' | 'files'>,
  place: CommandLineOptions['place'],
  options: () => Promise<CollectionOptions>,
): Promise<ImportedCollection | null> {
  const asked = format === 'postman' ? 'postman-yaml' : format
  const only: CollectionFormat | undefined = isCollectionFormat(asked) ? asked : undefined
  const isFolder = files !== undefined || place?.isFolder === true
  if (format !== 'auto' && only === undefined && !isFolder) return null
  const file = isFolder ? null : requestFileOf(basename(place?.path ?? ''), text, only)
  if (file === null && !isFolder) return null
  const { importFolder, importRequestFile } = await import('./import-collection.ts')
  let tree: FileTree | undefined
  if (place !== undefined) tree = (await import('./collections/disk-tree.ts')).diskTree(place.path, place.current)
  else if (files !== undefined) tree = (await import('./collections/file-tree.ts')).givenTree(files)
  return file === null
    ? importFolder(tree!, only, await options())
    : importRequestFile({ ...file, text }, tree, await options())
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
  {
    spec,
    notes,
    empty = [],
    defaults = {},
    fixed = [],
    requests,
    chosen,
    servers,
    namedEnvironments,
    environment,
    isTried,
  }: Found,
): Imported {
  const offered = Object.entries({ requests, chosen, servers, namedEnvironments }).flatMap(([name, list]) =>
    list === undefined ? [] : [[name, [...new Set(list)].slice(0, MAX_OFFERED)] as const],
  )
  const optional = {
    ...(empty.length > 0 && { empty }),
    ...(Object.keys(defaults).length > 0 && { defaults }),
    ...(fixed.length > 0 && { fixed }),
  }
  // A collection needs its record even without notes, because its runner keeps cookies.
  const isRecorded =
    isOfApiClient(format) || remembered(format, notes.skipped).length + Object.keys(optional).length > 0
  return {
    format,
    spec: isRecorded ? withLeftOut({ ...spec, imported: { from: format, ...optional } }, notes.skipped) : spec,
    ...(WITH_LOAD.has(format) || isTried !== undefined ? { whole: true } : {}),
    taken: notes.taken,
    skipped: notes.skipped,
    ...Object.fromEntries(offered),
    ...(environment !== undefined && { environment }),
    ...(isTried !== undefined && { isTried }),
  }
}

function withBaseUrl<Options extends ImportOptions>(options: Options): Options {
  if (options.server === undefined) return options
  const read = readTargetUrl(options.server)
  if (!read.ok) throw refusal(read.message, read.hint, 'server')
  return { ...options, server: read.url.replace(/\?.*$/s, '') }
}
