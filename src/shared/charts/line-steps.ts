import type { ChartPoint } from '../results/summary.ts'
import { SLOW_FACTOR } from './stalls.ts'

/** A corner of a line. `x` is in ms since the start of the run. Without a point, the line is interrupted there. */
export interface LineStep<P> {
  x: number
  point: P | null
}

/** A point without a length of its own has the usual one. */
type Timed = Pick<ChartPoint, 'atMs'> & { spanMs?: number }
type LatencyPoint = Timed & Pick<ChartPoint, 'p50' | 'max' | 'failed' | 'errors'>

/** Each point is drawn at the middle of its second, because its figures cover all of it. A missing second is a gap. */
export function lineSteps<P extends Timed>(points: readonly P[], spanMs: number): LineStep<P>[] {
  return withEdges(withGaps(points, spanMs), spanMs)
}

/**
 * Like {@link lineSteps}, for response times. The line passes over seconds in which no request ended, because users
 * were thinking or responses always take that long. It is interrupted where requests failed and none has a time, and
 * where the target has stalled.
 */
export function latencySteps<P extends LatencyPoint>(points: readonly P[], spanMs: number): LineStep<P>[] {
  const steps: LineStep<P>[] = []
  for (const step of withGaps(points, spanMs)) {
    const { x, point } = step
    const before = steps.at(-1)?.point
    if (before && point && endsStall(before, point, spanMs)) steps.push({ x: before.atMs + spanMs / 2, point: null })
    if (point === null || point.p50 !== null) steps.push(step)
    else if (point.failed > 0 || point.errors.length > 0) steps.push({ x, point: null })
  }
  return withEdges(steps, spanMs)
}

/** Whether a request has waited through a whole point without responses, and far longer than those before. */
function endsStall(before: LatencyPoint, point: LatencyPoint, spanMs: number): boolean {
  const silentMs = point.atMs - (point.spanMs ?? spanMs) - before.atMs
  return silentMs >= spanMs && (point.max ?? 0) >= Math.max(2 * spanMs, SLOW_FACTOR * (before.max ?? 0))
}

function withGaps<P extends Timed>(points: readonly P[], spanMs: number): LineStep<P>[] {
  const steps: LineStep<P>[] = []
  let lastMs: number | undefined
  for (const point of points) {
    const lengthMs = point.spanMs ?? spanMs
    const missingMs = point.atMs - lengthMs - (lastMs ?? Infinity)
    const isGap = missingMs > (point.spanMs === undefined ? spanMs / 2 : 0)
    if (isGap) steps.push({ x: lastMs! + Math.min(spanMs, missingMs) / 2, point: null })
    steps.push({ x: point.atMs - lengthMs / 2, point })
    lastMs = point.atMs
  }
  return steps
}

/** Extends the ends of the line, and each point between two gaps, to the edges of their seconds, so that all are visible. */
function withEdges<P extends Timed>(steps: readonly LineStep<P>[], spanMs: number): LineStep<P>[] {
  const extended: LineStep<P>[] = []
  steps.forEach((step, i) => {
    const { x, point } = step
    const halfMs = (point?.spanMs ?? spanMs) / 2
    const isAlone = steps[i - 1]?.point === null && steps[i + 1]?.point === null
    if (point !== null && (isAlone || i === 0)) extended.push({ x: x - halfMs, point })
    extended.push(step)
    if (point !== null && (isAlone || i === steps.length - 1)) extended.push({ x: x + halfMs, point })
  })
  return extended
}
