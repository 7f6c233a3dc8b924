import { longestFlowPausesMs, parseThinkTime } from '../../../../shared/task/steps/steps.ts'
import { usedLimits } from '../../../../shared/task/steps/rate-limits.ts'
import { sum } from '../../../../shared/sum.ts'
import { seededRandom } from '../../request/random-values.ts'
import type { FlowProgram } from './flow-program.ts'
import type { Iteration } from '../state/iteration.ts'
import type { FlowMeasure } from './skipped-flow.ts'
import type { Workload } from '../../../../shared/task/workload.ts'

/** How long a user waits after an iteration, beyond the think time of its last step. */

/** A start that is late by less than this part of the pacing does not move later ones, so timer delays do not add up. */
const TOLERATED_DELAY = 0.1

/** Returns the pause after an iteration that ends now, ms. @param thinkMs the think time of its last step. */
export type Pacing = (iteration: Iteration, now: number, thinkMs: number) => number

export function compilePacing(pacing: string, seed: number): Pacing {
  const { minMs, maxMs } = parseThinkTime(pacing)!
  return (iteration, now, thinkMs) => {
    const { user, dueAt, n } = iteration
    const ms = minMs + seededRandom(seed ^ 0x3c6ef372, n) * (maxMs - minMs)
    const isOnTime = Math.abs(dueAt - user.nextDueAt) < ms * TOLERATED_DELAY
    user.nextDueAt = (isOnTime ? user.nextDueAt : dueAt) + ms
    iteration.missedPacing = now + thinkMs - dueAt > ms
    return Math.max(thinkMs, user.nextDueAt - now)
  }
}

/**
 * Returns the pauses that an iteration would have had after the step at which a failure has ended it, ms. Its user waits
 * for this long. Otherwise a small fault of the target would multiply the load.
 */
export type SkippedPauses = (iteration: Iteration) => number

/** The order of the repeated steps. */
interface Order {
  program?: FlowProgram
  first: (iteration: Iteration) => number
}

export function compileSkippedPauses(
  spec: Workload,
  steps: readonly { thinkMs(n: number): number }[],
  order: Order,
): SkippedPauses | undefined {
  const { steps: specs = [], flow } = spec
  if (specs.every(({ thinkTime }) => thinkTime === undefined) && longestFlowPausesMs(flow) === 0) return undefined
  /** Parallel steps have the longest of their pauses. */
  const pauseOf = (step: number, n: number): number =>
    steps[step]?.thinkMs(n) ?? Math.max(...order.program!.groups[step - steps.length]!.map((one) => pauseOf(one, n)))
  return sumOfSkipped(spec, order, pauseOf, (one) =>
    one.do === 'pause' ? (one.length.minMs + one.length.maxMs) / 2 : 0,
  )
}

/** The same for rate limits. Returns the name of a limit once for each turn that the iteration would have taken there. */
export type SkippedTurns = (iteration: Iteration) => string[]

/** A loop can be far longer than any run. */
const MAX_SKIPPED_TURNS = 1000

export function compileSkippedTurns(
  spec: Workload,
  steps: readonly { limits?: readonly string[] | undefined }[],
  order: Order,
): SkippedTurns | undefined {
  const limits = usedLimits(spec).map((name) => {
    const turnsIn = (names: readonly string[] = []): number => names.filter((one) => one === name).length
    const turnsOf = (step: number): number =>
      step < steps.length ? turnsIn(steps[step]!.limits) : sum(order.program!.groups[step - steps.length]!.map(turnsOf))
    const skipped = sumOfSkipped(spec, order, turnsOf, (one) =>
      one.do === 'wait' && one.for.do === 'limit' ? turnsIn(one.for.names) : 0,
    )
    // Averages are not whole numbers, so the rest is left to the next failure.
    return { name, skipped, owed: 0 }
  })
  if (limits.length === 0) return undefined
  return (iteration) =>
    limits.flatMap((limit) => {
      limit.owed += limit.skipped(iteration)
      const turns = Math.min(Math.floor(limit.owed), MAX_SKIPPED_TURNS)
      limit.owed %= 1
      return Array.from({ length: turns }, () => limit.name)
    })
}

/** Adds up the waits that an iteration would have had after its present step. */
function sumOfSkipped(
  { steps: specs = [], stepOrder }: Workload,
  { program, first }: Order,
  ofStep: (step: number, n: number) => number,
  ofWait: FlowMeasure['ofWait'],
): (iteration: Iteration) => number {
  const logins = [...specs.keys()].filter((step) => specs[step]!.once === 'user')
  const repeated = [...specs.keys()].filter((step) => specs[step]!.once === undefined)
  const sumAfter = (last: number, list: readonly number[], n: number): number =>
    list.reduce((total, step) => (step > last ? total + ofStep(step, n) : total), 0)
  /** @param last −1 if no repeated step has begun. */
  const repeatedAfter = (last: number, iteration: Iteration): number => {
    if (program !== undefined) return program.skippedWaits(iteration, last >= 0, ofStep, ofWait)
    if (stepOrder !== 'weighted') return sumAfter(last, repeated, iteration.n)
    return last < 0 ? ofStep(first(iteration), iteration.n) : 0
  }
  return (iteration) => {
    const { step, user, interruption, seedNumber } = iteration
    if (user.isPrepared) return repeatedAfter(step, iteration)
    const ofLogin = specs[step]?.once === 'refresh' ? 0 : sumAfter(step, logins, seedNumber)
    if (interruption === null) return ofLogin + repeatedAfter(-1, iteration)
    return ofLogin + ofStep(interruption.step, seedNumber) + repeatedAfter(interruption.step, iteration)
  }
}
