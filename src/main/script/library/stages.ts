import type { UserContext } from '../user-context.ts'

const UNITS: Record<string, number> = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 }

/** Converts a duration such as `1m30s` to ms. A number without a unit is in ms. */
export function parseDuration(text: string): number {
  const parts = [...String(text).matchAll(/([\d.]+)([^\d.]*)/g)]
  const units = parts.map(([, , unit]) => unit)
  const isValid =
    parts.length > 0 &&
    parts.map(([part]) => part).join('') === String(text) &&
    new Set(units).size === units.length &&
    units.every((unit, i) => Object.hasOwn(UNITS, unit!) || (unit === '' && i === units.length - 1))
  if (!isValid) throw new Error(`"${text}" is not a valid duration. Use the units d, h, m, s and ms, e.g. "1m30s".`)
  return parts.reduce((sum, [, amount, unit]) => sum + inMs(Number.parseFloat(amount!), unit!), 0)
}

function inMs(amount: number, unit: string): number {
  return unit === 'ms' ? Math.trunc(amount) : amount * (UNITS[unit] ?? 1)
}

interface Stage {
  duration: string
  target: number
}

/** Position of the stage that the user's scenario is in, from 0. */
export function currentStage(user: UserContext): number {
  const { startTime } = user.use('k6/execution').scenario
  const stages = stagesOf(user)
  const elapsed = Date.now() - startTime
  let end = 0
  const position = stages.findIndex((stage) => elapsed < (end += parseDuration(stage.duration)))
  return position < 0 ? stages.length - 1 : position
}

export function stageProfile(user: UserContext): 'ramp-up' | 'steady' | 'ramp-down' {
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
