import type { RunPeriodView, RunView } from '../../../shared/results/run.ts'
import type { Sample, Tally } from '../../../shared/results/sample.ts'
import type { RunEvent } from '../../../shared/results/summary.ts'
import { usersAt, type LoadPlan } from '../../../shared/task/load/load.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { RunAggregate } from '../../../shared/results/counting/aggregate.ts'
import type { RunGauges } from '../../../shared/results/counting/series/run-gauges.ts'
import { ScenarioResults } from '../../../shared/results/scenarios/scenario-results.ts'
import { summarizeScenarios } from '../../../shared/results/scenarios/scenario-summary.ts'
import { summarize, type SummaryMeta } from '../../../shared/results/verdict/summarize.ts'
import type { HoldingLimits } from '../../../shared/results/counting/totals/reached-limits.ts'
import { SEARCH_TAG } from '../../../shared/task/workload/task-load.ts'
import { msg } from '../../../shared/messages/en/api.ts'
import { sum } from '../../../shared/sum.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'

/** Longer than any period, ms. */
const ENDLESS_MS = 1e9

/**
 * The present period of a capacity search, measured like a run of its own with a constant load. It is not saved: after a
 * change of master, its measurement begins again.
 */
export class RunPeriod {
  readonly number: number
  /** In the whole run, ms. */
  readonly fromMs: number
  readonly aggregate: RunAggregate
  /** As of the last closed second. */
  view: RunPeriodView | undefined
  readonly #events: RunEvent[] = []
  /** Samples of seconds that are not closed yet. Counting them earlier would make rates too high. */
  #waiting: { nodeId: string; sample: Sample }[] = []

  /** @param firstMs the start of the first second of which no sample has been read yet. */
  constructor(spec: TaskSpec, load: LoadPlan, firstMs: number, gauges: RunGauges) {
    const { period = 0, atMs } = load.change!
    this.number = period
    this.fromMs = Math.max(firstMs, Math.ceil(atMs / 1000) * 1000)
    this.aggregate = new RunAggregate(onlyWorkload(spec), steadyLoad(load, this.fromMs))
    this.aggregate.gauges.borrowMonitors(gauges, this.fromMs)
  }

  add(nodeId: string, sample: Sample): void {
    if (sample.second * 1000 >= this.fromMs) this.#waiting.push({ nodeId, sample: earlier(sample, this.fromMs) })
  }

