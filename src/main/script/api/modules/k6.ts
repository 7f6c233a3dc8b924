import type { ScriptTags } from '../../host.ts'
import { replyOf } from '../../lazy-fields.ts'
import { blocking, expectNoWait } from '../../waiting/current-wait.ts'
import { createModule } from '../user/create-module.ts'
import { joinedTags } from '../user/tags.ts'
import type { User } from '../user/virtual-user.ts'

/** Separates the names of nested groups, so a group name must not contain it. */
const SEPARATOR = '::'

/** The module `k6`. */
export const createK6 = createModule<User>({
  check,
  group,
  sleep: (user, seconds: number) =>
    blocking(
      user,
      user.block(() => user.host.pause(Math.max(0, seconds * 1000) || 0)),
    ),
  fail: (_, reason: unknown) => {
    throw new Error(String(reason))
  },
  randomSeed: (user, seed: number) => {
    user.seededRandom = createRandom(Number(seed))
  },
})

/**
 * Calls each check's function with the value. Returns a promise if one of them does, e.g. because it sends a request.
 */
function check(
  user: User,
  value: unknown,
  checks: Record<string, unknown>,
  given?: unknown,
): boolean | Promise<boolean> {
  expectNoWait()
  if (!user.isStarted) throw new Error('check() can only be used within functions.')
  if (checks === undefined || checks === null) throw new Error('check() needs an object with checks.')
  const tags = joinedTags(user.tags, given)
  let passed = true
  const names = Object.keys(checks)
  for (let i = 0; i < names.length; i++) {
    let result: unknown
    try {
      result = evaluate(names[i]!, checks[names[i]!], value)
    } catch (error) {
      // A check that throws has failed, and ends the iteration.
      user.host.check(names[i]!, false, tags, replyOf(value))
      throw error
    }
    if (result instanceof Promise) return checkRest(user, value, checks, tags, names.slice(i), result, passed)
    user.host.check(names[i]!, Boolean(result), tags, result ? undefined : replyOf(value))
    if (!result) passed = false
  }
  return passed
}

async function checkRest(
  user: User,
  value: unknown,
  checks: Record<string, unknown>,
  tags: ScriptTags | null,
  names: string[],
  first: Promise<unknown>,
  passedBefore: boolean,
): Promise<boolean> {
  let passed = passedBefore
  for (const [i, name] of names.entries()) {
    let result: unknown = false
    try {
      result = await (i === 0 ? first : evaluate(name, checks[name], value))
    } finally {
      user.host.check(name, Boolean(result), tags, replyOf(value))
    }
    if (!result) passed = false
  }
  return passed
}

function evaluate(name: string, check: unknown, value: unknown): unknown {
  if (name.includes(SEPARATOR)) throw new Error(`The name of the check "${name}" cannot contain ${SEPARATOR}.`)
  return typeof check === 'function' ? (check as (value: unknown) => unknown)(value) : check
}

function group(user: User, name: string, callback: unknown): unknown {
  if (!user.isStarted) throw new Error('group() can only be used within functions.')
  if (typeof callback !== 'function') throw new Error(`group("${name}") needs a function as its second argument.`)
  if (String(name).includes(SEPARATOR)) throw new Error(`The name "${name}" of a group cannot contain ${SEPARATOR}.`)
  const outer = user.group
  user.group = outer + SEPARATOR + String(name)
  user.host.enter(String(name))
  let result: unknown
  try {
    result = (callback as () => unknown)()
  } catch (error) {
    leaveGroup(user, outer)
    throw error
  }
  if (result instanceof Promise) return result.finally(() => leaveGroup(user, outer))
  leaveGroup(user, outer)
  return result
}

function leaveGroup(user: User, outer: string): void {
  user.group = outer
  user.host.leave()
}

/** Random numbers from 0 to below 1 that only depend on the seed (mulberry32). */
function createRandom(seed: number): () => number {
  let state = seed | 0
  return () => {
    state = (state + 0x6d2b79f5) | 0
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state)
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296
  }
}
