import { msg } from '../../messages/en/task.ts'
import { AppError } from '../../errors.ts'
import { sum } from '../../sum.ts'
import { isClosed, peakRate, peakUsers, profileDuration, rateAt, totalIterations, type LoadPlan } from '../load/load.ts'
import { startOf } from '../load/waiting-load.ts'
import { taskLoad } from '../workload/task-load.ts'
import type { LoadChange, Task, TaskEvent, TaskSpec } from '../task.ts'
import { workloadsIn } from './scenarios.ts'
import { hasScenarios, scenarioNamed, scenarioNames } from '../parts.ts'

type RateChange = Extract<TaskEvent, { type: 'change-rate' }>

/** What a user wants to change, and when. */
export interface WantedRate {
  /** Iterations per second. */
  rate: number
  /** The scenario to change. Without it, `rate` is the total for all scenarios, which keep their proportions. */
  scenario?: string | undefined
  /** Time since the start of the run, ms. If it is null (unknown), the scenarios' peak rates set the proportions. */
  elapsedMs: number | null
}

/**
 * The event that changes the rate of a task or of one of its scenarios. Throws AppError `bad-input` if there is no such
 * scenario, and `conflict` if it has virtual users.
 */
export function rateChangeOf(task: Pick<Task, 'spec' | 'wantedRates' | 'wantedLoads'>, wanted: WantedRate): RateChange {
  const { rate, scenario, elapsedMs } = wanted
  const { spec } = task
  if (scenario === undefined && !hasScenarios(spec)) return { type: 'change-rate', rate }
  if (scenario === undefined) {
    const rates = dividedRate(task, rate, elapsedMs)
    const loads = elapsedMs === null ? {} : waitingChanges(spec, 'open', rates, elapsedMs)
    return { type: 'change-rate', rate, rates, ...(Object.keys(loads).length > 0 && { loads }) }
  }
  const load = scenarioNamed(spec, scenario)?.load
  if (load === undefined) throw unknownScenario(spec, scenario)
  if (isClosed(load))
    throw new AppError('conflict', msg('scenarioRate.noRate', { scenario }), { hint: msg('scenarioRate.giveRate') })
  const rates = { ...ratesNow(task, elapsedMs), [scenario]: rate }
  const total = sum(Object.values(rates))
  return { type: 'change-rate', rate: total, rates: { [scenario]: rate } }
}

/**
 * Lets the scenarios that have not begun follow a new total of the others. They keep their stages. The factor refers to
 * the planned peaks, or a change at the foot of a ramp would multiply them many times.
 * @param amounts the new rates, or numbers of users, of the others.
 */
export function waitingChanges(
  task: TaskSpec,
  model: LoadPlan['model'],
  amounts: Record<string, number>,
  atMs: number,
): Record<string, LoadChange> {
  const all = workloadsIn(task).map((one) => ({ ...one, load: taskLoad(one.spec).load }))
  const [changed, others] = [true, false].map((is) => all.filter(({ name }) => Object.hasOwn(amounts, name) === is))
  const peaks = changed!.map(({ load }) => (load.model === 'open' ? peakRate(load.profile) : peakUsers(load)))
  const scale = sum(Object.values(amounts)) / sum(peaks)
  const isCounted = ({ load }: TaskSpec): boolean => isClosed(load) && totalIterations(load) !== undefined
  const waiting = others!.filter(({ spec, load }) => load.model === model && atMs < startOf(load) && !isCounted(spec))
  return Number.isFinite(scale) ? Object.fromEntries(waiting.map(({ name }) => [name, { scale }])) : {}
}

/** The error for a name that none of the scenarios has. */
export function unknownScenario(task: TaskSpec, scenario: string): AppError {
  const known = scenarioNames(task).join(', ')
  return new AppError('bad-input', msg('scenarioRate.unknown', { name: task.name, scenario }), {
    hint: known === '' ? msg('scenarioRate.leaveOut') : msg('hint.known', { known }),
  })
}

/**
 * Divides a total rate among the scenarios, in proportion to their current rates. Scenarios whose rate is 0 are left
 * out, unless all are at 0. Throws AppError `conflict` if all scenarios use virtual users instead of a rate.
 */
export function dividedRate(
  task: Pick<Task, 'spec' | 'wantedRates' | 'wantedLoads'>,
  total: number,
  elapsedMs: number | null = null,
): Record<string, number> {
  const options = [
    ratesNow(task, elapsedMs),
    ratesNow({ spec: task.spec }, elapsedMs), // all rates were set to 0
    ratesNow({ spec: task.spec }, null),
  ]
  for (const rates of options) {
    const all = sum(Object.values(rates))
    const active = Object.entries(rates).filter(([, rate]) => rate > 0)
    if (all > 0) return Object.fromEntries(active.map(([name, rate]) => [name, (total * rate) / all]))
  }
  throw new AppError('conflict', msg('scenarioRate.noRates', { name: task.spec.name }), {
    hint: msg('scenarioRate.giveRate'),
  })
}

/** Present target rate of each scenario that has one. */
function ratesNow(
  { spec, wantedRates = {}, wantedLoads = {} }: Pick<Task, 'spec' | 'wantedRates' | 'wantedLoads'>,
  elapsedMs: number | null,
): Record<string, number> {
  return Object.fromEntries(
    (hasScenarios(spec) ? workloadsIn(spec) : []).flatMap(({ name, spec: own }) => {
      const { load } = taskLoad(own)
      if (load.model === 'closed') return []
      const isIdle =
        elapsedMs !== null && (elapsedMs < (load.profile.waitMs ?? 0) || elapsedMs >= profileDuration(load.profile))
      const planned = elapsedMs === null ? peakRate(load.profile) : rateAt(load.profile, elapsedMs)
      const scale = wantedLoads[name]?.change.scale ?? 1
      return [[name, isIdle ? 0 : (wantedRates[name]?.rate ?? planned * scale)]]
    }),
  )
}
