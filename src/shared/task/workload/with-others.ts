import { parseDuration } from '../../duration.ts'
import { scriptsIn, textOfCode } from '../code-parts.ts'
import { hasStepCode } from '../code.ts'
import type { Moment, Take } from '../flow-action.ts'
import type { TaskSpec } from '../task.ts'
import { blocksIn, sumOfFlow } from './flow.ts'

/** What the users of a task without scenarios do with others: the queues that they use, and the moments that they await. */

export const DEFAULT_WAIT = '10s'
const IN_CODE = /\bpm\s*\.\s*queues\s*\.\s*(put|take)\(\s*(['"`])([A-Za-z_][\w-]{0,63})\2/g

export interface QueueUse {
  queue: string
  does: 'put' | 'take'
}

/** Code can use only the queues that it names in quotes, so that they are known before the run. */
export function queueUses(spec: Pick<TaskSpec, 'flow' | 'steps' | 'code'>): QueueUse[] {
  const ofFlow = blocksIn(spec.flow).flatMap((block): QueueUse | [] =>
    'put' in block ? { queue: block.put, does: 'put' } : 'take' in block ? { queue: block.take, does: 'take' } : [],
  )
  const calls = (hasStepCode(spec) ? scriptsIn(spec) : []).flatMap(({ code }) => [
    ...(textOfCode(code) ?? '').matchAll(IN_CODE),
  ])
  return [...ofFlow, ...calls.map(([, does, , queue]) => ({ queue, does }) as QueueUse)]
}

export function worksWithOthers(spec: TaskSpec): boolean {
  return queueUses(spec).length + momentsIn(spec.flow).length > 0
}

export function momentsIn(flow: TaskSpec['flow']): Moment[] {
  return blocksIn(flow).filter((block) => 'pauseUntil' in block)
}

export function waitMsOf({ wait = DEFAULT_WAIT }: Take): number {
  return parseDuration(wait)!
}

/** `everyMs` is Infinity for a single moment. */
export function timesOfMoment({ pauseUntil, every }: Moment): { atMs: number; everyMs: number } {
  return { atMs: parseDuration(pauseUntil)!, everyMs: every === undefined ? Infinity : parseDuration(every)! }
}

/** Whether the end of the load also ends all waiting. If a number of iterations ends it, the last ones may still wait. */
export function endsByTime({ load }: Pick<TaskSpec, 'load'>): boolean {
  return (load.duration ?? load.stages) !== undefined
}

/** The longest time that one iteration can wait for values and moments, ms. */
export function longestWaitsMs(flow: TaskSpec['flow'] = []): number {
  const latest = Math.max(0, ...momentsIn(flow).map((moment) => timesOfMoment(moment).atMs))
  const repeated = sumOfFlow(
    flow,
    'max',
    () => 0,
    undefined,
    (action) => ('take' in action ? waitMsOf(action) : 'every' in action ? timesOfMoment(action).everyMs : 0),
  )
  return latest + repeated
}

/** Moves each scenario behind those that fill its queues, so that a single iteration of it finds a value. */
export function giversFirst<T extends { spec: TaskSpec }>(workloads: readonly T[]): T[] {
  const [left, ordered] = [[...workloads], [] as T[]]
  const queuesOf = ({ spec }: T, does: QueueUse['does']): string[] =>
    queueUses(spec).flatMap((use) => (use.does === does ? use.queue : []))
  const waitsForOther = (one: T): boolean =>
    queuesOf(one, 'take').some((queue) => left.some((other) => other !== one && queuesOf(other, 'put').includes(queue)))
  while (left.length > 0) {
    const ready = left.findIndex((one) => !waitsForOther(one))
    ordered.push(...left.splice(Math.max(0, ready), 1))
  }
  return ordered
}
