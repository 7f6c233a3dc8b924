import { createHash } from 'node:crypto'
import { existsSync, lstatSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, relative } from 'node:path'
import type { Imported, ImportInput } from '../../../shared/contract/contract.ts'
import { AppError, inputError, problem, type Problem } from '../../../shared/errors.ts'
import { isCollectionFormat, isPostmanLike } from '../../../shared/imports/collection-formats.ts'
import { fileNamed, MAX_OF_DATA_FILE, type FileBeside } from '../../../shared/imports/data-files.ts'
import { environmentOf } from '../../../shared/imports/properties.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { isEncodingProblem, roughText } from '../../../shared/text-encoding.ts'
import { needsDecision, withLeftOut } from '../../../shared/imports/marks.ts'
import { asksForServer, hasReason } from '../../../shared/imports/reasons.ts'
import { isOfApiClient, isOptional } from '../../../shared/task/import-record.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import { requireTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { DataSpec, TaskSpec } from '../../../shared/task/task.ts'
import { resolveWritten } from '../../data/written-path.ts'
import type { Line, ReadFile } from '../../imports/common/notes.ts'
import { flaggedData, type DataFlags, type FlaggedData } from './data-flags.ts'
import { givenEnvironments, type GivenEnvironments } from './env-flag.ts'
import { environmentAdvice } from './environment-advice.ts'
import { codeFileReader, isFolderPath, isUrl, placeOf, referencedFileReader, readSource } from './import-source.ts'
import { readNamed, unreadableFileReason } from './named-files.ts'
import { environmentValue } from './windows.ts'
import { objectFields } from '../../../shared/environments/task-urls.ts'
import { givenValues } from '../../imports/common/given-values.ts'
import { mayUse } from './unused-values.ts'
import { openWarnings } from './open-notes.ts'
import { importWarnings, processorCauses } from './left-out.ts'

/**
 * Imports files of other tools, so that they can be run like a task file. Any files that they refer to are looked up in
 * the current folder, then next to the imported file.
 */

export interface ImportFlags extends DataFlags {
  /** Used as `server` if the file does not name one. */
  target?: string
  /** Base URL instead of the one in the file. */
  server?: string
  select?: string[]
  /** `NAME=value`, the path of an exported environment, or the name of an environment in the file. */
  env?: string[]
  /** For Artillery: path of a second file that contains the `config` section. */
  config?: string | undefined
  /** `--no-think-time` sets it to false. */
  thinkTime?: boolean
}

/** What a command adds to the flags. */
interface ImportUse extends Partial<Pick<ImportInput, 'format' | 'chains'>> {
  isRun?: boolean
  line?: Line
  /** For the further files of a downloaded document. */
  sentHeaders?: Record<string, string>
}

export interface ImportedFile extends Imported {
  /** What `--env` has given in vain: values by their names, and paths of files. */
  unused: { values: Record<string, string>; files: string[] }
  /** The names in `env` whose values are secrets from the files of `--env`. */
  secretsOfFiles: string[]
}

/**
 * Converts the text of a file to a task.
 * @param source where the text comes from: a path, a URL, or `-` for standard input. For a folder, the text is empty.
 * @param location the base URL for an OpenAPI document whose server has no host, such as `/v1`.
 */
