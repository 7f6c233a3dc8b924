import { count, rate, significant, type ShownUnit } from '../format.ts'
import type { OverviewWords } from '../locales/overview.ts'
import type { Words } from '../locales/words.ts'
import type { Summary } from '../results/summary.ts'
import type { Level } from '../results/views/reached-level.ts'

/** The load that a run has reached. A run with scenarios can have both kinds. */
export interface ReachedLoad {
  users: Level | null
  /** The target rate, per second. */
  rate: Level | null
}

/** Without the task, as for a result file, the load is read from the results. */
export function loadInResults(summary: Summary): ReachedLoad {
  const { run, events, points, diagnosis } = summary
  const targets = (summary.scenarios ?? [summary]).flatMap((part) => part.rate.target ?? [])
  const mean = summary.rate.target ?? targets.reduce((sum, target) => sum + target, 0)
  const peak = points.reduce((most, { target }) => Math.max(most, target), 0)
  const varies = peak > 1.1 * mean
  const isChanged = diagnosis?.curve?.unit === 'users' || events.some(({ kind }) => kind === 'users-changed')
  return {
    users: run.users ? { amount: run.users, varies: isChanged } : null,
    rate: mean === 0 ? null : { amount: varies ? significant(peak) : mean, varies },
  }
}

export function usersText(users: number, words: Words<'result.user' | 'result.users'>): string {
  return words(users === 1 ? 'result.user' : 'result.users', { count: count(users) })
}

/** For example `70 users`, `up to 200 req/s` or `20 users and 5 iter/s`. Empty if the load is not known. */
export function reachedText({ users, rate: target }: ReachedLoad, unit: ShownUnit, words: OverviewWords): string {
  const upTo = ({ varies }: Level, load: string): string => (varies ? words('result.upTo', { load }) : load)
  const one = users && upTo(users, usersText(users.amount, words))
  const other = target && upTo(target, rate(target.amount, unit))
  return one !== null && other !== null ? words('result.both', { one, other }) : (one ?? other ?? '')
}
