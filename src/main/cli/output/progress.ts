import { visibleLines } from '../../../shared/control-characters.ts'
import { translate } from '../../../shared/locales/translate.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { Notice } from '../../../shared/contract/contract.ts'
import { count, elapsed, latency, percent, rate, rateShort, type ShownUnit } from '../../../shared/format.ts'
import type { RunTotals, RunView } from '../../../shared/results/run.ts'
import type { Point, RunEvent } from '../../../shared/results/summary.ts'
import type { LiveViewActions } from './live-view.ts'
import { canRedraw, hasPlainLine } from './progress-form.ts'
import { eventLine } from './words.ts'
import { isPauseEvent } from '../../../shared/results/pauses.ts'
import { unitOfTotals, unitOfView } from '../../../shared/results/views/rate-units.ts'

/** The progress of a run on stderr: a view that redraws in place on a terminal, otherwise one plain line every 5 s. */
interface Progress {
  show(view: RunView): void
  /** @param events the events since the previous point. */
  point(point: Point, events: readonly RunEvent[]): void
  notice: (notice: Notice) => void
  close(): void
}

/**
 * Loads the live view only if it is shown. `--quiet` keeps the notices of failures, such as a result that is not stored.
 * The log lines of a script are notices too; as in k6, it keeps them.
 */
export async function openProgress(
  options: { quiet: boolean; hasScript: boolean; color: boolean; language: Language } & LiveViewActions,
): Promise<Progress> {
  if (options.quiet) {
    const { notice } = plainProgress(options.language)
    return { ...SILENT, notice: (one) => void ((options.hasScript || one.level === 'bad') && notice(one)) }
  }
  if (!canRedraw()) return plainProgress(options.language)
  const [{ LiveView }, { isInBackground }] = await Promise.all([import('./live-view.ts'), import('./keys.ts')])
  return isInBackground() ? plainProgress(options.language) : new LiveView(process.stderr, process.stdin, options)
}

/** Time between two lines about the users that are created before the start. */
const START_LINE_MS = 3000

const SILENT: Omit<Progress, 'notice'> = { show() {}, point() {}, close() {} }

const OF_NODES: ReadonlySet<RunEvent['kind']> = new Set([
  'node-joined',
  'node-lost',
  'node-drained',
  'shares-moved',
  'master-changed',
  'deficit',
])

/** For logs: one line every 5 s, one for each notice, and one for each event that concerns the nodes. */
function plainProgress(language: Language): Progress {
  let view: RunView | null = null
  let startShownAt = performance.now()
  let fullShownMs = -1
  return {
    show: (next) => {
      view = next
      // Other events are printed with the next point, but there is none while Redis is full.
      const full = view.events.findLast(({ kind, atMs }) => kind === 'storage-failed' && atMs > fullShownMs)
      if (full !== undefined) process.stderr.write(`${eventLine(full, language)}\n`)
      fullShownMs = full?.atMs ?? fullShownMs
      if (
        (view.pending?.users ?? view.pending?.files) === undefined ||
        performance.now() - startShownAt < START_LINE_MS
      )
        return
      startShownAt = performance.now()
      process.stderr.write(`${visibleLines(translate(language, view.sentence))}\n`)
    },
    point(point, events) {
      for (const event of events)
        if (OF_NODES.has(event.kind) || isPauseEvent(event)) process.stderr.write(`${eventLine(event, language)}\n`)
      if (view !== null && hasPlainLine(point.atMs))
        for (const line of plainLines(view, point)) process.stderr.write(`${line}\n`)
    },
    notice: (notice) => process.stderr.write(`${visibleLines(translate(language, notice.sentence))}\n`),
    close() {},
  }
}

/** Returns a line for the run, and one for each scenario that has iterations in progress. */
export function plainLines(view: RunView, point: Pick<Point, 'atMs' | 'warmup'>): string[] {
  const state = view.run.status === 'stopping' ? 'stop' : point.warmup ? 'warm' : 'run'
  const scenarios = (view.scenarios ?? []).filter(
    ({ status, recent }) =>
      (status === 'running' || status === 'stopping') && recent.started + recent.completed + recent.inFlight > 0,
  )
  return [
    plainLine(point.atMs, state, view.recent, unitOfView(view)),
    ...scenarios.map(({ name, recent }) => plainLine(point.atMs, name, recent, unitOfTotals(recent))),
  ]
}

/**
 * One line for logs, without ANSI codes: `03:10 run 11,958/12,000 req/s p50 6.1 ms p99 111 ms err 0.42% lag 0.3 ms`.
 * If an iteration has several requests, the rate is written as `30/30 iter/s 90 req/s`.
 */
function plainLine(atMs: number, state: string, recent: RunTotals, unit: ShownUnit): string {
  const { held, answers } = recent
  const goal = recent.targetRate === null ? '' : `/${rate(recent.targetRate, unit).replace(/ .*$/, '')}`
  return [
    elapsed(atMs),
    state,
    `${rate(recent.achievedRate, unit).replace(/ .*$/, '')}${goal} ${unit}`,
    ...(recent.requestRate === undefined ? [] : [rate(recent.requestRate)]),
    `p50 ${latency(recent.p50)}`,
    `p99 ${latency(recent.p99)}`,
    `err ${percent(recent.errorRate)}`,
    `lag p99 ${latency(recent.lagP99)}`,
    ...(held ? [`open ${count(held.open)} lost ${count(held.lost)} msg ${rateShort(held.messagesPerSecond)}/s`] : []),
    ...(answers ? [`ttft p95 ${latency(answers.firstTextP95)}`] : []),
    ...(answers?.tokenRate == null ? [] : [`tok ${rateShort(answers.tokenRate)}/s`]),
  ].join(' ')
}