export async function importedFrom(
  text: string,
  source: string,
  flags: ImportFlags & ImportUse,
  location = isUrl(source) ? source : undefined,
): Promise<ImportedFile> {
  const { format = 'auto', server, select, env = [], thinkTime, config, chains, line } = flags
  const { values, name, paths, files, ownFile } = await givenEnvironments(env)
  const place = placeOf(source)
  const configText = config === undefined ? undefined : await readSource(config)
  const texts = [text, configText ?? '', ...values.values()]
  const environments = [...(values.size === 0 ? [] : [environmentOf(values)]), ...files]
  const { importText } = await import('../../imports/import-text.ts')
  const input: ImportInput = {
    format,
    text,
    ...(thinkTime === undefined ? {} : { thinkTime }),
    ...(environments.length === 0 ? {} : { environments }),
    ...(name === undefined ? {} : { environment: name }),
    ...(server === undefined ? {} : { server }),
    ...(select === undefined ? {} : { select }),
    ...(chains === undefined ? {} : { chains }),
  }
  // A downloaded file must not be able to put local files into its requests.
  const readFile = isUrl(source) ? undefined : readerBeside(source, texts)
  const [data] = Object.entries(flaggedData(flags))
  const found = await importText(input, readFile, {
    config: configText,
    readData: data && ((asText) => headerOf(data, asText)),
    saveRows: isUrl(source) || source === '-' ? undefined : (csv) => saveBeside(source, csv),
    readPart: referencedFileReader(source, '.', flags.sentHeaders),
    readCode: isUrl(source) ? undefined : codeFileReader(config === undefined ? [source] : [config, source]),
    location,
    line,
    place: place && { ...place, current: '.' },
    environmentFile: ownFile,
    machine: flags.isRun === true ? environmentValue : undefined,
    omitsKeys: flags.isRun !== true,
    texts,
  })
  const takesData = isPostmanLike(found.format) || found.isTried !== undefined
  const imported = takesData && data !== undefined ? withDataFile(found, data[1]) : found
  if (config !== undefined && imported.format !== 'artillery')
    throw new AppError('bad-input', '--config applies only to k6 and Artillery scripts.', { hint: 'Remove it.' })
  // In formats without environments, the name must have meant a file. Reading it reports that it is missing.
  if (name !== undefined && imported.namedEnvironments === undefined) await readSource(name)
  if (ownFile !== undefined && !isCollectionFormat(imported.format))
    throw new AppError('bad-input', `--env: ${ownFile.path} applies only to the collection that it belongs to.`, {
      hint: 'Open that collection, or give single values: --env NAME=VALUE',
    })
  const unused = {
    values: Object.fromEntries([...values].filter(([one]) => !mayUse(imported, [one], [...texts, ...files]))),
    files: paths.filter(
      (_, i) => !mayUse(imported, Object.keys(givenValues([files[i]!])), [...texts, ...files.toSpliced(i, 1)]),
    ),
  }
  const whole = withGiven(imported, values)
  // A collection reads its environments and `.env` by itself.
  const read = isCollectionFormat(whole.format) ? [...files, ...texts] : files
  return { ...whole, unused, secretsOfFiles: secretsFrom(read, whole.spec, [text, configText ?? ''], values) }
}

/**
 * An import puts only secrets and empty values into `env`. It may have joined several, so a value is also taken to be from
 * the files if the imported texts do not contain it.
 */
function secretsFrom(
  files: readonly string[],
  { env = {} }: TaskSpec,
  texts: readonly string[],
  given: GivenEnvironments['values'],
): string[] {
  if (files.length === 0) return []
  const isIn = (all: readonly string[], value: string): boolean =>
    all.some((one) => one.includes(value) || one.includes(JSON.stringify(value).slice(1, -1)))
  const typed = new Set(given.values())
  return Object.entries(env)
    .filter(([, value]) => value !== '' && !typed.has(value) && (isIn(files, value) || !isIn(texts, value)))
    .map(([name]) => name)
}

function withGiven(imported: Imported, values: ReadonlyMap<string, string>): Imported {
  const given = Object.keys(imported.spec.env ?? {}).filter((name) => values.has(name))
  if (given.length === 0) return imported
  const known = Object.fromEntries(given.map((name) => [name, values.get(name)!]))
  const skipped = imported.skipped.filter(({ sentence }) => !known[String(sentence.params['name'])])
  return {
    ...imported,
    skipped,
    spec: withLeftOut({ ...imported.spec, env: { ...imported.spec.env, ...known } }, skipped),
  }
}

/**
 * Imports a file that the user has opened in the desktop app, with the files that it names. They are looked up only from
 * its folder, because nobody chooses the current folder of an app. A missing data file can be chosen in the editor.
 */
