import { mean, median, sum } from './statistics.ts'
import { MIN_FOR_TAIL, throughputOf, type Responses, type Second, type Timeline } from './timeline.ts'

/** A figure that rises when the target is overloaded. */
export interface Symptom {
  kind: 'p50' | 'p95' | 'errors' | 'silence'
  /** Missing for the whole task. */
  step?: string | undefined
  /** NaN if the second says nothing about it. */
  valueOf: (second: Second) => number
  /** One value for several seconds at the same load. */
  typical: typeof mean
  /** Above this, a second is bad. */
  limit: (usual: number) => number
  /** Whether the change is too large to be noise. */
  isClear: (before: readonly Second[], after: readonly Second[]) => boolean
}

const MIN_ADDED_MS = 20
const MIN_FAILURES = 8

/** Each step is judged by itself. The times of the whole task also change with the mix of fast and slow steps. */
export function symptomsOf({ seconds, unit }: Timeline): Symptom[] {
  const steps = new Set(seconds.flatMap((second) => Object.keys(second.steps ?? {})))
  const symptoms = (steps.size < 2 ? [undefined] : [...steps]).flatMap((step) => [
    errors(step),
    slowMedian(step, unit),
    slowTail(step),
  ])
  return [...symptoms, SILENCE]
}

export function responsesIn(second: Second, step: string | undefined): Responses | undefined {
  return step === undefined ? second : second.steps?.[step]
}

export function completedIn(seconds: readonly Second[], step: string | undefined): number {
  return sum(seconds.map((second) => responsesIn(second, step)?.completed))
}

export function errors(step: string | undefined): Symptom {
  const failed = (second: Second): number => responsesIn(second, step)?.failed ?? NaN
  const valueOf = (second: Second): number => failed(second) / (responsesIn(second, step)?.completed ?? NaN)
  return {
    kind: 'errors',
    step,
    valueOf,
    // A rate limit can let most seconds pass, and refuse much in the others.
    typical: mean,
    limit: (usual) => 2 * usual + 0.02,
    isClear: (before, after) => {
      const share = mean(after.map(valueOf))
      // A few requests can all succeed by chance.
      const expectedBefore = share * completedIn(before, step)
      return (
        Math.min(expectedBefore, sum(after.map(failed))) >= MIN_FAILURES && share > 3 * mean(before.map(valueOf)) + 0.05
      )
    },
  }
}

export function slowMedian(step: string | undefined, unit: Timeline['unit']): Symptom {
  const valueOf = (second: Second): number => responsesIn(second, step)?.p50 ?? NaN
  const perUser = (seconds: readonly Second[]): number => throughputOf(seconds) / mean(seconds.map(({ load }) => load))
  return {
    kind: 'p50',
    step,
    valueOf,
    typical: median,
    limit: (usual) => (unit === 'users' ? 1.5 * usual + 1 : 2 * usual + 5),
    isClear: (before, after) => {
      // Virtual users wait for each response, so overload may add little time, but costs throughput.
      const isFlat = unit === 'users' && perUser(after) < 0.6 * perUser(before)
      // A few responses can be fast by chance.
      const factor = Math.max(2, 16 / Math.sqrt(completedIn(before, step)))
      // Where responses are either fast or slow, the median jumps between them while the mean stays.
      const meanIn = (seconds: readonly Second[]): number => mean(seconds.map((one) => responsesIn(one, step)?.mean))
      if (meanIn(after) < 1.5 * meanIn(before)) return false
      return median(after.map(valueOf)) > factor * median(before.map(valueOf)) + (isFlat ? 0 : MIN_ADDED_MS)
    },
  }
}

export function slowTail(step: string | undefined): Symptom {
  const p95 = (second: Second): number => responsesIn(second, step)?.p95 ?? NaN
  const limit = (usual: number): number => 4 * usual + 100
  const isTelling = (second: Second): boolean => (responsesIn(second, step)?.completed ?? 0) >= MIN_FOR_TAIL
  return {
    kind: 'p95',
    step,
    valueOf: (second) => (isTelling(second) ? p95(second) : NaN),
    typical: median,
    limit,
    isClear: (before, after) => median(after.map(p95)) > limit(mean(before.map(p95))),
  }
}

/** A target that hangs has no response times, and no failures until the timeout. */
const SILENCE: Symptom = {
  kind: 'silence',
  valueOf: (second) => Number(second.inFlight > 0 && successesIn(second) === 0),
  typical: median,
  limit: () => 0.5,
  isClear: (before) => median(before.map(successesIn)) >= 3,
}

function successesIn(second: Second): number {
  return sum(Object.values(second.steps ?? { second }).map(({ completed, failed }) => completed - failed))
}
