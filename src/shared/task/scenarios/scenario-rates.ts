import { msg } from '../../messages/en/task.ts'
import { AppError } from '../../errors.ts'
import { isClosed, peakRate, profileDuration, rateAt } from '../load/load.ts'
import { taskLoad } from '../workload/task-load.ts'
import type { Task, TaskEvent, TaskSpec } from '../task.ts'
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
  if (scenario === undefined)
    return { type: 'change-rate', rate, ...(hasScenarios(spec) ? { rates: dividedRate(task, rate, elapsedMs) } : {}) }
  const load = scenarioNamed(spec, scenario)?.load
  if (load === undefined) throw unknownScenario(spec, scenario)
  if (isClosed(load))
    throw new AppError('conflict', msg('scenarioRate.noRate', { scenario }), { hint: msg('scenarioRate.giveRate') })
  const rates = { ...ratesNow(task, elapsedMs), [scenario]: rate }
  const total = Object.values(rates).reduce((sum, each) => sum + each, 0)
  return { type: 'change-rate', rate: total, rates: { [scenario]: rate } }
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
    const sum = Object.values(rates).reduce((all, rate) => all + rate, 0)
    const active = Object.entries(rates).filter(([, rate]) => rate > 0)
    if (sum > 0) return Object.fromEntries(active.map(([name, rate]) => [name, (total * rate) / sum]))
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
