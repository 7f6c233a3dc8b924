import { MAX_LOOP_LIMIT } from '../../../../shared/task/steps/flow.ts'
import { integerOrNull } from './thread-objects.ts'
import type { Thread } from './thread.ts'
import type { ThreadVariables } from './vars.ts'

/** What the flow of an imported plan needs for JMeter's thread groups, controllers and timers. */

export const CONTROLLERS = {
  beginThread: ({ vars }: Thread, known: ThreadVariables = {}): void => vars.begin(known),

  /** A user defined variable with functions. The setup evaluates it for all users. */
  defineOnce({ user: { pm }, vars }: Thread, name: string, evaluate: () => string): void {
    const shared = `\${${name}}`
    if (!pm.shared.has(shared)) pm.shared.set(shared, evaluate())
    vars.put(name, pm.shared.get(shared) as string)
  },

  /** Sets the value that the next part of the flow reads. After an exception, it is 0 rather than that of the last time. */
  decide({ user: { pm } }: Thread, name: string, evaluate: () => unknown): void {
    pm.variables.set(name, '0')
    pm.variables.set(name, String(evaluate()))
  },

  /** A round of a ForEach controller. Returns false if there is no further variable. */
  nextOf({ user: { pm }, vars }: Thread, position: string, prefix: string, as: string, end: number = 0): boolean {
    const next = Number(pm.variables.get(position)) + 1
    const value = end > 0 && next > end ? null : vars.getObject(prefix + next)
    pm.variables.set(position, next)
    if (value !== null) vars.putObject(as, value)
    return value !== null
  },

  /** A counter whose limits can change. JMeter compares that of a user with its end after counting, a shared one before. */
  nextCount(
    { memory, user, vars }: Thread,
    key: string,
    from: string,
    by: string,
    to: string,
    { perUser = false, restarts = false } = {},
  ): string {
    const [name, start, step, end] = [
      `counter:${key}`,
      integerOrNull(from) ?? 0n,
      integerOrNull(by) ?? 0n,
      integerOrNull(to),
    ]
    const within = (count: bigint): bigint => (end !== null && count > end ? start : count)
    if (!perUser) {
      const next = user.pm.shared.update(name, (kept) =>
        String(within(BigInt((kept as string | undefined) ?? start)) + step),
      )
      return String(BigInt(next as string) - step)
    }
    if (restarts && memory.get(`${name} in`) !== vars.getIteration()) memory.delete(name)
    const count = BigInt(memory.get(name) ?? start)
    memory.set(name, String(within(count + step))).set(`${name} in`, vars.getIteration())
    return String(count)
  },

  stopThread: (thread: Thread): void => thread.stop(),
  stopTest: (thread: Thread, element: string): void => thread.stop(element),
  wholeNumber: (_: Thread, text: string): number => wholeNumber(text),

  /** An endless loop goes on until the flow reports its limit. */
  rounds: (_: Thread, text: string): number => (wholeNumber(text) < 0 ? MAX_LOOP_LIMIT + 1 : wholeNumber(text)),

  uniformDelay: (_: Thread, delay: number, range: string): number => randomDelay(delay, range, Math.random()),

  gaussianDelay: (_: Thread, delay: number, deviation: string): number => randomDelay(delay, deviation, gaussian()),

  /** The normal distribution with the same mean and spread. */
  poissonDelay: (_: Thread, delay: number, mean: string): number =>
    randomDelay(delay + (Number(mean) || 0), String(Math.sqrt(Number(mean))), gaussian()),
}

/** JMeter reads a setting that is no whole number as 0. */
function wholeNumber(text: string): number {
  return /^\s*[-+]?\d+\s*$/.test(text) ? Number(text) : 0
}

function randomDelay(delay: number, range: string, factor: number): number {
  return Math.floor(Math.abs(delay + factor * (Number(range) || 0)))
}

function gaussian(): number {
  return Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random())
}
