import type { ComparableRun } from '../../../shared/compare/compare.ts'
import { AppError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/start.ts'
import { isSameVariant, variantName, variantOf, type LoadVariant } from '../../../shared/task/load/load-variant.ts'

/** Throws AppError `bad-input` for a baseline of another environment, profile or factor. */
export function fittingBaseline(baseline: ComparableRun, environment: string, variant: LoadVariant): ComparableRun {
  return ofVariant(ofEnvironment(baseline, environment), variant)
}

function ofEnvironment(baseline: ComparableRun, environment: string): ComparableRun {
  const its = baseline.summary.run.environment ?? ''
  if (its === environment) return baseline
  throw new AppError(
    'bad-input',
    `--baseline: that run was ${placeText(its)}, but this one is ${placeText(environment)}.`,
    { hint: 'Keep one baseline per environment. To compare two environments, use: stampede compare' },
  )
}

function ofVariant(baseline: ComparableRun, variant: LoadVariant): ComparableRun {
  const its = baseline.spec === null ? baseline.summary.run : variantOf(baseline.spec)
  if (isSameVariant(its, variant)) return baseline
  throw new AppError('bad-input', msg('variant.otherBaseline', { its: variantName(its), own: variantName(variant) }), {
    hint: msg('variant.ownBaseline'),
  })
}

export function placeText(environment: string): string {
  return environment === '' ? 'without an environment' : `in the environment "${environment}"`
}
