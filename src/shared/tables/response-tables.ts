import { familyOf } from '../charts/error-bars.ts'
import { count, elapsed, rate, unitPer } from '../format.ts'
import { QUEUE_COUNT_NAMES, type QueueCounts } from '../results/queue-counts.ts'
import { RARE_COUNT_NAMES } from '../results/rare-counts.ts'
import { firstRedirects, redirectText } from '../results/redirects.ts'
import type { Words } from '../locales/words.ts'
import { countOfAnswer } from '../results/counting/totals/error-groups.ts'
import { answerLines } from '../results/error-bodies.ts'
import type { ErrorSample } from '../results/sample.ts'
import { sum } from '../sum.ts'
import type { ErrorGroup, Summary } from '../results/summary.ts'
import { errorLabel } from '../results/views/labels.ts'
import { byFailures, mostImportant, sortedIfLong } from '../results/views/long-lists.ts'
import { statusShares, type StatusShare } from '../results/views/status-shares.ts'
import { countCell, headsAndRows, labelCell, shareCell, timeColumns, uncapitalized } from './table.ts'
import type { Cell, Column, Reader, Table, TableSource, TableWords } from './table.ts'

/** The tables of what became of the requests. */

export function statusTable(source: TableSource, { words, isShort }: Reader): Table | null {
  const statuses = statusShares(source)
  const named = { id: 'codes', title: words('statuses.title') }
  if (isShort && statuses.every(({ status }) => status === 0)) return null
  // The times of a single status are those of the run.
  if (isShort && statuses.length === 1) return { ...named, sub: statusList(statuses, words), heads: [], rows: [] }
  const total = statuses.reduce((sum, one) => sum + one.count, 0)
  return {
    ...named,
    ...headsAndRows(statuses, [
      [words('statuses.status'), (one) => ({ text: statusName(one, words), colour: one.token })],
      [words('table.count'), (one) => countCell(one.count)],
      [words('table.share'), (one) => shareCell(one.count / total)],
      ...timeColumns(({ times }: StatusShare) => times),
    ]),
  }
}

export function scenarioStatusTable(source: TableSource, { words }: Reader): Table | null {
  if (source.scenarios === undefined || statusShares(source).length < 2) return null
  return {
    id: 'scenario-codes',
    title: words('statuses.ofScenarios'),
    ...headsAndRows(source.scenarios, [
      [words('scenarios.scenario'), ({ name }) => ({ text: name })],
      [words('statuses.title'), (scenario) => ({ text: statusList(statusShares(scenario), words) })],
    ]),
  }
}

/** Such as `200 (1,250), 429 (12)`. */
function statusList(statuses: readonly StatusShare[], words: TableWords): string {
  return statuses.map((one) => `${uncapitalized(statusName(one, words))} (${count(one.count)})`).join(', ') || '–'
}

function statusName({ status, mayHaveBegun }: StatusShare, words: TableWords): string {
  return status === 0 ? words(mayHaveBegun ? 'statuses.incomplete' : 'statuses.none') : String(status)
}

export function rareCountTable(source: TableSource, { words }: Reader): Table {
  const names = RARE_COUNT_NAMES.filter((name) => source[name] !== undefined)
  return {
    id: 'rare-counts',
    title: words('rare.title'),
    ...headsAndRows(names, [
      [words('rare.what'), (name) => labelCell(words(`rare.${name}`))],
      [words('table.count'), (name) => countCell(source[name] ?? 0)],
    ]),
  }
}

export function queueTable({ queues = [] }: TableSource, { words }: Reader): Table {
  const names = [...QUEUE_COUNT_NAMES, ...(queues[0]?.left === undefined ? [] : (['left'] as const))]
  return {
    id: 'queues',
    title: words('queues.title'),
    ...headsAndRows(queues, [
      [words('queues.queue'), ({ name }) => ({ text: name })],
      ...names.map((name): Column<QueueCounts> => [words(`queues.${name}`), (one) => countCell(one[name] ?? 0)]),
    ]),
  }
}

export function redirectTable({ redirects = [] }: TableSource, { words, isShort }: Reader): Table {
  const title = words('redirects.title')
  return {
    id: 'redirects',
    title,
    ...headsAndRows(isShort ? firstRedirects(redirects) : redirects, [
      [isShort ? title : words('redirects.place'), (one) => ({ text: redirectText(one) })],
      [words('table.count'), (one) => countCell(one.count)],
    ]),
  }
}

type Check = Summary['checks'][number]

export function goodputTable({ totals: { goodput, shownPer } }: TableSource, { words }: Reader): Table {
  return {
    id: 'goodput',
    title: words('goodput.title'),
    ...headsAndRows(goodput ? [goodput] : [], [
      [words('goodput.title'), () => labelCell(words('goodput.requests'))],
      [words('table.count'), ({ requests }) => countCell(requests)],
      [words('table.share'), ({ share }) => shareCell(share)],
      [
        words('result.rate'),
        ({ perSecond }) => ({ text: rate(perSecond, unitPer('req/s', shownPer)), value: perSecond }),
      ],
    ]),
  }
}

