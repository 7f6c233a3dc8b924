import { errorKey } from '../counting/totals/error-groups.ts'
import type { ChartPoint, Point } from '../summary.ts'
import { answeredIn } from '../counting/totals/answers.ts'
import type { StepPlace } from '../more-steps.ts'
import type { SeriesUnit } from '../../task/signals.ts'
import type { SeriesInfo } from '../monitoring.ts'
import { monitoredIn } from './monitored.ts'
import { stepIn, stepsIn } from './step-seconds.ts'

/** A figure of one second of a run, with its usual value for comparison. */
export interface Finding {
  what:
    | { kind: 'response' | 'service' | 'lag' | 'inFlight' | 'rate' }
    | { kind: 'step'; place: StepPlace }
    | { kind: 'node'; id: string }
    | { kind: 'series'; series: SeriesInfo }
    | { kind: 'error'; error: Point['errors'][number] }
  /** A time in ms, a rate per second or a count. For a node, its event-loop delay. A series has its own unit. */
  value: number
  usual: number
}

/** A figure is reported if it differs from its usual value by more than this factor. */
const NOTABLE = 1.3
/** Times (ms) and counts below this are ignored, because they vary by chance. */
const MIN_MS = 2
const MAX_FINDINGS = 8
/** The usual time of a step is taken from this many seconds all over the run, because reading every one is slow. */
const MAX_SAMPLED = 600
const MAX_SERIES_FINDINGS = 6
/** Smaller changes of the target's series are ignored, because they happen by chance. */
const MIN_CHANGE: Record<SeriesUnit, number> = {
  share: 0.1,
  cores: 0.1,
  ms: MIN_MS,
  bytes: 1e7,
  'bytes/s': 1e5,
  '/s': 2,
  '': 2,
}

/**
 * Compares a second with the median of the others. The response time comes first, then the largest differences.
 * @param others seconds of the same run.
 */
export function explainSecond(second: Point, others: readonly ChartPoint[], hasScenarios = false): Finding[] {
  // A second without responses says nothing about the usual times.
  const usual = (of: (point: ChartPoint) => number | null | undefined): number =>
    median(others.flatMap((point) => (point.atMs === second.atMs ? [] : (of(point) ?? []))))
  const response: Finding = { what: { kind: 'response' }, value: second.p99 ?? 0, usual: usual(({ p99 }) => p99) }
  const findings: Finding[] = [
    { what: { kind: 'service' }, value: second.serviceP99 ?? 0, usual: usual(({ serviceP99 }) => serviceP99) },
    { what: { kind: 'lag' }, value: second.lagP99 ?? 0, usual: usual(({ lagP99 }) => lagP99) },
    { what: { kind: 'inFlight' }, value: second.inFlight, usual: usual(({ inFlight }) => inFlight) },
    ...stepsOf(second, others, hasScenarios),
    ...nodesOf(second),
    ...second.errors.map((error): Finding => ({
      what: { kind: 'error', error },
      value: error.count,
      usual: usual(({ errors }) => errors.find((other) => errorKey(other) === errorKey(error))?.count ?? 0),
    })),
  ]
  const rate: Finding = { what: { kind: 'rate' }, value: answeredIn(second), usual: usual(answeredIn) }
  const isLower = rate.value * NOTABLE < rate.usual
  return [
    response,
    ...findings
      .filter(({ value, usual: before }) => value >= MIN_MS && value > before * NOTABLE)
      .toSorted((one, other) => factorOf(other) - factorOf(one))
      .slice(0, MAX_FINDINGS),
    ...(isLower ? [rate] : []),
  ]
}

/** The series of the target that are unusually high or low in a second, the largest difference first. */
export function unusualSeries(second: Point, others: readonly ChartPoint[], all: readonly SeriesInfo[]): Finding[] {
  const sampled = sampleOf(others, second)
  return all
    .flatMap((series, index) => {
      const value = monitoredIn(second, index)
      const known = sampled.flatMap((point) => monitoredIn(point, index) ?? [])
      if (value === null || known.length === 0) return []
      const [usual, least] = [median(known), MIN_CHANGE[series.unit]]
      const change = Math.abs(value - usual)
      const factor = 1 + change / Math.max(Math.min(Math.abs(value), Math.abs(usual)), least)
      return change >= least && factor > NOTABLE ? { series, value, usual, factor } : []
    })
    .sort((one, other) => other.factor - one.factor)
    .slice(0, MAX_SERIES_FINDINGS)
    .map(({ series, value, usual }) => ({ what: { kind: 'series', series }, value, usual }))
}

function sampleOf(others: readonly ChartPoint[], second: Point): ChartPoint[] {
  const stride = Math.ceil(others.length / MAX_SAMPLED)
  return others.filter(({ atMs }, i) => i % stride === 0 && atMs !== second.atMs)
}

function stepsOf(second: Point, others: readonly ChartPoint[], hasScenarios: boolean): Finding[] {
  const sampled = sampleOf(others, second)
  return stepsIn(second, hasScenarios).flatMap(([place, { p99 }]): Finding | [] => {
    const times = sampled.flatMap((point) => stepIn(point, place)?.p99 ?? [])
    // A step that is rarely executed has no usual time of its own.
    const usual = median(times.length > 0 ? times : sampled.flatMap((point) => point.p99 ?? []))
    return p99 === null ? [] : { what: { kind: 'step', place }, value: p99, usual }
  })
}

/** Compares each node with the other nodes, because only the newest seconds have figures per node. */
function nodesOf({ nodes }: Point): Finding[] {
  if (nodes.length < 2) return []
  const usual = median(nodes.map(({ loopLagMs }) => loopLagMs))
  return nodes.map(({ id, loopLagMs }) => ({ what: { kind: 'node', id }, value: loopLagMs, usual }))
}

/** Ratio of the value to its usual value. */
function factorOf({ value, usual }: Finding): number {
  return value / Math.max(usual, MIN_MS)
}

function median(values: number[]): number {
  return values.sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
}
