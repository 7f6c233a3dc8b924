import { comparedParts } from '../../../src/shared/compare/cannot-tell.ts'
import type { Comparison } from '../../../src/shared/compare/compare.ts'

/** The figures that are worse in the second run, such as `buy s5 p95`. */
export function worseFigures(comparison: Comparison): string[] {
  return comparedParts(comparison).flatMap(({ scenario, step, metrics }) =>
    metrics
      .filter(({ figures }) => figures[1]?.verdict === 'worse')
      .map(({ metric }) => [scenario, step, metric].filter(Boolean).join(' ')),
  )
}