  /** See `RunAggregate.closeSecond`. */
  closeSecond(ofRun: number, reportedShare: number): void {
    const second = ofRun - this.fromMs / 1000
    if (second < 0) return
    for (const { nodeId, sample } of this.#waiting) if (sample.second <= second) this.aggregate.add(nodeId, sample)
    this.#waiting = this.#waiting.filter(({ sample }) => sample.second > second)
    this.aggregate.closeSecond(second, reportedShare)
  }

  /** Updates {@link view}. @param errorLimit the error rate that would stop an ordinary run. */
  judge(meta: Omit<SummaryMeta, 'status' | 'points'>, errorLimit: number): void {
    const { aggregate, fromMs, number } = this
    const { atMs } = aggregate
    if (atMs === (this.view?.summary.run.durationMs ?? 0)) return
    const errorRate = aggregate.figures.recentErrorRate() ?? 0
    if (errorRate > errorLimit && this.#events.length === 0)
      this.#events.push({ atMs, kind: 'error-limit', detail: { errorRate, limit: errorLimit } })
    const events = [...eventsSince(meta.events, fromMs), ...this.#events]
    const run = { ...meta.run, startedAt: meta.run.startedAt + fromMs }
    const summary = summarize(aggregate, { ...meta, run, events, status: 'finished', points: [] })
    const inFlight = aggregate.recentSeconds.at(-1)?.point.inFlight ?? 0
    this.view = { number, fromMs, summary, limits: reached(aggregate.holdingLimits()), inFlight }
  }
}

/** The periods of all scenarios together. */
export class ParentPeriod {
  #results: ScenarioResults | null = null

  /** Undefined until all scenarios have measured a second of the same period. */
  view(
    meta: Pick<SummaryMeta, 'version' | 'run' | 'events' | 'allowSaturated'>,
    scenarios: readonly { scenario: string; period?: RunPeriod | null }[],
    gauges: RunGauges,
  ): RunPeriodView | undefined {
    const first = scenarios[0]?.period
    if (first == null || scenarios.some(({ period }) => period?.number !== first.number)) return undefined
    const { number, fromMs } = first
    if (this.#results?.scenarios[0]?.aggregate !== first.aggregate) {
      const measured = scenarios.map(({ scenario: name, period }) => ({ name, aggregate: period!.aggregate }))
      this.#results = new ScenarioResults(meta.run.spec, measured)
      this.#results.gauges.borrowMonitors(gauges, fromMs)
    }
    if (scenarios.some(({ period }) => period!.view === undefined)) return undefined
    this.#results.closeSeconds()
    const run = { ...meta.run, startedAt: meta.run.startedAt + fromMs }
    const summary = summarizeScenarios(
      this.#results,
      { ...meta, run, events: eventsSince(meta.events, fromMs), points: [] },
      scenarios.map(({ scenario: name, period }) => ({ name, summary: period!.view!.summary })),
    )
    const inFlight = sum(scenarios.map(({ period }) => period!.view!.inFlight))
    return { number, fromMs, summary, limits: reached(this.#results.figures.holdingLimits()), inFlight }
  }
}

/** The view of a search's run shows the thresholds of the present period, not those of all levels together. */
export function withPeriod(view: RunView, period: RunPeriodView | undefined): RunView {
  if (!(SEARCH_TAG in view.run.tags) || view.run.status === 'starting') return view
  const { cause: _, ...rest } = view
  const thresholds = period?.summary.thresholds ?? view.thresholds
  return { ...rest, period, thresholds, sentence: msg('change.inSearch'), tone: 'plain' }
}

function reached(limits: HoldingLimits): string[] {
  return Object.entries(limits).flatMap(([name, limit]) => (limit == null ? [] : name))
}

function steadyLoad(load: LoadPlan, fromMs: number): LoadPlan {
  const { users = 0, rate = 0, atMs, overMs = 0 } = load.change!
  const steady = { warmupMs: 0, isSteady: true } as const
  if (load.model === 'closed') {
    // Users who are yet to arrive are not missing.
    const [startRate, durationMs] = [usersAt(load, fromMs), atMs + overMs - fromMs]
    const ramp = durationMs > 0 &&
      startRate < users && { users: { startRate, pieces: [{ durationMs, target: users }] } }
    return { model: 'closed', connections: users, ...ramp, durationMs: ENDLESS_MS, requests: null, ...steady }
  }
  // As with random arrivals, it is not known in which second of the period each one is due.
  const profile = { startRate: rate, pieces: [{ durationMs: ENDLESS_MS, target: rate }] }
  return { ...load, profile, arrivals: 'poisson', ...steady }
}

/** Events about nodes, with their times in the period. A deficit lasts until the next such event. */
function eventsSince(events: readonly RunEvent[], fromMs: number): RunEvent[] {
  const deficit = events.findLast(({ kind, atMs }) => kind === 'deficit' && atMs < fromMs)
  return events
    .filter((event) => (event === deficit ? event.detail['perSecond'] !== 0 : event.atMs >= fromMs))
    .filter(({ kind }) => !/^(threshold|rate|users)-/.test(kind))
    .map((event) => ({ ...event, atMs: Math.max(0, event.atMs - fromMs) }))
}

function earlier(sample: Sample, ms: number): Sample {
  const { second, errorSamples, problems, tally } = sample
  const moved = (atMs: number): number => Math.max(0, atMs - ms)
  return {
    ...sample,
    second: second - ms / 1000,
    errorSamples: errorSamples.map((failed) => ({ ...failed, atMs: moved(failed.atMs) })),
    problems: problems.map(({ pause, ...problem }) => ({
      ...problem,
      ...(pause && { pause: { ...pause, atMs: moved(pause.atMs), untilMs: moved(pause.untilMs) } }),
    })),
    // Threads report only the slowest requests of the whole run.
    tally: {
      ...ofPeriod(tally),
      ...(tally.tracing && { tracing: { ...tally.tracing, slowest: [] } }),
      ...(tally.steps && { steps: tally.steps.map(ofPeriod) }),
    },
  }
}

function ofPeriod<Part extends Pick<Tally, 'stream'>>(part: Part): Part {
  return part.stream === undefined ? part : { ...part, stream: { ...part.stream, isPeriod: true } }
}
