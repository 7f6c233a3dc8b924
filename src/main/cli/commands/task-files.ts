import { translate } from '../../../shared/locales/translate.ts'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Imported, ImportInput } from '../../../shared/contract/contract.ts'
import { withoutGaps } from '../../../shared/imports/marks.ts'
import { IMPORT_FORMATS } from '../../../shared/task/import-record.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { warningText } from '../../../shared/task/running/prepared-task.ts'
import { dropFlags, unusedDrops } from '../../task-files/sources/left-out.ts'
import { AppError } from '../../../shared/errors.ts'
import { isPostmanLike } from '../../../shared/imports/collection-formats.ts'
import { linkOfImport } from '../../../shared/contract/import-pages.ts'
import { notesByReason } from '../../../shared/imports/notes-by-reason.ts'
import { topicOf } from '../../../shared/results/manual-links.ts'
import { quoteForAnyShell } from '../../../shared/shell-command.ts'
import { didYouMean } from '../../../shared/suggest.ts'
import { isFolderPath, isUrl, readSource } from '../../task-files/sources/import-source.ts'
import { unusedData } from '../../task-files/sources/unused-values.ts'
import {
  importedFrom,
  type ImportedFile,
  withDataPaths,
  type ImportFlags as FileFlags,
} from '../../task-files/sources/imported.ts'
import { terminalLanguage } from '../../config/language.ts'
import { warningPrinter } from '../../config/print-warning.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import type { Message } from '../../../shared/messages/message.ts'
import { flagWarning, OF_CHAINS } from '../input/unused-flags.ts'
import { linesForEditors } from '../output/editor-files.ts'
import { exitCodeOfSignal } from '../output/exit-codes.ts'
import { words } from '../output/words.ts'
import { chainsOfFlags, download, finishedChains, headersOf, sentHeaders, type ChainsFlags } from './import-chains.ts'
import { stopOnSignal } from './signals.ts'
import { readYaml } from '../../../shared/task-text/read-yaml.ts'
import { taskYaml } from '../../../shared/task-text/task-yaml.ts'

export interface ImportFlags extends FileFlags, ChainsFlags {
  drop?: string[]
}

const OTHER_NAME = 'Choose another name, e.g. -o other.yaml'
const FORMATS = [...IMPORT_FORMATS, 'auto'] as const

/**
 * `stampede import`: writes a task file to standard output or to a file, and lists on standard error what was left out.
 * @param words the file, or a format and the file.
 */
export async function importFile(words: readonly [string, string?], flags: ImportFlags): Promise<number> {
  const [format, source] = words[1] === undefined ? (['auto', words[0]] as const) : ([words[0], words[1]] as const)
  if (words[1] === undefined && FORMATS.some((one) => one === source) && !existsSync(source))
    throw new AppError('bad-input', 'The file to import is missing.', { hint: `Write stampede import ${source} FILE.` })
  const known = knownFormat(format)
  if (flags.output !== undefined) requireNewFile(flags.output)
  const stop = new AbortController()
  const access = {
    ...(await chainsOfFlags(flags, stop.signal)),
    ...(isUrl(source) && { sentHeaders: sentHeaders(flags) }),
  }
  const content = isFolderPath(source)
    ? ''
    : await (access.sentHeaders ? download(source, access.sentHeaders, flags) : readSource(source))
  // A trial deletes its records before it ends.
  const signals = flags.try === true ? stopOnSignal(async () => stop.abort()) : undefined
  const imported = await importedFrom(content, source, { ...flags, ...access, format: known })
    .catch((error: unknown) => {
      if (error !== stop.signal.reason) throw error
      return null
    })
    .finally(() => signals?.close())
  if (imported === null) return exitCodeOfSignal(signals!.received())
  const placed = withDataPaths(
    withoutGaps(imported.spec, flags.drop ?? []),
    flags.config ?? source,
    flags.output === undefined ? '.' : dirname(flags.output),
  )
  const { spec, accounts } =
    imported.isTried === undefined
      ? { spec: withHeaders(placed, imported, flags), accounts: null }
      : await finishedChains(placed, flags)
  const text = taskYaml(spec)
  if (flags.output === undefined) process.stdout.write(text)
  else await writeTaskFile(flags.output, text, OTHER_NAME)
  unusedImportFlags(imported, flags).forEach(warningPrinter(flags))
  unusedDrops(flags.drop ?? [], imported.skipped)
    .map(warningText)
    .forEach(warningPrinter(flags))
  printNotes(imported, accounts, flags)
  return 0
}

/** Single requests get the headers as they are typed. */
function withHeaders(spec: TaskSpec, { format }: Imported, flags: ImportFlags): TaskSpec {
  return format === 'openapi' && flags.header !== undefined ? { ...spec, headers: headersOf(flags) } : spec
}

