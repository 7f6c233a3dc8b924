// Runs each file with its own tool and with Stampede, and finds the first place where the two runs differ.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'
import { pathToFileURL } from 'node:url'
import { stripVTControlCharacters } from 'node:util'
import { comparedPart } from '../../support/whole-request.ts'
import { TIME_LIMIT_MS } from '../programs.ts'
import type { Answer, Recorded } from '../recording-server.ts'
import { describeFully, shop } from '../shop.ts'
import { assertIsolated, portsIn, recordAll, startResolver, type Sent } from './network.ts'
import { TOOLS, type PublicFile } from './tools.ts'

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/gi
const TIME = /\b1\d{9}(?:\d{3})?\b|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?/g
/** What separates the values of a request. The parentheses keep it in the parts. */
const SEPARATOR = /([\s"',:;/?&=|<>{}[\]])/
/** The address and the body show the first two. The others differ between any two tools. */
const UNCOMPARED = ['host', 'content-length', 'user-agent', 'connection']
const SHOWN = { before: 40, after: 80 }

/** One line, without the boundaries of multipart bodies. */
export function lineOf(request: Sent, withAllHeaders: boolean): string {
  const { scheme, method, url, headers, body } = request
  const address = `${scheme}://${headers.host}${url}`
  const others = Object.entries(headers).flatMap(([name, sent]) => {
    const value = comparedPart(name, String(sent))
    return UNCOMPARED.includes(name) || (value === '' && sent !== '') ? [] : [[name, value]]
  })
  const line = withAllHeaders
    ? [method, address, ...others.map((pair) => pair.join(': ')).sort(), body].filter(Boolean).join(' | ')
    : describeFully({ ...request, url: address })
  const [, boundary = 'BOUNDARY'] = /boundary=([^;]+)/.exec(headers['content-type'] ?? '') ?? []
  return line.replaceAll(boundary, 'BOUNDARY')
}

/** Lines are sorted without what is usually new in each run. */
function inOrder(one: string, other: string): number {
  const [a, b] = [one, other].map((line) => line.replace(UUID, 'UUID').replace(TIME, 'TIME')) as [string, string]
  return Number(a > b) - Number(a < b)
}

/** Long numbers keep their length, which tells seconds from milliseconds. */
function kindOf(value = ''): string {
  if (value.replace(UUID, '') === '') return value === '' ? 'missing' : 'UUID'
  if (/^1\d{9}(?:\d{3})?$/.test(value)) return `time of ${value.length} digits`
  return /^-?[\d.]+$/.test(value) ? 'number' : 'text'
}

/** Where `ours` first differs from `theirs`, or -1. A value that `again` has changed only needs to be of its kind. */
function placeOf(ours: string, theirs: string, again: string): number {
  const [own, wanted, repeated] = [ours.split(SEPARATOR), theirs.split(SEPARATOR), again.split(SEPARATOR)]
  const isRandom = (i: number): boolean => repeated.length === wanted.length && repeated[i] !== wanted[i]
  const isOfKind = (i: number): boolean => {
    const kind = kindOf(wanted[i])
    return kind === 'text' || kind !== kindOf(repeated[i]) ? Boolean(own[i]) : kind === kindOf(own[i])
  }
  const part = wanted.findIndex((value, i) => own[i] !== value && !(isRandom(i) && isOfKind(i)))
  return part === -1 && own.length <= wanted.length ? -1 : part === -1 ? wanted.length : part
}

/** With quotes and escapes, so that line ends show, and no control character reaches the terminal. */
function excerpt(line: string, part = 0): string {
  const at = line.split(SEPARATOR).slice(0, part).join('').length
  const [from, to] = [Math.max(0, at - SHOWN.before), at + SHOWN.after]
  return JSON.stringify(`${from > 0 ? '…' : ''}${line.slice(from, to)}${to < line.length ? '…' : ''}`)
}

/**
 * Returns null if both have sent the same.
 * @param again a second run of the other tool, which shows the values that it chooses by chance
 */
export function firstDifference(
  ours: readonly string[],
  theirs: readonly string[],
  again: readonly string[] = theirs,
): string | null {
  const counts = ours.length === theirs.length ? '' : `${ours.length} requests instead of ${theirs.length}; `
  for (const [i, wanted] of theirs.entries()) {
    const own = ours[i]
    if (own === undefined) return `${counts}request ${i + 1} is missing: ${excerpt(wanted)}`
    const part = placeOf(own, wanted, again.length === theirs.length ? again[i]! : wanted)
    if (part !== -1) return `${counts}request ${i + 1} has ${excerpt(own, part)} instead of ${excerpt(wanted, part)}`
  }
  const extra = ours[theirs.length]
  return extra === undefined ? null : `${counts}request ${theirs.length + 1} is extra: ${excerpt(extra)}`
}

export interface Job {
  folder: string
  files: PublicFile[]
  iterations: number
  /** Plans and scripts keep their load. */
  asWritten: boolean
  withAllHeaders: boolean
  /** A module whose default export is a {@link Site}. */
  site: string | null
  /** The only folder that can be written to. Its `logs` gets the requests and the output of each run. */
  work: string
}

/** Is called for each run, so that each meets the same state. */
type Site = () => (request: Recorded) => Answer

const OUTCOMES = [
  'same',
  'different with a warning',
  'different without a warning',
  'refused',
  'error',
  'skipped',
] as const
type Finding = [outcome: (typeof OUTCOMES)[number], details: string]

interface Visit<Result> {
  lines: string[]
  result: Result
  isCutOff: boolean
}

const LARGEST_TEXT = 2 ** 22
/** The exit codes of a run that has taken place. */
const [PASSED, FAILED] = [0, 99]

/**
 * Each run gets a new copy, because tools and scripts write into it. A file in a subfolder gets all of that subfolder,
 * which is usually a repository with its data files.
 */
function copyOf(
  { folder, work, iterations, asWritten }: Job,
  { path, tool }: PublicFile,
): { copied: string; top: string } {
  const [first = ''] = path.split(sep)
  const top = statSync(join(folder, first)).isDirectory() ? first : '.'
  const copy = join(work, 'copy')
  rmSync(copy, { recursive: true, force: true })
  mkdirSync(copy)
  // Node would keep read-only files as they are.
  execFileSync('cp', ['-RT', '--no-preserve=mode', join(folder, top), join(copy, top)])
  const copied = join(copy, path)
  const { scaledDown } = TOOLS[tool]
  if (scaledDown !== undefined && !asWritten)
    writeFileSync(copied, scaledDown(readFileSync(copied, 'utf8'), iterations))
  return { copied, top: join(copy, top) }
}

/** The file, and then the neighbours that can name a port. */
function textsOf(file: string, folder: string): string[] {
  const neighbours = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.(?:bru|csv|env|groovy|jmx|js|json|properties|txt|ya?ml)$/.test(name))
    .map((name) => join(folder, name))
  return [file, ...neighbours].flatMap((path) => {
    const found = statSync(path, { throwIfNoEntry: false })
    return found?.isFile() && found.size < LARGEST_TEXT ? readFileSync(path, 'utf8') : []
  })
}

async function visit<Result extends { output: string }>(
  job: Job,
  file: PublicFile,
  name: string,
  run: (path: string, iterations: number) => Promise<Result>,
): Promise<Visit<Result>> {
  const site: Site = job.site === null ? shop : (await import(pathToFileURL(job.site).href)).default
  const { copied, top } = copyOf(job, file)
  const texts = textsOf(copied, top)
  const { scaledDown, hasSeveralUsers } = TOOLS[file.tool]
  const start = performance.now()
  const { requests, result } = await recordAll(portsIn(texts), site(), () => run(copied, job.iterations))
  const lines = requests.map((request) => lineOf(request, job.withAllHeaders))
  if ((job.asWritten && scaledDown !== undefined) || hasSeveralUsers?.(texts[0] ?? '')) lines.sort(inOrder)
  const logs = join(job.work, 'logs', file.path)
  mkdirSync(logs, { recursive: true })
  writeFileSync(join(logs, `${name}.log`), result.output)
  writeFileSync(join(logs, `${name}.requests`), lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  return { lines, result, isCutOff: performance.now() - start >= TIME_LIMIT_MS }
}

/** Finds the cause of a failure, the most exact first. The first is an element of a plan that JMeter does not know. */
const REASONS = [
  /(?<=\bpath : )\S+(?= line number)/,
  /(?<=^Caused by: ).*/m,
  /^\W*error\b.*/im,
  /.*\bE(?:NOTFOUND|CONN[A-Z]+)\b.*/,
  /.*(?:error|invalid|cannot).*/i,
  /.*$/,
]

export function reasonIn(output: string): string {
  const text = stripVTControlCharacters(output).trim()
  const rule = REASONS.find((one) => one.test(text))!
  const reason = rule
    .exec(text)![0]
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 240)
  return rule === REASONS[0]
    ? `it cannot read ${reason.replaceAll(/\/(?:jmeterTestPlan|hashTree)(?:\[\d+\])?/g, '').slice(1)}`
    : reason
}

async function compare(job: Job, file: PublicFile): Promise<Finding> {
  const { tool: name } = file
  const tool = TOOLS[name]
  const theirs = await visit(job, file, name, tool.theirs)
  if (theirs.isCutOff) return ['skipped', `${name} did not end within ${TIME_LIMIT_MS / 1000} s`]
  if (theirs.lines.length === 0) return ['skipped', `${name} sent nothing: ${reasonIn(theirs.result.output)}`]
  const ours = await visit(job, file, 'Stampede', tool.ours)
  const { code, output } = ours.result
  const hasRun = code === PASSED || code === FAILED
  if (ours.lines.length === 0 && !hasRun && !ours.isCutOff) return ['refused', reasonIn(output)]

  const isEqual = firstDifference(ours.lines, theirs.lines) === null
  const again = isEqual ? theirs : await visit(job, file, `${name}-again`, tool.theirs)
  const { hasFailed } = theirs.result
  const verdict = hasFailed ? 'fails' : 'passes'
  const difference =
    firstDifference(ours.lines, theirs.lines, again.lines) ??
    (!hasRun ? `Stampede ended with ${code}: ${reasonIn(output)}` : null) ??
    (hasFailed === null || hasFailed === (code === FAILED)
      ? null
      : `the same requests, but it ${verdict} only in ${name}`)
  const warnings = output.match(/^warning:/gm)?.length ?? 0
  const warned = warnings === 0 ? '' : `; warnings: ${warnings}`
  if (difference !== null) return [`different ${warnings === 0 ? 'without' : 'with'} a warning`, difference + warned]
  const facts = [
    `${theirs.lines.length} requests`,
    ...(isEqual ? [] : [`except for values that ${name} changes in each run`]),
    ...(hasFailed === null ? [] : [`it ${verdict} in both`]),
  ]
  return ['same', facts.join(', ') + warned]
}

/** Prints a line for each file, and the total. Returns whether all that could be compared are the same. */
export async function compareAll(job: Job): Promise<boolean> {
  assertIsolated()
  await startResolver()
  const outcomes: Finding[0][] = []
  for (const file of job.files) {
    const [outcome, details] = await compare(job, file).catch((error: Error): Finding => [
      'error',
      reasonIn(error.message),
    ])
    console.log(
      `${outcome === 'same' ? '✓' : outcome === 'skipped' ? '–' : '✕'} ${file.path} (${file.tool}): ${outcome}: ${details}`,
    )
    outcomes.push(outcome)
  }
  const counts = OUTCOMES.map((outcome) => `${outcomes.filter((one) => one === outcome).length} ${outcome}`)
  console.log(
    `${outcomes.length} files: ${counts.join(', ')}\nThe requests and the output of each run are in ${join(job.work, 'logs')}`,
  )
  const compared = outcomes.filter((outcome) => outcome !== 'skipped')
  return compared.length > 0 && compared.every((outcome) => outcome === 'same')
}
