import { posix } from 'node:path'
import type { CollectionFormat } from '../../shared/imports/collection-formats.ts'
import { asksForServer, asksForValue } from '../../shared/imports/reasons.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import { isJson, record } from './common/foreign.ts'
import { flaggedValues } from './common/given-values.ts'
import { ImportNotes, refusal, type Found, type ImportOptions } from './common/notes.ts'
import { parsePostman } from './postman/postman.ts'
import { RequestNotes } from './postman/request-notes.ts'
import { BoundedFiles } from './collections/bounded-files.ts'
import { below, givenTree, joined, parentOf, withOpenedText, type FileTree } from './collections/file-tree.ts'
import { collectionOfFile, collectionOfFolder, type FoundCollection } from './find-collection.ts'
import { COLLECTION_KINDS } from './collection-kinds.ts'
import type { CollectionVariable, ReadOptions } from './collections/reader.ts'

/** Finds a collection, chooses its environment, and passes what its reader returns to the Postman importer. */

export interface CollectionOptions extends ImportOptions {
  /** Which of the collections in the folder. */
  collection?: string | undefined
  /** The path of one of the collection's own environments, with its text. */
  environmentFile?: { path: string; text: string } | undefined
  /** See `ReadOptions.machine`. */
  machine?: ReadOptions['machine']
  /** See `ReadOptions.omitsKeys`. */
  omitsKeys?: ReadOptions['omitsKeys']
  /** Receives the texts that were read. */
  texts?: string[] | undefined
}

export interface ImportedCollection extends Found {
  format: CollectionFormat
}

const MAX_NAME = 100

/** Throws AppError `bad-input`. */
export function importFolder(
  tree: FileTree,
  only: CollectionFormat | undefined,
  options: CollectionOptions,
): Promise<ImportedCollection> {
  const files = new BoundedFiles(tree)
  return importFound(files, collectionOfFolder(files, only, options.collection), options)
}

/** Throws AppError `bad-input`. @param tree has the file as `opened`; undefined for a text without neighbours. */
export function importRequestFile(
  { format, name, text }: { format: CollectionFormat; name: string; text: string },
  tree: FileTree | undefined,
  options: CollectionOptions,
): Promise<ImportedCollection> {
  const files = new BoundedFiles(withOpenedText(tree ?? givenTree([]), parentOf(tree?.opened ?? ''), name, text))
  const found = collectionOfFile(files, files.tree.opened, format)
  const isLost = tree === undefined && found.alone === undefined
  return importFound(files, isLost ? { ...found, alone: 'lost' } : found, options)
}

async function importFound(
  bounded: BoundedFiles,
  { format, root, part, alone }: FoundCollection,
  options: CollectionOptions,
): Promise<ImportedCollection> {
  const reader = await COLLECTION_KINDS[format].load()
  const files = bounded.from(root)
  const name = alone !== undefined && part !== '' ? part : posix.basename(root) || bounded.tree.name
  const opened = { files, name, part }
  const ofReader = new RequestNotes()
  if (alone === 'lost') ofReader.skip(name, 'no-collection')
  const names = reader.environments(opened)
  const environment = chosenEnvironment(names, reader.defaultEnvironment?.(opened), options)
  const given = new Map(Object.entries(flaggedValues(options.environments)))
  const { machine, omitsKeys } = options
  const read = await reader.read(opened, { environment, given, machine, omitsKeys, notes: ofReader })
  requireOwn(options.environmentFile, bounded, names)
  const own = [asExported('environment', read.environment, environment), asExported('globals', read.globals)]
  const { shared, adapter, plainLines } = read
  const found = parsePostman(
    read.collection,
    {
      ...options,
      environments: [...(options.environments ?? []), ...own],
      readFile: (path) => files.named(joined(read.uploadsFrom ?? '', path)),
    },
    { tool: format === 'postman-yaml' ? 'postman' : format, shared, adapter, plainLines },
  )
  const whole = read.completed?.(found.spec) ?? found.spec
  const notes = new ImportNotes()
  ofReader.repeatIn(notes, found.unsent, Boolean(options.select?.length))
  const lacks = found.notes.skipped.some(({ sentence }) => asksForValue(sentence) || asksForServer(sentence))
  if (lacks && environment === undefined && names.length > 1 && !hasChosen(options))
    notes.skip(names.join(', '), 'environment-open')
  for (const [path, why] of bounded.unread) {
    const rest = below(root, path)
    if (rest !== null && alone !== 'file') notes.skip(rest || name, 'unreadable', { why })
  }
  options.texts?.push(...bounded.texts.values())
  if (environment !== undefined) found.notes.take('environment', { name: environment })
  notes.add(found.notes)
  notes.taken.unshift(...found.notes.taken)
  const spec = { ...whole, name: alone === undefined ? withPart(whole.name, part) : whole.name }
  return { ...found, spec, notes, format, namedEnvironments: names, environment }
}

/** The only environment is used unless the user gives another. Of several, none is: it may be that of production. */
function chosenEnvironment(
  names: readonly string[],
  usual: string | undefined,
  { environment, environmentFile, environments = [] }: CollectionOptions,
): string | undefined {
  const wanted = environment ?? (environmentFile && posix.parse(environmentFile.path.replaceAll('\\', '/')).name)
  if (wanted === '') return undefined
  if (wanted === undefined) {
    if (environments.some(isEnvironmentFile)) return undefined
    if (usual !== undefined && names.includes(usual)) return usual
    return names.length === 1 ? names[0] : undefined
  }
  const found = names.includes(wanted) ? wanted : names.find((one) => one.toLowerCase() === wanted.toLowerCase())
  if (found === undefined) throw unknownEnvironment(environmentFile?.path ?? wanted, names)
  return found
}

function hasChosen({ environment, environments = [] }: CollectionOptions): boolean {
  return environment !== undefined || environments.some(isEnvironmentFile)
}

/** Unlike globals, and the single values of `--env`. */
function isEnvironmentFile(text: string): boolean {
  const { name, _postman_variable_scope: scope } = record(isJson(text) ? JSON.parse(text) : {})
  return name !== '--env' && scope !== 'globals'
}

/** The file has chosen an environment by its name. It may be a file of that name from elsewhere, with other values. */
function requireOwn(file: CollectionOptions['environmentFile'], { texts }: BoundedFiles, names: string[]): void {
  const text = file?.text.replace(/^\ufeff/, '').replace(/\r\n?/g, '\n')
  if (file !== undefined && ![...texts.values()].includes(text!)) throw unknownEnvironment(file.path, names)
}

function unknownEnvironment(name: string, names: readonly string[]): Error {
  return refusal(
    msg('collection.environmentUnknown', { name }),
    names.length === 0 ? msg('artillery.noEnvironments') : msg('artillery.environments', { names: names.join(', ') }),
    'environments',
  )
}

function asExported(scope: string, values: CollectionVariable[] = [], name?: string): string {
  return JSON.stringify({ name, values, _postman_variable_scope: scope })
}

/** Runs are compared by the name of their task, so a part must not have the name of the whole. */
function withPart(name: string, part: string): string {
  const folders = part.split('/').filter((one) => one !== '')
  const hidden = folders.findIndex((one) => one.startsWith('.'))
  const shown = (hidden < 0 ? folders : folders.slice(0, hidden)).join(' / ').replace(/(?:\.request)?\.\w{2,4}$/, '')
  return shown === '' ? name : `${name} / ${shown}`.slice(0, MAX_NAME).toWellFormed()
}
