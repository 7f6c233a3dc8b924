import { rate, rateNumber, rateShort, unitPer } from '../format.ts'
import type { Words } from '../locales/words.ts'
import type { Run, RunView } from '../results/run.ts'
import { unitOfView } from '../results/views/rate-units.ts'
import { reachedUsers } from '../results/views/reached-level.ts'
import { isClosed } from '../task/load/load.ts'
import { namedScenarios } from '../task/parts.ts'
import { rateUnit } from '../task/steps/steps.ts'
import { usersText } from './load.ts'

/** The load of a run in a few characters: its users if it has any, otherwise its rate and what that counts. */

type UserWords = Words<'result.user' | 'result.users'>

/** For titles and menus: `20 users`, `12.0k req/s`. */
export function liveLoadText(view: RunView, words: UserWords): string {
  const users = reachedUsers(view.run.spec, view, true)
  if (users !== null) return usersText(users.amount, words)
  return `${rateShort(view.recent.achievedRate, view.totals.shownPer)} ${unitOfView(view)}`
}

/**
 * For the history: `20 users`, or achieved and target rate as in `498 / 500 req/s`. Scenarios of both kinds have their
 * users and the achieved rate. Empty until the run has ended.
 */
export function listedLoadText({ spec, headline }: Run, words: UserWords): string {
  if (headline === null) return ''
  const { achievedRate, targetRate, shownPer, users } = headline
  const unit = unitPer(rateUnit(spec), shownPer)
  const hasRate = namedScenarios(spec).some(([, { load }]) => !isClosed(load))
  if (users !== undefined) return [usersText(users, words), ...(hasRate ? [rate(achievedRate, unit)] : [])].join(' · ')
  if (targetRate === null) return rate(achievedRate, unit)
  return `${rateNumber(achievedRate, shownPer)} / ${rateNumber(targetRate, shownPer)} ${unit}`
}
