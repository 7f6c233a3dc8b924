import { randomUUID } from 'node:crypto'
import type { ModuleFactory, UserContext } from '../user-context.ts'

/** `k6-utils`: random values and small helpers. Random values follow `randomSeed()`. */
export function createUtils(version: string): ModuleFactory {
  const notFound = version === '1.1.0' ? '' : null
  return (user) => ({
    uuidv4: (isSecure = false) => (isSecure ? randomUUID() : uuidOf(() => user.random())),
    /** Both limits are included. */
    randomIntBetween: (min: number, max: number) => Math.floor(user.random() * (max - min + 1) + min),
    randomItem: <T>(items: readonly T[]) => items[Math.floor(user.random() * items.length)],
    randomString(length: number, characters = 'abcdefghijklmnopqrstuvwxyz') {
      let text = ''
      for (let i = 0; i < length; i++) text += characters[Math.floor(user.random() * characters.length)]
      return text
    },
    findBetween: (text: string, left: string, right: string, all = false) =>
      findBetween(text, left, right, all) ?? notFound,
    normalDistributionStages,
    parseDuration,
    getCurrentStageIndex: () => currentStage(user),
    tagWithCurrentStageIndex() {
      user.use('k6/execution').vu.tags['stage'] = String(currentStage(user))
    },
    tagWithCurrentStageProfile() {
      user.use('k6/execution').vu.tags['stage_profile'] = stageProfile(user)
    },
    check: (value: unknown, checks: Record<string, unknown>, tags?: Record<string, string>) =>
      check(user, value, checks, tags),
  })
}

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

function uuidOf(random: () => number): string {
  const word = () => Math.floor(random() * 2 ** 32)
  const hex = (bits: number) =>
    HEX[bits >>> 24]! + HEX[(bits >>> 16) & 255]! + HEX[(bits >>> 8) & 255]! + HEX[bits & 255]!
  const middle = hex((word() & 0xffff0fff) | 0x4000)
  const end = hex((word() & 0x3fffffff) | 0x80000000)
  return `${hex(word())}-${middle.slice(0, 4)}-${middle.slice(4)}-${end.slice(0, 4)}-${end.slice(4)}${hex(word())}`
}

/** Returns the text between `left` and `right`, or with `all` a list of all such texts. Null if there is none. */
function findBetween(text: string, left: string, right: string, all: boolean): string | string[] | null {
  const found: string[] = []
  for (let at = text.indexOf(left); at >= 0; at = text.indexOf(left, at)) {
    const start = at + left.length
    const end = text.indexOf(right, start)
    if (end < 0) break
    if (!all) return text.slice(start, end)
    found.push(text.slice(start, end))
    at = end + right.length
    if (at >= text.length) break
  }
  return found.length > 0 ? found : null
}

/** Returns stages whose targets follow a bell curve. The ramp-up and ramp-down each take a sixth of the duration. */
function normalDistributionStages(
  maxUsers: number,
  seconds: number,
  count = 10,
): { duration: string; target: number }[] {
  const density = (x: number) => Math.exp(-(x ** 2) / 2)
  const heights = Array.from({ length: count + 1 }, (_, i) => density((4 * i) / count - 2))
  const peak = Math.max(...heights)
  const outer = `${Math.ceil(seconds / 6)}s`
  const inner = `${Math.ceil((4 * seconds) / (6 * count))}s`
  return [
    ...heights.map((height, i) => ({
      duration: i === 0 ? outer : inner,
      target: Math.round((height * maxUsers) / peak),
    })),
    { duration: outer, target: 0 },
  ]
}

/** Like `check` of k6, but the value and the checks can also be promises. */
function check(
  user: UserContext,
  value: unknown,
  checks: Record<string, unknown>,
  tags?: Record<string, string>,
): boolean | Promise<boolean> {
  if (value instanceof Promise) return value.then((resolved) => check(user, resolved, checks, tags))
  const functions = Object.entries(checks).map(([name, one]) => [name, typeof one === 'function' ? one : () => one])
  return user.use('k6').check(value, Object.fromEntries(functions) as Record<string, unknown>, tags)
}

const DURATION_UNITS: Record<string, number> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 }

/** Converts a duration such as `1m30s` to ms. A number without a unit is in ms. */
function parseDuration(text: string): number {
  const parts = [...String(text).matchAll(/([\d.]+)([^\d.]*)/g)]
  const units = parts.map(([, , unit]) => unit)
  const isValid =
    parts.length > 0 &&
    parts.map(([part]) => part).join('') === String(text) &&
    new Set(units).size === units.length &&
    units.every((unit, i) => Object.hasOwn(DURATION_UNITS, unit!) || (unit === '' && i === units.length - 1))
  if (!isValid) throw new Error(`"${text}" is not a valid duration. Use the units d, h, m, s and ms, e.g. "1m30s".`)
  return parts.reduce((sum, [, amount, unit]) => sum + inMs(Number.parseFloat(amount!), unit!), 0)
}

function inMs(amount: number, unit: string): number {
  return unit === 'ms' ? Math.trunc(amount) : amount * (DURATION_UNITS[unit] ?? 1)
}

interface Stage {
  duration: string
  target: number
}

/** Position of the stage that the user's scenario is in, from 0. */
function currentStage(user: UserContext): number {
  const { startTime } = user.use('k6/execution').scenario
  const stages = stagesOf(user)
  const elapsed = Date.now() - startTime
  let end = 0
  const position = stages.findIndex((stage) => elapsed < (end += parseDuration(stage.duration)))
  return position < 0 ? stages.length - 1 : position
}

function stageProfile(user: UserContext): 'ramp-up' | 'steady' | 'ramp-down' {
  const position = currentStage(user)
  const stages = stagesOf(user)
  const change = position === 0 ? 1 : stages[position]!.target - stages[position - 1]!.target
  return change > 0 ? 'ramp-up' : change < 0 ? 'ramp-down' : 'steady'
}

function stagesOf(user: UserContext): Stage[] {
  const { scenario, test } = user.use('k6/execution')
  const scenarios = test.options['scenarios'] as Record<string, { stages?: Stage[] }> | undefined
  const stages = scenarios?.[scenario.name]?.stages
  if (stages === undefined || stages.length === 0) {
    throw new Error(`The scenario "${scenario.name}" has no stages. Only ramping scenarios have them.`)
  }
  return stages
}
