import { OWN_FAULTS } from '../../errors.ts'
import type { LoadCurve } from '../../results/diagnosis.ts'
import type { SeriesInfo } from '../../results/monitoring.ts'
import { MAX_STEPS_PER_POINT, type Point, type StepPoint, type Summary } from '../../results/summary.ts'
import { failureRate } from '../../results/failed-requests.ts'
import { handoversOf } from './handovers.ts'
import { stepsIn } from '../../results/views/step-seconds.ts'
import { lowest, median, sum } from './statistics.ts'
import { meanTimeIn, timedIn, timesIn, unansweredIn } from '../../results/counting/series/second-times.ts'

/** All that a diagnosis reads of a run. */
export interface Timeline {
  unit: LoadCurve['unit']
  shownPer?: 'm' | 'h'
  series: SeriesInfo[]
  /** In order, without the warm-up. Of a long run there may be only a sample. */
  seconds: Second[]
  /** The fastest successful response of each step, or under `''` of a task without steps, ms. */
  fastestMs?: Record<string, number>
  /** How many requests of each step belong to one iteration of the target rate. Steps of virtual users are missing. */
  perIteration?: Record<string, number>
  /** How often each monitor was read, by its name. */
  intervalsMs?: Record<string, number>
  /** The monitors that have more series than were searched for waiting requests. */
  partlyWatched?: string[]
  /** When scenarios ended, and others with different requests took over. Loads on both sides cannot be compared. */
  handoversMs?: number[]
}

/** The responses of one second, of the whole task or of a step. */
export interface Responses extends Pick<Point, 'completed' | 'failed' | 'p50' | 'p95' | 'serviceP99'> {
  /** Estimated from the heat map, ms. */
  mean?: number
}

export interface Second
  extends
    Responses,
    Pick<Point, 'atMs' | 'serviceP50' | 'dropped' | 'inFlight' | 'loopLagMs' | 'connectMs' | 'statuses' | 'monitored'> {
  /** The target rate, or the number of virtual users. */
  load: number
  /** Iterations that only hold a connection. They wait for no response, and are no part of `inFlight`. */
  holding?: number
  /** How many requests were sent beyond those that ended, if most of them did not. */
  unanswered?: number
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
  /** Users do nothing else while they hold a connection. */
  waitsInHolds?: boolean
}

/** With fewer responses in a second, p95 is just the slowest one. */
export const MIN_FOR_TAIL = 20

/** Longer runs are sampled, and those with many steps sooner. That bounds the time that a diagnosis takes. */
export const MAX_SECONDS = 3600

export function timelineOf(summary: Summary, { loadOf, waitsInHolds = false, ...units }: LoadAxis): Timeline {
  const endMs = summary.events.find(({ kind, detail }) => kind === 'stop-requested' && !('scenario' in detail))?.atMs
  const points = summary.points.filter(({ warmup, atMs }) => !warmup && atMs <= (endMs ?? summary.run.durationMs))
  const middle = points[points.length >> 1]
  const weight = Math.max(1, (middle === undefined ? 0 : stepsIn(middle, false).length) / MAX_STEPS_PER_POINT)
  const stride = Math.ceil((weight * points.length) / MAX_SECONDS)
  const seconds = points
    .filter((_, i) => i % stride === 0)
    .map((point) => ({ ...secondOf(point, loadOf(point), waitsInHolds), ...stepsOf(point, summary) }))
  const { series = [], monitors = [] } = summary.monitoring ?? {}
  return {
    ...units,
    series,
    seconds: seconds.filter(({ load }) => load > 0),
    ...(summary.scenarios && { handoversMs: handoversOf(summary.scenarios) }),
    fastestMs: fastestOf(summary),
    perIteration: perIterationOf(summary),
    intervalsMs: Object.fromEntries(monitors.map(({ name, intervalMs = 1000 }) => [name, intervalMs])),
    partlyWatched: monitors.filter(({ partlyWatched }) => partlyWatched).map(({ name }) => name),
  }
}

function fastestOf(summary: Summary): Record<string, number> {
  const parts = (summary.scenarios ?? [{ ...summary, name: undefined }]).flatMap((scenario) => [
    { name: scenario.name ?? '', times: scenario },
    ...scenario.steps.map((step) => ({ name: nameOf(scenario.name, step.name), times: step })),
  ])
  return Object.fromEntries(
    parts.flatMap(({ name, times: { responseTime, responseTimeByStatus = { 200: responseTime } } }) => {
      const successful = Object.entries(responseTimeByStatus).filter(([status]) => /^[23]/.test(status))
      const ms = lowest(successful.map(([, { min }]) => min))
      return Number.isNaN(ms) ? [] : [[name, ms]]
    }),
  )
}