export async function importWithFiles(input: ImportInput, source: string, line?: Line): Promise<Imported> {
  const folder = dirname(source)
  const { importText } = await import('../../imports/import-text.ts')
  const imported = await importText(input, (path, max) => readNamed(resolveWritten(folder, path), max), {
    readPart: referencedFileReader(source, folder),
    readCode: codeFileReader([source], folder),
    place: placeOf(source),
    line,
  })
  const { spec, format } = imported
  if (format === undefined || spec.data === undefined) return imported
  const data = await withDataBeside(spec.data, folder, input)
  return { ...imported, spec: requireTaskSpec({ ...spec, data }) }
}

/** Reads the data files that exist, unless the user has chosen another file of that name. Throws AppError `bad-input`. */
export async function withDataBeside(data: object, folder: string, { dataFiles = [] }: ImportInput): Promise<object> {
  const beside = Object.entries(data).filter(([, entry]) => {
    const { csv, jsonl: path = csv } = objectFields(entry)
    return typeof path === 'string' && !fileNamed(path, dataFiles) && existsSync(resolveWritten(folder, path))
  })
  const problems: Problem[] = []
  const read = await (await import('../../data/read-data.ts')).readData(Object.fromEntries(beside), folder, problems)
  // A file in another encoding stays unread, so that the user can choose that in the editor.
  const [first, ...others] = problems.filter((one) => !isEncodingProblem(one))
  if (first !== undefined) throw inputError([first, ...others])
  return { ...data, ...read }
}

/** Returns a small stand-in for a data file: its first rows, or an empty one. The import needs no more. */
async function headerOf(
  [name, entry]: [string, FlaggedData],
  asText = false,
): Promise<FileBeside & { isOfCsv: boolean; shortened: string[] }> {
  const problems: Problem[] = []
  const { readData } = await import('../../data/read-data.ts')
  const read = (await readData({ [name]: entry }, process.cwd(), problems))[name] as Partial<DataSpec>
  const { columns = [], delimiter = ',', encoding } = read
  if (problems.length > 0) throw new AppError('bad-input', 'Nothing was sent.', { problems })
  const { firstRows } = await import('../../imports/postman/iteration-data.ts')
  const start = roughText(readNamed((entry['jsonl'] ?? entry['csv']) as string, MAX_OF_DATA_FILE), encoding)
  const { rows, shortened } = firstRows(read.content ?? start, 'jsonl' in entry ? null : delimiter, start, asText)
  const [first = {}, ...others] = rows
  const lines = [first, ...others].map((row) =>
    JSON.stringify(
      Object.fromEntries(columns.map((column) => [column, Object.hasOwn(row, column) ? row[column] : ''])),
    ),
  )
  return { name: `${name}.jsonl`, text: lines.join('\n'), isOfCsv: !('jsonl' in entry), shortened }
}

/** Replaces the stand-in from {@link headerOf} by the file that `--csv` names. */
function withDataFile(imported: Imported, file: FlaggedData): Imported {
  const data = Object.entries(imported.spec.data ?? {}).map(([name, { jsonl: _, ...entry }]) => [
    name,
    { ...entry, ...file },
  ])
  return { ...imported, spec: { ...imported.spec, data: Object.fromEntries(data) as Record<string, DataSpec> } }
}

/**
 * Converts a file of another tool to a task that can be executed. What was left out is added to the notes. Throws
 * AppError `bad-input` if the file lacks the server or a value.
 * @param source its path, or `-`.
 * @param early `NAME=value`, from elsewhere than `--env`.
 */
