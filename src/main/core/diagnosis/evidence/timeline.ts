import { OWN_FAULTS } from '../../../../shared/errors.ts'
import type { LoadCurve } from '../../../../shared/results/diagnosis.ts'
import type { SeriesInfo } from '../../../../shared/results/monitoring.ts'
import { MAX_STEPS_PER_POINT, type Point, type Summary } from '../../../../shared/results/summary.ts'
import { stepsIn } from '../../../../shared/results/views/step-seconds.ts'
import { sum } from './statistics.ts'
import { timedIn, timesIn } from './second-times.ts'

/** All that a diagnosis reads of a run. */
export interface Timeline {
  unit: LoadCurve['unit']
  shownPer?: 'm' | 'h'
  series: SeriesInfo[]
  /** In order, without the warm-up. Of a long run there may be only a sample. */
  seconds: Second[]
}

/** The responses of one second, of the whole task or of a step. */
export type Responses = Pick<Point, 'completed' | 'failed' | 'p50' | 'p95' | 'serviceP99'>

export interface Second
  extends
    Responses,
    Pick<Point, 'atMs' | 'serviceP50' | 'dropped' | 'inFlight' | 'loopLagMs' | 'statuses' | 'monitored'> {
  /** The target rate, or the number of virtual users. */
  load: number
  /** Failures that the generator's machine caused. */
  ownFaults?: number
  /** The generator had no CPU to spare. */
  saturated?: true
  /** All response times, if they are too few for percentiles. */
  times?: number[]
  /** By name. */
  steps?: Record<string, Responses>
  /** The means of `Server-Timing` by name, ms. */
  timing?: Record<string, number>
}

export interface LoadAxis {
  unit: Timeline['unit']
  shownPer?: 'm' | 'h'
  loadOf: (point: Point) => number
}

/** With fewer responses in a second, p95 is just the slowest one. */
export const MIN_FOR_TAIL = 20

/** Longer runs are sampled, and those with many steps sooner. That bounds the time that a diagnosis takes. */
export const MAX_SECONDS = 3600

export function timelineOf(summary: Summary, { loadOf, ...units }: LoadAxis): Timeline {
  const endMs = summary.events.find(({ kind, detail }) => kind === 'stop-requested' && !('scenario' in detail))?.atMs
  const points = summary.points.filter(({ warmup, atMs }) => !warmup && atMs <= (endMs ?? summary.run.durationMs))
  const middle = points[points.length >> 1]
  const weight = Math.max(1, (middle === undefined ? 0 : stepsIn(middle, false).length) / MAX_STEPS_PER_POINT)
  const stride = Math.ceil((weight * points.length) / MAX_SECONDS)
  const seconds = points
    .filter((_, i) => i % stride === 0)
    .map((point) => ({ ...secondOf(point, loadOf(point)), ...stepsOf(point, summary) }))
  return { ...units, series: summary.monitoring?.series ?? [], seconds: seconds.filter(({ load }) => load > 0) }
}

function secondOf(point: Point, load: number): Second {
  const { atMs, serviceP50, dropped, inFlight, loopLagMs, statuses, monitored, serverTiming } = point
  const ownFaults = sum(point.errors.map(({ kind, count }) => (OWN_FAULTS.has(kind) ? count : 0)))
  return {
    atMs,
    load,
    ...responsesOf(point),
    serviceP50,
    dropped,
    inFlight,
    loopLagMs,
    statuses,
    ...(timedIn(point) < MIN_FOR_TAIL && {
      times: timesIn(point).flatMap(({ ms, count }) => Array<number>(count).fill(ms)),
    }),
    ...(ownFaults > 0 && { ownFaults }),
    ...(point.problems.includes('cpu') && { saturated: true }),
    ...(monitored && { monitored }),
    ...(serverTiming && { timing: Object.fromEntries(serverTiming.map(({ name, mean }) => [name, mean])) }),
  }
}

function responsesOf({ completed, failed, p50, p95, serviceP99 }: Responses): Responses {
  return { completed, failed, p50, p95, serviceP99 }
}

/** Leaves out transactions and scenarios with several steps, which only add up other steps. */
function stepsOf(point: Point, { steps, scenarios }: Summary): Pick<Second, 'steps'> {
  const named = stepsIn(point, scenarios !== undefined).flatMap(([place, responses]): [string, Responses][] => {
    const scenario = scenarios?.[place.scenario ?? -1]
    const step = (scenario?.steps ?? steps)[place.step ?? -1]
    const isShown = scenario?.steps.length === 1 ? step === undefined : step !== undefined && !step.transaction
    const name = [scenario?.name, step?.name].filter((part) => part !== undefined).join(' / ')
    return isShown && responses.completed > 0 ? [[name, responsesOf(responses)]] : []
  })
  return named.length === 0 ? {} : { steps: Object.fromEntries(named) }
}

/** Successful iterations per second. */
export function throughputOf(seconds: readonly Responses[]): number {
  return sum(seconds.map(({ completed, failed }) => completed - failed)) / seconds.length
}

export function errorShareOf(seconds: readonly Responses[]): number {
  return sum(seconds.map(({ failed }) => failed)) / Math.max(1, sum(seconds.map(({ completed }) => completed)))
}
