import type { Comparison } from '../../../shared/compare/compare.ts'

/** `cannot-tell`: nothing is worse, but no response time could be judged. */
export type GateResult = 'worse' | 'not-worse' | 'cannot-tell' | 'not-comparable'

/** What a comparison with a baseline means for `--fail-on worse`. */
export function gateResultOf({ verdict, cannotTell }: Comparison): GateResult {
  if (verdict === 'worse' || verdict === 'not-comparable') return verdict
  return cannotTell === 'all' ? 'cannot-tell' : 'not-worse'
}
