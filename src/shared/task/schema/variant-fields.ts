import { AppError, problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/start.ts'
import { exact, parseDecimal } from '../../quantity.ts'
import { defined } from '../../records.ts'
import { didYouMean, show } from '../../suggest.ts'
import { PROFILES, type LoadVariant } from '../load/load-variant.ts'
import { readDuration, type Refuse } from './parts/task-fields.ts'

export const MIN_SCALE = 0.001
export const MAX_SCALE = 10_000

/** Reads a factor: `2`, `2x` or `85%`. */
export function readScale(value: unknown, refuse: Refuse): number | undefined {
  const [, digits = '', unit] = /^[x×]?\s*([\d.]+)\s*([x×%])?$/.exec(String(value).trim()) ?? []
  const factor = exact((parseDecimal(digits) ?? 0) / (unit === '%' ? 100 : 1))
  return factor >= MIN_SCALE && factor <= MAX_SCALE
    ? factor
    : refuse(msg('variant.badScale', { value: show(value) }), msg('variant.scaleExample'))
}

export type WrittenVariant = Partial<Record<keyof LoadVariant, unknown>>

/** Reads what a command, a program or a screen has chosen. Throws AppError `bad-input`. */
export function readVariant({ profile, scale, duration }: WrittenVariant): LoadVariant {
  const problems: Problem[] = []
  const refusal =
    (path: string): Refuse =>
    (message, hint) =>
      void problems.push(problem(path, message, hint))
  const variant = defined<LoadVariant>({
    profile: PROFILES.find((name) => name === profile),
    scale: scale === undefined ? undefined : readScale(scale, refusal('scale')),
    duration: duration === undefined ? undefined : readDuration(1)(duration, refusal('duration')),
  })
  if (profile !== variant.profile)
    refusal('profile')(msg('variant.unknown', { value: show(profile) }), didYouMean(String(profile), PROFILES))
  if (duration !== undefined && profile === undefined)
    refusal('duration')(msg('variant.needsProfile'), msg('hint.remove'))
  if (problems.length > 0) throw new AppError('bad-input', msg('variant.invalid'), { problems })
  return variant
}