/** The format is known only after reading the file. A task file has none. */
function unusedImportFlags(
  { format, spec, isTried, unused: { values, files } }: ImportedFile,
  flags: ImportFlags,
): Message[] {
  const { csv, server, select, env, thinkTime } = flags
  const ofChains =
    isTried === undefined && flags.single !== true ? OF_CHAINS.filter((flag) => flag.slice(2) in flags) : []
  const isOneOf = (...formats: Imported['format'][]): boolean => formats.includes(format)
  const hasVariables =
    spec.env !== undefined || isPostmanLike(format) || isOneOf('insomnia', 'artillery', 'jmeter', 'taurus')
  const unused = [
    ...ofChains,
    flags.single === true && format !== 'openapi' && '--single',
    csv !== undefined && !isPostmanLike(format) && isTried === undefined && '--csv',
    server !== undefined && format === undefined && '--server',
    select !== undefined && isOneOf(undefined, 'k6') && '--select',
    env !== undefined && !hasVariables && '--env',
    thinkTime === false && !isOneOf('har', 'artillery', 'jmeter', 'taurus') && '--no-think-time',
  ].filter((flag) => flag !== false)
  const inVain = (flag: string, names: string[]): Message[] =>
    names.length === 0 || unused.includes(flag)
      ? []
      : flagWarning([flag], msg('flags.variable', { names: names.join(', ') }))
  return [
    ...flagWarning(unused, msg('flags.format')),
    ...inVain('--env', [...Object.keys(values), ...files]),
    ...inVain('--csv', isTried === undefined ? unusedData(spec, { csv: csv ?? [] }) : []),
  ]
}

function knownFormat(format: string): ImportInput['format'] {
  const known = FORMATS.find((one) => one === format.toLowerCase())
  if (known === undefined)
    throw new AppError('bad-input', `"${format}" is not a format that can be imported.`, {
      hint: format.includes('.') ? 'Name one file to import, and the task file with -o.' : didYouMean(format, FORMATS),
    })
  return known
}

function printNotes(
  { format, spec, taken, skipped, secretsOfFiles, isTried }: ImportedFile,
  accounts: string | null,
  { output, lang, drop = [] }: ImportFlags,
): void {
  const language = terminalLanguage(lang)
  const word = words(language)
  const print = (line: string): void => void process.stderr.write(`${line}\n`)
  const sentences = taken.map((sentence) => translate(language, sentence)).join(', ')
  print(word('imported', { name: spec.name, what: sentences }))
  if (skipped.length > 0) print(word('leftOut'))
  for (const { what, sentence } of notesByReason(skipped, language)) print(`  ${what}: ${sentence}`)
  const gaps = skipped.filter(({ what, gap }) => gap !== undefined && !drop.includes(what))
  if (gaps.length > 0) print(translate(language, msg('gaps.ofImport', { flags: dropFlags(gaps) })))
  const ofHeaders = Object.keys(spec.env ?? {}).filter((name) => isTried !== undefined && spec.env![name] !== '')
  const secrets = [...new Set([...secretsOfFiles, ...ofHeaders])]
  if (secrets.length > 0) print(word('secretsWritten', { names: secrets.join(', ') }))
  if (accounts !== null) print(word('accountsWritten', { file: accounts }))
  if (isTried === false) print(word('tryChains'))
  if (format !== undefined) print(word('differences', { topic: topicOf(linkOfImport(format)) }))
  if (output !== undefined) print(word('wrote', { file: quoteForAnyShell(output) }))
}

/**
 * Writes a task for people to edit: its YAML, or JSON if the name ends with `.json`. Never overwrites a file. Throws AppError `bad-input`.
 * @param otherName the hint of that error, which suggests another file name.
 */
export async function writeTaskFile(file: string, text: string, otherName: string): Promise<void> {
  if (/\.json$/i.test(file))
    return writeNewFile(file, `${JSON.stringify(await readYaml(text, file), null, 2)}\n`, otherName)
  await writeNewFile(file, existsSync(file) ? text : `${linesForEditors(file, text)}${text}`, otherName)
}

/** Throws AppError `bad-input`. */
export function requireNewFile(file: string, hint: string = OTHER_NAME): void {
  if (existsSync(file)) throw new AppError('bad-input', `${file} already exists, so nothing was written.`, { hint })
}

/** The same for any other text. */
export async function writeNewFile(file: string, text: string, otherName: string): Promise<void> {
  requireNewFile(file, otherName)
  try {
    await writeFile(file, text, { flag: 'wx' })
  } catch (cause) {
    throw new AppError('bad-input', `Cannot write ${file}: ${String((cause as Error).message)}.`, {
      hint: otherName,
      cause,
    })
  }
}