export async function readPlan(
  text: string,
  source: string,
  given: ImportFlags & {
    users?: string
    iterationsPerUser?: string
    connections?: string
    rate?: string
    stage?: string[]
    duration?: string
  },
  notes: Problem[],
  early: readonly string[] = [],
): Promise<Partial<TaskSpec>> {
  const flags = { ...given, isRun: true, env: [...early, ...(given.env ?? [])] }
  const found = await importedFrom(text, source, flags)
  // Only the origin of `--target` is used here. Its path is added later, as for every task.
  const origin = flags.server === undefined && noteOnServer(found) !== undefined ? originOf(flags.target) : undefined
  const imported =
    origin === undefined
      ? found
      : await importedFrom(text, source, found.format === 'openapi' ? flags : { ...flags, server: origin }, origin)
  const advise: Advise = (lacking) =>
    environmentAdvice(imported, lacking, flags.env, (name) =>
      importedFrom(text, source, { ...flags, env: [...flags.env, name] }),
    )
  await requireServer(imported, advise)
  if (!flags.csv?.length) requireWrittenFiles(imported)
  const spec = withDataPaths(imported.spec, flags.config ?? source, source === '-' ? '.' : baseOf(source))
  const env = Object.entries(spec.env ?? {})
  const isNeeded = ([name, value]: [string, string]): boolean => value === '' && !isOptional(name, spec.imported)
  const missing = env.filter(isNeeded).flatMap(([name]) => (environmentValue(name) === undefined ? [name] : []))
  if (missing.length > 0) throw await valuesMissing(imported, missing, advise)
  notes.push(...openWarnings(imported.skipped, spec, given, (name) => environmentValue(name) !== undefined))
  if (
    imported.environment !== undefined &&
    imported.format !== 'insomnia' &&
    (given.env ?? []).every((one) => one.includes('='))
  )
    notes.push(problem('--env', msg('start.onlyEnvironment', { name: imported.environment })))
  const { values, files } = imported.unused
  if (files.length > 0) notes.push(problem('--env', msg('flags.variable', { names: files.join(', ') })))
  // Other flags may use these values. If not, they are reported as for any task.
  env.push(...Object.entries(values).filter((pair) => given.env?.includes(pair.join('='))))
  // With a number of users, drop the default rate of an import, which they would otherwise only serve.
  const load =
    imported.whole === true || (flags.users ?? flags.connections ?? flags.iterationsPerUser) === undefined
      ? spec.load
      : {}
  // Variables without a value are dropped here, so that they are read from the environment.
  // Flags and environments may still drop the gaps and replace the ids.
  return {
    ...withLeftOut(spec, imported.skipped.filter(needsDecision)),
    load,
    env: Object.fromEntries(env.filter((entry) => !isNeeded(entry))),
  }
}

/** What a JMeter plan reads, with its script files and included plans. Their paths may depend on the variables. */
export async function planNames(text: string, source: string, variables: Record<string, string>): Promise<string[]> {
  const { namesReadBy } = await import('../../imports/jmeter/jmeter.ts')
  const environments = [environmentOf(new Map(Object.entries(variables)))]
  return namesReadBy(text, { environments, readFile: isUrl(source) ? undefined : readerBeside(source, []) })
}

function baseOf(source: string): string {
  return isFolderPath(source) ? source : dirname(source)
}

function originOf(target: string | undefined): string | undefined {
  const read = readTargetUrl(target ?? '')
  return read.ok ? URL.parse(read.url)?.origin : undefined
}

/** The note which says that the file names no server, or no URL at all. */
function noteOnServer({ skipped }: Imported): Imported['skipped'][number] | undefined {
  return skipped.find(({ sentence }) => asksForServer(sentence) || hasReason(sentence, 'no-target'))
}

/** The usual error for a missing data file would not say that the plan was to write it. */
function requireWrittenFiles({ skipped }: Imported): void {
  const missing = skipped.flatMap(({ what, sentence }) => (hasReason(sentence, 'data-file') ? what : []))
  const written = skipped.filter(({ sentence }) => missing.includes(String(sentence.params['file'])))
  if (written.length > 0)
    throw new AppError('bad-input', 'Nothing was sent. A data file is missing.', { problems: importWarnings(written) })
}

/** See `environmentAdvice`. */
type Advise = (lacking: string) => Promise<string | null>

