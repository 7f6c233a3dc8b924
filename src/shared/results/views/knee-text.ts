import { count, rate, unitPer } from '../../format.ts'
import type { Words } from '../../locales/words.ts'
import type { LoadCurve } from '../diagnosis.ts'

type UserKey = 'curve.user' | 'curve.users'

/** For example `140 req/s` or `25 users`. */
export function curveLoadText(
  load: number,
  { unit, shownPer }: Pick<LoadCurve, 'unit' | 'shownPer'>,
  words: Words<UserKey>,
): string {
  if (unit !== 'users') return rate(load, unitPer(unit, shownPer))
  return `${count(load)} ${words(load === 1 ? 'curve.user' : 'curve.users')}`
}

export function loadLabel({ unit, shownPer }: LoadCurve, words: Words<UserKey | 'curve.load'>): string {
  return words('curve.load', { unit: unit === 'users' ? words('curve.users') : unitPer(unit, shownPer) })
}

export function throughputText(perSecond: number, { counts }: LoadCurve): string {
  return rate(perSecond, counts === 'requests' ? 'req/s' : '/s')
}

/** Names the step, if the curve is that of a step. */
export function kneeText(
  curve: LoadCurve,
  words: Words<UserKey | `curve.${'knee' | 'kneeOfStep' | 'noKnee'}`>,
): string {
  const { knee, step } = curve
  if (knee === null) return words('curve.noKnee')
  const load = curveLoadText(knee.load, curve, words)
  return step === undefined ? words('curve.knee', { load }) : words('curve.kneeOfStep', { step, load })
}