function perIterationOf(summary: Summary): Record<string, number> {
  const open = (summary.scenarios ?? [{ ...summary, name: undefined }]).filter(({ run }) => run.model === 'open')
  const iterations = sum(open.map(({ ledger }) => ledger.started))
  const counts = open.flatMap(({ name, ledger, steps }): [string, number][] => [
    [name ?? '', ledger.started],
    ...steps.map((step): [string, number] => [nameOf(name, step.name), step.requests]),
  ])
  return Object.fromEntries(counts.flatMap(([name, count]) => (count > 0 ? [[name, count / iterations]] : [])))
}

function nameOf(scenario: string | undefined, step: string | undefined): string {
  return [scenario, step].filter((part) => part !== undefined).join(' › ')
}

function secondOf(point: Point, load: number, waitsInHolds: boolean): Second {
  const { atMs, serviceP50, dropped, inFlight, loopLagMs, statuses, monitored, serverTiming } = point
  const ownFaults = sum(point.errors.map(({ kind, count }) => (OWN_FAULTS.has(kind) ? count : 0)))
  const unanswered = unansweredIn(point)
  const holding = waitsInHolds ? Math.min(inFlight, point.held?.open ?? 0) : 0
  return {
    atMs,
    load,
    ...responsesOf(point),
    serviceP50,
    dropped,
    inFlight: inFlight - holding,
    ...(holding > 0 && { holding }),
    loopLagMs,
    ...(point.connectMs !== undefined && { connectMs: point.connectMs }),
    statuses,
    ...(timedIn(point) < MIN_FOR_TAIL && {
      times: timesIn(point).flatMap(({ ms, count }) => Array<number>(count).fill(ms)),
    }),
    ...(unanswered > 0 && { unanswered }),
    ...(ownFaults > 0 && { ownFaults }),
    ...(point.problems.includes('cpu') && { saturated: true }),
    ...(monitored && { monitored }),
    ...(serverTiming && { timing: Object.fromEntries(serverTiming.map(({ name, mean }) => [name, mean])) }),
  }
}

function responsesOf(point: StepPoint): Responses {
  const { completed, failed, p50, p95, serviceP99 } = point
  const mean = meanTimeIn(point)
  // A lost connection fails a request of an earlier second.
  return { completed: Math.max(completed, failed), failed, p50, p95, serviceP99, ...(mean > 0 && { mean }) }
}

/** Leaves out transactions and scenarios with several steps, which only add up other steps. */
function stepsOf(point: Point, { steps, scenarios }: Summary): Pick<Second, 'steps'> {
  const named = stepsIn(point, scenarios !== undefined).flatMap(([place, responses]): [string, Responses][] => {
    const scenario = scenarios?.[place.scenario ?? -1]
    const step = (scenario?.steps ?? steps)[place.step ?? -1]
    const isShown = scenario?.steps.length === 1 ? step === undefined : step !== undefined && !step.transaction
    const name = nameOf(scenario?.name, step?.name)
    return isShown && responses.completed > 0 ? [[name, responsesOf(responses)]] : []
  })
  return named.length === 0 ? {} : { steps: Object.fromEntries(named) }
}

/** Successful iterations per second. */
export function throughputOf(seconds: readonly Responses[]): number {
  return sum(seconds.map(({ completed, failed }) => completed - failed)) / seconds.length
}

/** How long a request usually took before it was sent, ms. Without keep-alive, that includes connecting. */
export function usualWaitMs(seconds: readonly Second[]): number {
  return median(seconds.map(({ p50, serviceP50 }) => (p50 ?? NaN) - (serviceP50 ?? NaN))) || 0
}

export function errorShareOf(seconds: readonly Responses[]): number {
  const total = (name: 'failed' | 'completed'): number => sum(seconds.map((second) => second[name]))
  return failureRate({ failed: total('failed'), completed: total('completed') }) ?? 0
}

/** The responses of each step of a second, or under `''` those of a task without steps. */
export function stepResponsesOfSecond(second: Second): [step: string, responses: Responses][] {
  if (second.steps !== undefined) return Object.entries(second.steps)
  // Iterations that end in a second without responses have only paused in it.
  return second.p50 === null && second.failed === 0 ? [] : [['', second]]
}

/** The responses of each step, with one entry for each of these seconds that has some. */
export function responsesByStep(seconds: readonly Second[]): Map<string, Responses[]> {
  const byStep = Map.groupBy(seconds.flatMap(stepResponsesOfSecond), ([step]) => step)
  return new Map([...byStep].map(([step, parts]) => [step, parts.map(([, responses]) => responses)]))
}

export function hasSteps(seconds: readonly Second[]): boolean {
  return seconds.some(({ steps }) => steps !== undefined)
}