async function requireServer(imported: Imported, advise: Advise): Promise<void> {
  const { format } = imported
  const found = noteOnServer(imported)
  if (found === undefined) return
  if (hasReason(found.sentence, 'variable-host'))
    throw new AppError(
      'bad-input',
      `Nothing was sent. A part of an address must be known before the run, or has no value (${found.what}).`,
      { hint: 'Add the server: --server URL' },
    )
  const isCollection = isOfApiClient(format)
  const ofMachine = hasReason(found.sentence, 'host-value') ? String(found.sentence.params['name']) : undefined
  const advice = isCollection && ofMachine === undefined ? await advise(found.what) : null
  const name = ofMachine ?? (isCollection ? /\{\{([^{}]+)\}\}/.exec(found.what)?.[1] : undefined)
  const other = advice ?? (name && `the host: --env ${quoteForAnyShell(`${name}=VALUE`)}`)
  throw new AppError('bad-input', `Nothing was sent. The file does not name the server (${found.what}).`, {
    hint: `Add the server: --server URL${other ? `, or ${other}` : ''}`,
  })
}

/** The name depends on the content, so that no other file is overwritten. */
function saveBeside(source: string, csv: string): string {
  const path = `${source}.${createHash('sha256').update(csv).digest('hex').slice(0, 8)}.csv`
  try {
    // A cloned project could have a link of that name, which leads elsewhere.
    if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true) rmSync(path)
    writeFileSync(path, csv, { mode: 0o600 })
    return path
  } catch (cause) {
    throw new AppError(
      'bad-input',
      `The requests of the list cannot be saved as ${path}: ${unreadableFileReason(cause)}.`,
      { hint: 'Copy the list to a folder in which you can write.', cause },
    )
  }
}

/** @param texts receives the files that may name variables. */
function readerBeside(source: string, texts: string[]): ReadFile {
  return (path, max) => {
    const bytes = readNamed(foundBeside(path, source), max)
    if (/\.(?:jmx|ya?ml|json|properties)$/i.test(path)) texts.push(Buffer.from(bytes).toString())
    return bytes
  }
}

/** Makes the paths of data files relative to `folder`, so that they are valid in a task file there. */
export function withDataPaths(spec: TaskSpec, source: string, folder: string): TaskSpec {
  if (spec.data === undefined) return spec
  const data = Object.entries(spec.data).map(([name, entry]) => {
    const format = entry.jsonl === undefined ? 'csv' : 'jsonl'
    const path = entry[format]
    const found = path === undefined || entry.content !== undefined ? null : foundBeside(path, source)
    return [
      name,
      found === null ? entry : { ...entry, [format]: relative(folder, found).replaceAll('\\', '/') },
    ] as const
  })
  return { ...spec, data: Object.fromEntries(data) }
}

function foundBeside(path: string, source: string): string {
  if (existsSync(path)) return path
  return ['.', baseOf(source)].map((folder) => resolveWritten(folder, path)).find(existsSync) ?? path
}

async function valuesMissing(imported: Imported, names: readonly string[], advise: Advise): Promise<AppError> {
  const { format, skipped } = imported
  const cause = skipped.some(({ sentence }) => hasReason(sentence, 'script'))
    ? 'They may be set by code of the file, which is not executed; "stampede import" lists it. '
    : ''
  const { what = '' } = skipped.find(({ sentence }) => sentence.params['name'] === names[0]) ?? {}
  const advice = isOfApiClient(format) ? await advise(what) : null
  const add =
    advice === null
      ? 'Add the values'
      : `Add ${advice}, ${isPostmanLike(format) ? 'a data file (--csv FILE), ' : ''}or single values`
  const asWritten =
    isPostmanLike(format) && /^\{\{.*\}\}$/.test(what)
      ? `. To send it as written: --env ${quoteForAnyShell(`${names[0]}=${what}`)}`
      : ''
  return new AppError('bad-input', `Nothing was sent. These variables have no value: ${names.join(', ')}.`, {
    hint: `${cause}${add}: --env ${names[0]}=VALUE${asWritten}`,
    problems: importWarnings(processorCauses(skipped)),
  })
}
