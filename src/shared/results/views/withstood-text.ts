import type { RunTextKey } from '../../locales/run.ts'
import type { targetText } from '../../locales/target.ts'
import type { Words } from '../../locales/words.ts'
import type { Diagnosis } from '../diagnosis.ts'
import { curveLoadText } from './knee-text.ts'
import { judgedLabel } from './labels.ts'

/** For example `The goals held up to 35 users. From 36 users, p95 < 1 s was missed.` Empty if that is not known. */
export function withstoodText(
  diagnosis: Diagnosis | undefined,
  words: Words<RunTextKey | keyof typeof targetText>,
): string {
  const { curve, held } = diagnosis ?? {}
  if (curve === undefined || held === undefined) return ''
  const { load, missed, notJudged, rough } = held
  const amount = (value: number): string => curveLoadText(value, curve, words)
  return [
    load !== null && words(missed === null ? 'held.atLeast' : 'held.upTo', { load: amount(load) }),
    missed !== null &&
      words(load === null ? 'held.never' : 'held.missed', {
        load: amount(missed.load),
        goal: judgedLabel(missed, words),
      }),
    rough === true && words('held.rough'),
    notJudged.length > 0 &&
      words('held.notJudged', { goals: notJudged.map((one) => judgedLabel(one, words)).join(', ') }),
  ]
    .filter(Boolean)
    .join(' ')
    .replaceAll('。 ', '。')
}
