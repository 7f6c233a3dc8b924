import type { StreamTally } from '../../sample.ts'
import type { AnswerPoint, Point, StreamResult, Summary } from '../../summary.ts'
import { readStream, StreamTotal } from './stream-total.ts'
import { shownMs } from './time-figures.ts'

const NO_TIMES = new Uint8Array(0)

/** A second in which the model has sent nothing. */
export const SILENCE: AnswerPoint = {
  tokens: 0,
  promptTokens: 0,
  firstTextP50: null,
  firstTextP95: null,
  tokenGapP50: null,
  tokenGapP95: null,
  speedP50: null,
}

/** Adds what a point needs of the tally of a language model. Other streams leave the total as it is. */
export function withAnswers(total: StreamTotal | undefined, tally: StreamTally | undefined): StreamTotal | undefined {
  if (tally === undefined || (tally.arrivedTokens ?? tally.silence) === undefined) return total
  const sum = total ?? new StreamTotal()
  // These have a value for each event, so they are by far the largest.
  sum.add(readStream({ ...tally, gap: NO_TIMES, textGap: NO_TIMES }))
  return sum
}

/** The answers of one second; nothing if no language model has sent any. */
export function answersOfPoint(total: StreamTotal | undefined): Pick<Point, 'answers'> {
  if (total?.arrivedTokens == null) return {}
  const { arrivedTokens, promptTokens, tokenGap, tokensPerSecond } = total
  const firstText = total.valuesOf('firstText')
  return {
    answers: {
      tokens: arrivedTokens,
      promptTokens: promptTokens ?? 0,
      firstTextP50: shownMs(firstText, 50),
      firstTextP95: shownMs(firstText, 95),
      tokenGapP50: shownMs(tokenGap, 50),
      tokenGapP95: shownMs(tokenGap, 95),
      speedP50: shownMs(tokensPerSecond, 50),
    },
  }
}

/** A second of a result, without the counts of tokens that the totals of its run, step or scenario lack. */
export function withReportedTokens(point: Point, result: Pick<Summary, 'stream' | 'steps' | 'scenarios'>): Point {
  if (point.answers === undefined) return point
  const parts = result.scenarios ?? result.steps
  const steps = point.steps?.map((step, i) =>
    step.answers === undefined ? step : { ...step, answers: reportedTokens(step.answers, parts[i]?.stream) },
  )
  return { ...point, answers: reportedTokens(point.answers, result.stream), ...(steps && { steps }) }
}

export function reportedTokens(answers: AnswerPoint, whole: StreamResult | undefined): AnswerPoint {
  return {
    ...answers,
    ...(whole?.tokens === undefined && { tokens: null }),
    ...(whole?.promptTokens === undefined && { promptTokens: null }),
  }
}
