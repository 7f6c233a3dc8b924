import { count, rate } from '../../format.ts'
import type { Words } from '../../locales/words.ts'
import type { LoadCurve } from '../diagnosis.ts'

/** For example `140 req/s` or `25 users`. */
export function loadText(load: number, unit: LoadCurve['unit'], words: Words<'curve.users'>): string {
  return unit === 'users' ? `${count(load)} ${words('curve.users')}` : rate(load, unit)
}

export function kneeText(
  { knee, unit }: LoadCurve,
  words: Words<'curve.users' | 'curve.knee' | 'curve.noKnee'>,
): string {
  return knee === null ? words('curve.noKnee') : words('curve.knee', { load: loadText(knee.load, unit, words) })
}
