import { achievedRate, dueRate, isRateUnknown, sendingEndMs, targetRate } from '../../task/load/run-rates.ts'
import type { Measured } from '../counting/aggregate.ts'
import { GeneratorDelay } from '../counting/generator-delay.ts'
import { ITERATION_DURATION } from '../counting/iterations.ts'
import type { MeasuredPart } from '../counting/measured-parts.ts'
import type { NodeTotal } from '../counting/node-total.ts'
import { stepAt } from '../counting/step-total.ts'
import { StreamTotal } from '../counting/stream-total.ts'
import { addCounts, TallyTotal } from '../counting/tally-total.ts'
import type { TimedCheck } from '../counting/without-delay.ts'
import { causeKey, type HealthRange } from '../health-ranges.ts'
import { mergeQueues } from '../queue-counts.ts'

/** The combined measurements of all scenarios, in the same form as those of a single run. */
export interface MergedTotal {
  /** Contains the checks of all scenarios, one scenario after the other, but only the steps listed in `parts`. */
  total: TallyTotal
  delay: GeneratorDelay
  parts: MeasuredPart[]
  /** Maximum number of requests of one iteration. */
  maxRequests: number
  timedChecks: TimedCheck[]
}

/**
 * Adds up the measurements of all scenarios: counts are added, histograms merged.
 * @param named names of the steps and transactions whose results are needed. Those with the same name are merged.
 */
export function mergeTotals(runs: readonly Measured[], named: ReadonlySet<string>): MergedTotal {
  const merged: MergedTotal = {
    total: new TallyTotal(),
    delay: new GeneratorDelay({ timeoutMs: Infinity, runMs: Infinity, reads: 1 }),
    parts: [{ name: OTHERS, maxRequests: 1 }],
    maxRequests: Math.max(1, ...runs.map(({ maxRequests }) => maxRequests)),
    timedChecks: [],
  }
  for (const run of runs) {
    const places = run.parts.map((part) => placeOf(merged.parts, part, named))
    const firstCheck = merged.total.checks.length
    for (const { place, step, ms } of run.timedChecks)
      if (place < run.total.checks.length)
        merged.timedChecks.push({ place: firstCheck + place, step: places[step] ?? 0, ms })
    merged.total.merge(run.total)
    // If every iteration is a single request, its duration is the response time.
    if (run.parts.length === 0 && run.total.times.response.count > 0)
      merged.total.metrics.addTimes(ITERATION_DURATION, run.total.times.response)
    if (run.parts.length === 0) {
      const others = stepAt(merged.total.steps, 0)
      others.requests += run.total.counts.completed
      others.failed += run.total.counts.failed
    }
    merged.delay.merge(run.delay)
    run.total.steps.forEach((step, i) => {
      const place = places[i] ?? 0
      const isCounted = place > 0 || run.parts[i]?.transaction !== true
      const to = stepAt(merged.total.steps, place)
      if (isCounted) to.requests += step.requests
      if (isCounted) to.failed += step.failed
      if (place === 0) return
      to.retried += step.retried
      to.response.merge(step.response)
      to.service.merge(step.service)
      if (step.stream !== undefined) (to.stream ??= new StreamTotal()).merge(step.stream)
    })
  }
  return merged
}

/** Name of the part at index 0, which counts the requests of all parts not in `named`. No real part has this name. */
const OTHERS = ''

function placeOf(parts: MeasuredPart[], part: MeasuredPart, named: ReadonlySet<string>): number {
  if (!named.has(part.name)) return 0
  const known = parts.findIndex(({ name, transaction }) => name === part.name && transaction === part.transaction)
  if (known < 0) return parts.push({ ...part }) - 1
  parts[known]!.maxRequests = Math.max(parts[known]!.maxRequests, part.maxRequests)
  return known
}

