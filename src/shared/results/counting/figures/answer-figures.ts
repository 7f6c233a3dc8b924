import { roundedRate } from '../../../format.ts'
import type { RunTotals } from '../../run.ts'
import type { StreamResult } from '../../summary.ts'
import { answersOfPoint, SILENCE, withAnswers } from '../totals/answer-points.ts'
import type { MergedSecond } from '../totals/open-second.ts'
import type { StreamTotal } from '../totals/stream-total.ts'

export function answersOfRun(stream: StreamResult | null | undefined): Pick<RunTotals, 'answers'> {
  if (stream?.firstText === undefined) return {}
  const { firstText, tokenGap, textGap, tokensPerSecond, tokenRate = null, promptTokenRate = null } = stream
  return {
    answers: {
      firstTextP50: firstText.p50,
      firstTextP95: firstText.p95,
      tokenGapP50: tokenGap?.p50 ?? null,
      tokenGapP95: tokenGap?.p95 ?? null,
      speedP50: tokensPerSecond?.p50 ?? null,
      tokenRate,
      promptTokenRate,
      ...(textGap && { textGapP50: textGap.p50 }),
    },
  }
}

/** The answers of the last seconds. @param ofRun keeps the figures in place while the model is silent. */
export function answersOfSeconds(
  seconds: readonly MergedSecond[],
  ofRun: StreamTotal | null,
): Pick<RunTotals, 'answers'> {
  const total = seconds.map(({ stream }) => stream).reduce(withAnswers, undefined)
  if (total === undefined && ofRun?.arrivedTokens == null) return {}
  const { tokens, promptTokens, ...times } = answersOfPoint(total).answers ?? SILENCE
  const rateOf = (count: number | null, name: 'tokens' | 'promptTokens'): number | null =>
    count === null || (total?.[name] ?? ofRun?.[name]) == null ? null : roundedRate(count / seconds.length)
  return {
    answers: { ...times, tokenRate: rateOf(tokens, 'tokens'), promptTokenRate: rateOf(promptTokens, 'promptTokens') },
  }
}
