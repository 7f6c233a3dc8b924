import { highestField } from '../counting/totals/own-lag.ts'
import { answeredIn, unansweredField } from '../counting/totals/answers.ts'
import { ErrorGroups } from '../counting/totals/error-groups.ts'
import { answersOfPoint, withAnswers } from '../counting/totals/answer-points.ts'
import { heldTogether } from '../counting/totals/held-points.ts'
import { heatOf } from '../heat.ts'
import { Histogram } from '../histogram.ts'
import { mergedMetrics } from '../counting/totals/metric-points.ts'
import { mostFrequent, mostRelevant, timesOf, type MergedSecond } from '../counting/totals/open-second.ts'
import { NO_STEP_POINT } from '../views/step-seconds.ts'
import { MAX_NODES_PER_POINT, type Point, type StepPoint } from '../summary.ts'
import { addStatuses } from '../counting/totals/tally-total.ts'
import { inScenario, writeSteps } from '../more-steps.ts'
import { timingsOfPoint } from '../counting/totals/server-timings.ts'

const COUNTS = [
  'planned',
  'started',
  'completed',
  'failed',
  'dropped',
  'cancelled',
  'inFlight',
  'queued',
  'connections',
  'bytesReceived',
] as const

/**
 * One second of all scenarios: counts are added, histograms merged. Each scenario is one element of `steps`.
 * @param parts the same second of each scenario; undefined for one that has ended.
 * @param about `hasTarget`: every scenario has a target rate. `measuredFromMs`: when the first scenario begins to be
 *   measured.
 */
export function mergeSeconds(
  second: number,
  parts: readonly (MergedSecond | undefined)[],
  { hasTarget, measuredFromMs }: { hasTarget: boolean; measuredFromMs: number },
): MergedSecond {
  const known = parts.filter((part) => part !== undefined)
  const points = known.map(({ point }) => point)
  const merged = (name: 'response' | 'service' | 'lag'): Histogram => {
    const histogram = new Histogram()
    for (const part of known) histogram.mergeEncoded(part[name])
    return histogram
  }
  const [response, service, lag] = [merged('response'), merged('service'), merged('lag')]
  const sum = (name: (typeof COUNTS)[number] | 'target'): number => points.reduce((all, point) => all + point[name], 0)
  const highestOf = (name: 'cpuPercent' | 'loopLagMs'): number => Math.max(0, ...points.map((point) => point[name]))
  const answers = known.map(({ stream }) => stream).reduce(withAnswers, undefined)
  const point: Point = {
    atMs: (second + 1) * 1000,
    warmup: (second + 1) * 1000 <= measuredFromMs,
    target: hasTarget ? sum('target') : 0,
    ...timesOf(response, service, lag),
    ...(Object.fromEntries(COUNTS.map((name) => [name, sum(name)])) as Record<(typeof COUNTS)[number], number>),
    ...(points.every(({ requests }) => requests === undefined)
      ? {}
      : { requests: points.reduce((all, { requests, started }) => all + (requests ?? started), 0) }),
    cpuPercent: highestOf('cpuPercent'),
    loopLagMs: highestOf('loopLagMs'),
    ...highestField('ownLagMs', points),
    ...highestField('connectMs', points),
    problems: [...new Set(points.flatMap(({ problems }) => problems))],
    errors: errorsOf(points),
    statuses: statusesOf(points),
    heat: heatOf(response),
    nodes: nodesOf(points),
    steps: parts.map((part) => (part === undefined ? NO_STEP_POINT : rowOf(part.point))),
    ...stepsOfScenarios(parts),
    ...mergedMetrics(known),
    ...timingsOfPoint(points.flatMap(({ serverTiming = [] }) => serverTiming)),
    ...heldTogether(points.map(({ held }) => held)),
    ...answersOfPoint(answers),
  }
  const answered = points.reduce((all, one) => all + answeredIn(one), 0)
  Object.assign(point, unansweredField(point, answered))
  return {
    point,
    response: response.encode(),
    service: service.encode(),
    lag: lag.encode(),
    ...(answers && { stream: answers.encode() }),
  }
}

function stepsOfScenarios(parts: readonly (MergedSecond | undefined)[]): Pick<Point, 'moreSteps'> {
  const moreSteps = parts
    .map((part, i) => inScenario(writeSteps(part?.point.steps ?? []) + (part?.point.moreSteps ?? ''), i))
    .join('')
  return moreSteps === '' ? {} : { moreSteps }
}

/** The iterations of one scenario as an element of `steps`. */
function rowOf(point: Point): StepPoint {
  const { planned, inFlight, completed, failed, p50, p90, p95, p99, p999, max, serviceP99, heat, held, answers } = point
  const row = { planned, inFlight, completed, failed, p50, p90, p95, p99, p999, max, serviceP99, heat }
  return {
    ...row,
    ...unansweredField({ ...row, errors: [] }, answeredIn(point)),
    ...(held && { held }),
    ...(answers && { answers }),
  }
}

function errorsOf(points: readonly Point[]): Point['errors'] {
  const groups = new ErrorGroups()
  for (const { atMs, errors } of points) groups.add(errors, atMs)
  return mostFrequent(groups.list().map(({ firstAtMs: _, samples: __, ...error }) => error))
}

function statusesOf(points: readonly Point[]): Record<string, number> {
  const statuses: Record<string, number> = {}
  for (const point of points) addStatuses(statuses, point.statuses)
  return statuses
}

/**
 * One row per node, with its highest schedule lag in any scenario. If a scenario's list is at its size limit, nodes
 * missing from that list are left out, because their counts would be too low.
 */
function nodesOf(points: readonly Point[]): Point['nodes'] {
  const lists = points.map(({ nodes }) => nodes)
  const isComplete = (id: string): boolean =>
    lists.every((nodes) => nodes.length < MAX_NODES_PER_POINT || nodes.some((node) => node.id === id))
  const rows = Map.groupBy(lists.flat(), ({ id }) => id)
  return mostRelevant(
    [...rows]
      .filter(([id]) => isComplete(id))
      .map(([id, parts]) => ({
        id,
        started: parts.reduce((all, { started }) => all + started, 0),
        completed: parts.reduce((all, { completed }) => all + completed, 0),
        cpuPercent: Math.max(...parts.map(({ cpuPercent }) => cpuPercent)),
        loopLagMs: Math.max(...parts.map(({ loopLagMs }) => loopLagMs)),
        lagP99: highest(parts.map(({ lagP99 }) => lagP99)),
        threads: Math.max(...parts.map(({ threads = 1 }) => threads)),
        ...highestField('ownLagMs', parts),
      })),
  )
}

function highest(values: readonly (number | null)[]): number | null {
  const known = values.filter((value) => value !== null)
  return known.length === 0 ? null : Math.max(...known)
}
