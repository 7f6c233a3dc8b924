import { parseDuration } from '../../duration.ts'
import { hasWord, usedByCode } from '../code/code-mentions.ts'
import type { Moment, Take } from '../flow-action.ts'
import type { TaskSpec } from '../task.ts'
import { blocksIn, sumOfFlow } from './flow.ts'
import { earlierScenarios } from '../load/scenario-order.ts'
import type { Workload, NamedWorkload } from '../workload.ts'

/** What the users of a task without scenarios do with others: the queues that they use, and the moments that they await. */

export const DEFAULT_WAIT = '10s'
/** The words of code that uses `pm.shared`, also as JMeter's properties. They only decide what Try once executes first. */
const SHARED = {
  use: ['shared', 'props', 'getProperty', 'getPropDefault', 'setProperty', 'property', '__P', '__property'],
  set: ['shared.set', 'shared.update', 'props.put', 'props.putAt', 'props.putAll', 'setProperty', '__setProperty'],
}

export interface QueueUse {
  queue: string
  does: 'put' | 'take'
}

/** Code can use only the queues that it names in quotes, so that they are known before the run. */
export function queueUses(spec: Pick<TaskSpec, 'flow' | 'steps' | 'code'>): QueueUse[] {
  const ofFlow = blocksIn(spec.flow).flatMap((block): QueueUse | [] =>
    'put' in block ? { queue: block.put, does: 'put' } : 'take' in block ? { queue: block.take, does: 'take' } : [],
  )
  const calls = usedByCode(spec, 'queues').map((call) => call.split(' '))
  return [...ofFlow, ...calls.map(([does, queue]) => ({ queue, does }) as QueueUse)]
}

/** Whether users can wait for something other than a pause, or the end of the load ends their pauses. */
export function worksWithOthers(spec: TaskSpec): boolean {
  if (spec.load.cutOff === true) return true
  return queueUses(spec).length + momentsIn(spec.flow).length > 0 || spec.rateLimits !== undefined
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

/**
 * Moves each scenario behind those that it waits for, and those that fill its queues or set shared values, so that a
 * single iteration of it finds a value.
 */
export function giversFirst<T extends NamedWorkload>(workloads: readonly T[]): T[] {
  const [left, ordered] = [[...workloads], [] as T[]]
  while (left.length > 0) {
    const free = left.filter((one) => !left.some((other) => isAwaited(other, one)))
    const ready = free.find((one) => !left.some((other) => fills(other, one)))
    ordered.push(...left.splice(left.indexOf(ready ?? earliestGiver(free, left)), 1))
  }
  return ordered
}

/** For scenarios that depend on each other. */
function earliestGiver<T extends NamedWorkload>(free: readonly T[], all: readonly T[]): T {
  const startMs = ({ spec }: T): number => parseDuration(spec.load.startAfter ?? '0s') ?? 0
  const byStart = free.toSorted((a, b) => startMs(a) - startMs(b))
  return byStart.find((one) => all.some((other) => fills(one, other))) ?? byStart[0]!
}

/** The scenarios on which the named one depends, also through others, in the order of {@link giversFirst}. */
export function giversOf(scenarios: readonly NamedWorkload[], name: string): Workload[] {
  const needed = new Set(scenarios.filter((one) => one.name === name))
  const earlier = earlierScenarios(scenarios)
  for (const taker of needed)
    for (const other of scenarios)
      if (isAwaited(other, taker) || (fills(other, taker) && !earlier.get(other.name)!.has(name))) needed.add(other)
  return giversFirst([...needed].slice(1)).map(({ spec }) => spec)
}

function isAwaited({ name }: NamedWorkload, by: NamedWorkload): boolean {
  return by.spec.load.after?.includes(name) === true
}

function fills(giver: { spec: TaskSpec }, taker: { spec: TaskSpec }): boolean {
  if (giver !== taker && hasWord(giver.spec, ...SHARED.set) && hasWord(taker.spec, ...SHARED.use)) return true
  const taken = queueUses(taker.spec).flatMap(({ queue, does }) => (does === 'take' ? queue : []))
  if (giver === taker || taken.length === 0) return false
  return queueUses(giver.spec).some(({ queue, does }) => does === 'put' && taken.includes(queue))
}