export function checkTable({ checks }: TableSource, { words, isShort }: Reader): Table {
  const shown = (isShort ? mostImportant : sortedIfLong)<Check>(checks, byFailures)
  const both = ({ passed, failed }: Check): string => `${count(passed)}${failed > 0 ? ` / ✕ ${count(failed)}` : ''}`
  const passRate = ({ passed, failed }: Check): Cell =>
    shareCell(passed + failed === 0 ? null : passed / (passed + failed))
  return {
    id: 'checks',
    title: words('checks.title'),
    ...headsAndRows(shown, [
      [words('checks.check'), (check) => ({ text: check.expression, mark: checkMark(check), isCode: true })],
      [words('checks.passed'), (check) => ({ ...countCell(check.passed), inline: both(check) })],
      [
        words('checks.failed'),
        ({ failed }) => ({ ...countCell(failed), inline: '', ...(failed > 0 && { tone: 'bad' }) }),
      ],
      !isShort && [words('checks.rate'), passRate],
    ]),
    leftOut: checks.length - shown.length,
  }
}

/** A check that was never evaluated has neither passed nor failed. */
function checkMark({ passed, failed }: Check): NonNullable<Cell['mark']> {
  if (failed > 0) return { sign: '✕', tone: 'bad' }
  return passed > 0 ? { sign: '✓', tone: 'ok' } : { sign: '–', tone: 'plain' }
}

/** A report must stay small enough for an email. */
const SHOWN_ERRORS = { short: 8, full: 20 }

export function errorTable({ errors }: TableSource, reader: Reader): Table {
  const { words, isShort } = reader
  const all = errorCells(errors, reader)
  const groups = all.slice(0, isShort ? SHOWN_ERRORS.short : SHOWN_ERRORS.full)
  const leftOut = all.length - groups.length
  // The full form is followed by the samples themselves.
  const shown = isShort ? groups.flatMap((cells, i) => [cells, ...answerCells(errors[i]!, cells, words)]) : groups
  return {
    id: 'errors',
    title: words('run.errors'),
    ...headsAndRows(shown, [
      [words('errors.error'), ({ cause }) => cause],
      !isShort && ['', ({ kind }) => kind],
      [words('table.count'), (cells) => cells.count],
      !isShort && [words('table.share'), ({ share }) => share],
      [words('errors.first'), ({ first }) => first],
    ]),
    ...(isShort ? { leftOut } : leftOut > 0 && { note: words('errors.more', { count: leftOut }) }),
  }
}

const SHORT_ANSWERS = { count: 3, characters: 52 }

/** Rows for the most frequent answers of a group that has several. */
function answerCells(group: ErrorGroup, cells: ErrorCells, words: Reader['words']): ErrorCells[] {
  if (Object.keys(group.answers ?? {}).length < 2) return []
  const { shown, others } = errorAnswers({ ...group, samples: group.samples.slice(0, SHORT_ANSWERS.count) }, words)
  const lines = answerLines(
    shown.map(({ sample }) => sample),
    SHORT_ANSWERS.characters,
  )
  const row = (text: string, times: string, first: Cell): ErrorCells => ({
    ...cells,
    cause: { text: `↳ ${text}` },
    count: { text: times },
    first,
  })
  return [
    ...shown.map(({ sample, times }, i) =>
      row(lines[i] || words('error.noText'), times, firstCell(sample.atMs, words)),
    ),
    ...(others === '' ? [] : [row(words('error.otherAnswers'), others, { text: '' })]),
  ]
}

/** A sample, how often the group had its answer, and what it lacks of the body. Both texts may be empty. */
export interface ShownAnswer {
  sample: ErrorSample
  times: string
  cut: string
}

/** The samples of a group with their counts. `others` is the count of all further answers, or empty. */
export function errorAnswers(
  group: ErrorGroup,
  words: Words<'error.about' | 'error.pageText' | 'error.cut'>,
): { shown: ShownAnswer[]; others: string } {
  const times = (n: number): string =>
    n <= 0 ? '' : group.isEstimated && n < group.count ? words('error.about', { count: count(n) }) : count(n)
  const counts = group.samples.map((sample) => countOfAnswer(group, sample))
  const shown = group.samples.map((sample, i) => {
    const cut = [
      sample.isPageText && words('error.pageText'),
      sample.isCut && words('error.cut', { count: count(sample.body.length) }),
    ]
    return { sample, times: times(counts[i]!), cut: cut.filter(Boolean).join(' ') }
  })
  return { shown, others: sum(counts) === 0 ? '' : times(group.count - sum(counts)) }
}

function firstCell(atMs: number, words: Reader['words']): Cell {
  const time = elapsed(atMs)
  return { text: time, value: atMs, inline: words('errors.firstAt', { time }) }
}

export type ErrorCells = Record<'cause' | 'kind' | 'count' | 'share' | 'first', Cell>

/** Also for the screen, whose rows open to show samples. */
export function errorCells(errors: readonly ErrorGroup[], { words, fieldText }: Reader): ErrorCells[] {
  const total = errors.reduce((sum, group) => sum + group.count, 0)
  return errors.map((group) => {
    const { kind, status, firstAtMs } = group
    const text = errorLabel(group, fieldText(group, 'message'), words)
    return {
      cause: {
        text,
        inline: (kind === 'check' ? text : `${kind}: ${text}`).replace(/\s+/g, ' '),
        colour: `err-${familyOf(kind, status)}`,
      },
      kind: { text: kind },
      count: countCell(group.count),
      share: shareCell(group.count / total),
      first: firstCell(firstAtMs, words),
    }
  })
}
