import { count, latency, percent } from '../../format.ts'
import { msg } from '../../messages/en/flow.ts'
import { texts } from '../../messages/message.ts'
import type { Remark, Warning } from '../ending.ts'
import { missedLoad, NO_ABSENCES } from '../counting/totals/absent-users.ts'
import type { RunFigures } from '../counting/figures/run-figures.ts'
import { warning } from './decide-ending.ts'
import { SIGNIFICANT_SHARE } from './verdict.ts'

/** The limits are parts of the planned time of all users. Machines differ in speed, so one always runs out a bit early. */
const RULES = [
  { cause: 'late-start', key: 'users.startedLate', remarkAbove: 0, warnAbove: SIGNIFICANT_SHARE },
  { cause: 'used-up', key: 'users.ranOutEarly', remarkAbove: SIGNIFICANT_SHARE / 2, warnAbove: 2 * SIGNIFICANT_SHARE },
] as const

/** Says that the load was lower than planned, because virtual users started late or ran out of iterations early. */
export function absenceNotes({ absences = NO_ABSENCES, load, atMs }: RunFigures): {
  warnings: Warning[]
  remarks: Remark[]
} {
  const warnings: Warning[] = []
  const remarks: Remark[] = []
  for (const { cause, key, remarkAbove, warnAbove } of RULES) {
    const missed = missedLoad(cause, absences, load, atMs)
    if (missed === null || missed.fraction <= remarkAbove) continue
    const text = msg(key, { n: count(missed.users), time: latency(missed.longestMs), part: percent(missed.fraction) })
    if (missed.fraction > warnAbove) warnings.push(warning('users-idle', text))
    else remarks.push(texts({ text }))
  }
  return { warnings, remarks }
}

export function isAbsenceNote({ messages }: Remark): boolean {
  return RULES.some(({ key }) => key === messages?.['text']?.key)
}