/** The period in which a scenario was planned to send, from the end of its warm-up, ms. */
function sendingTimeOf({ basis: { load, stopAtMs, atMs } }: Measured): { fromMs: number; toMs: number } {
  const toMs = load.model === 'closed' ? atMs : Math.min(atMs, sendingEndMs(load, stopAtMs))
  return { fromMs: load.warmupMs, toMs: Math.max(toMs, load.warmupMs) }
}

/**
 * Mean rates from the start of the first scenario to the end of the last. Each scenario's rate is weighted by its own
 * sending time, so a run reaches its target rate if all scenarios do.
 */
export function meanRates(measured: readonly Measured[]): { target: number; achieved: number } {
  const times = measured.map(sendingTimeOf).filter(({ fromMs, toMs }) => toMs > fromMs)
  const wholeMs = Math.max(0, ...times.map(({ toMs }) => toMs)) - Math.min(...times.map(({ fromMs }) => fromMs))
  const mean = (iterations: number): number => (times.length === 0 ? 0 : iterations / wholeMs)
  return {
    target: mean(weighted(measured, (run) => targetRate(run.basis) ?? 0)),
    achieved: mean(weighted(measured, (run) => achievedRate(run.basis))),
  }
}

/** Achieved rate of the scenarios with a target rate, divided by the rate at which their iterations were due. */
export function rateOfTarget(measured: readonly Measured[]): number | null {
  const open = measured.filter(({ basis }) => basis.load.model === 'open' && !isRateUnknown(basis))
  const due = weighted(open, ({ basis }) => dueRate(basis) ?? 0)
  return due === 0 ? null : weighted(open, ({ basis }) => achievedRate(basis)) / due
}

function weighted(measured: readonly Measured[], rateOf: (run: Measured) => number): number {
  return measured.reduce((sum, run) => {
    const { fromMs, toMs } = sendingTimeOf(run)
    return toMs > fromMs ? sum + rateOf(run) * (toMs - fromMs) : sum
  }, 0)
}

/**
 * Adds up each node's results over all scenarios.
 * @param parts one entry per node and scenario.
 */
export function mergeNodes(
  parts: readonly (readonly [id: string, node: Readonly<NodeTotal>])[],
): Map<string, NodeTotal> {
  const nodes = new Map<string, NodeTotal>()
  for (const [id, node] of parts) {
    const known = nodes.get(id)
    if (known === undefined) nodes.set(id, structuredClone(node))
    else addNode(known, node)
  }
  return nodes
}

function addNode(to: NodeTotal, node: NodeTotal): void {
  const { counts, warmupRequests, seconds, cpuSum, loopLagMs, gap, ended, lostAtMs } = node
  addCounts(to.counts, counts)
  if (warmupRequests !== undefined) to.warmupRequests = (to.warmupRequests ?? 0) + warmupRequests
  if (node.repeats !== undefined) to.repeats = (to.repeats ?? 0) + node.repeats
  if (node.queues !== undefined) to.queues = mergeQueues(to.queues, node.queues)
  to.seconds += seconds
  to.cpuSum += cpuSum
  to.loopLagMs = Math.max(to.loopLagMs, loopLagMs)
  to.gap ||= gap
  to.ended &&= ended
  to.lostAtMs = to.lostAtMs === null || lostAtMs === null ? (to.lostAtMs ?? lostAtMs) : Math.min(to.lostAtMs, lostAtMs)
}

/** Merges the generator problems of all scenarios, ordered by their start. Overlapping duplicates become one range. */
export function mergeHealth(ranges: readonly HealthRange[]): HealthRange[] {
  const merged: HealthRange[] = []
  for (const range of ranges.toSorted((a, b) => a.atMs - b.atMs)) {
    const last = merged.findLast((earlier) => causeKey(earlier) === causeKey(range))
    if (last === undefined || last.untilMs < range.atMs) merged.push({ ...range })
    else last.untilMs = Math.max(last.untilMs, range.untilMs)
  }
  return merged
}
