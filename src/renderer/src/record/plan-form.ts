import type { PlanForm, RecordingResult } from '../../../shared/contract/recording.ts'
import { parseDuration } from '../../../shared/duration.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import { thresholdOf } from '../../../shared/task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION } from '../../../shared/task/thresholds/threshold.ts'
import type { TestPlan } from '../../../shared/task/upkeep/test-plan.ts'
import { freeName } from '../editor/fields/free-name.ts'
import { hasScenarios, scenarioNames } from '../../../shared/task/parts.ts'

/** The units of numbers that are typed without one. */
export const PLAN_UNITS = { ramp: 's', duration: 'm', limit: 's' } as const

export const isBareNumber = (text: string): boolean => /^\d*(?:[.,]\d*)?$/.test(text.trim())

/** @param task the task that gets a further scenario, which then runs as long as the first. */
export function proposedPlan(result: RecordingResult, name: string, task: TaskSpec | null): PlanForm {
  const own = result.proposedTimes ?? { ramp: '', duration: '2m' }
  const { ramp = '', duration } = task?.load.duration === undefined ? own : task.load
  const names = task !== null && hasScenarios(task) ? scenarioNames(task) : ['scenario 1']
  const durationMs = parseDuration(duration!)!
  return {
    name,
    scenarioName: freeName(`scenario ${String(names.length + 1)}`, names),
    firstName: 'scenario 1',
    users: '10',
    ramp: String((parseDuration(ramp) ?? 0) / 1000),
    duration: durationMs % 60_000 === 0 ? String(durationMs / 60_000) : duration!,
    limit: '1',
    loginOnce: true,
  }
}

/** The threshold of a task that covers the transactions of a further scenario too. */
export function sharedThreshold(task: TaskSpec | null): string | undefined {
  return task?.thresholds.find((expression) => thresholdOf({ expression })?.step === EACH_TRANSACTION)
}

export function planOfForm(form: PlanForm, { outline = [] }: RecordingResult, task: TaskSpec | null): TestPlan {
  const time = (field: keyof typeof PLAN_UNITS): string => {
    const text = form[field].replace(/\s+/g, '').replace(',', '.').replace(/min$/, 'm')
    return text !== '' && isBareNumber(text) ? text + PLAN_UNITS[field] : text
  }
  const limit = time('limit')
  const scope = outline.some(({ transaction, isDropped }) => transaction !== '' && !isDropped)
    ? `${EACH_TRANSACTION}: `
    : ''
  const threshold = sharedThreshold(task) ?? (limit === '' ? undefined : `${scope}p95<${limit}`)
  return {
    ...(form.name.trim() !== '' && { name: form.name.trim() }),
    users: Number(form.users) || 0,
    ramp: parseDuration(time('ramp')) === 0 ? '' : time('ramp'),
    duration: time('duration'),
    thresholds: threshold === undefined ? [] : [threshold],
    loginOnce: form.loginOnce,
  }
}

/** The field for a path in the planned task. */
export function planFieldAt(path: string): keyof PlanForm | undefined {
  if (path.startsWith('thresholds')) return 'limit'
  if (path === 'load.ramp') return 'ramp'
  if (/^load\.(?:users|connections)/.test(path)) return 'users'
  return path.startsWith('load') ? 'duration' : path === 'name' ? 'name' : undefined
}
