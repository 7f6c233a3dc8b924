import type { TaskSpec } from '../../../shared/task/task.ts'
import type { FlowProgram } from './flow-program.ts'
import type { Iteration } from './iteration.ts'
import { longestFlowPausesMs } from '../../../shared/task/workload/steps.ts'

/**
 * Returns the pauses that an iteration would have had after the step at which a failure has ended it, ms. Its user waits
 * for this long. Otherwise a small fault of the target would multiply the load.
 */
export type SkippedPauses = (iteration: Iteration) => number

/** @param order that of the repeated steps. */
export function compileSkippedPauses(
  { steps: specs = [], stepOrder, flow }: TaskSpec,
  steps: readonly { thinkMs(n: number): number }[],
  { program, first }: { program?: FlowProgram; first: (iteration: Iteration) => number },
): SkippedPauses | undefined {
  if (specs.every(({ thinkTime }) => thinkTime === undefined) && longestFlowPausesMs(flow) === 0) return undefined
  const logins = [...specs.keys()].filter((step) => specs[step]!.once === 'user')
  const repeated = [...specs.keys()].filter((step) => specs[step]!.once === undefined)
  /** Parallel steps have the longest of their pauses. */
  const pauseOf = (step: number, n: number): number =>
    steps[step]?.thinkMs(n) ?? Math.max(...program!.groups[step - steps.length]!.map((one) => pauseOf(one, n)))
  const sumAfter = (last: number, list: readonly number[], n: number): number =>
    list.reduce((sum, step) => (step > last ? sum + pauseOf(step, n) : sum), 0)
  /** @param last −1 if no repeated step has begun. */
  const repeatedAfter = (last: number, iteration: Iteration): number => {
    if (program !== undefined) return program.skippedPauseMs(iteration, last >= 0, pauseOf)
    if (stepOrder !== 'weighted') return sumAfter(last, repeated, iteration.n)
    return last < 0 ? pauseOf(first(iteration), iteration.n) : 0
  }
  return (iteration) => {
    const { step, user, interruption, seedNumber } = iteration
    if (user.isPrepared) return repeatedAfter(step, iteration)
    const ofLogin = sumAfter(step, logins, seedNumber)
    if (interruption === null) return ofLogin + repeatedAfter(-1, iteration)
    return ofLogin + pauseOf(interruption.step, seedNumber) + repeatedAfter(interruption.step, iteration)
  }
}
