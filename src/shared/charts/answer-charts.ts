import type { answerText } from '../locales/answers.ts'
import type { Words } from '../locales/words.ts'
import { SILENCE } from '../results/counting/totals/answer-points.ts'
import type { AnswerPoint, StreamResult } from '../results/summary.ts'
import type { MonitoredPoint } from '../results/views/monitored.ts'
import type { SeriesChart } from './series-charts.ts'

/** The figures of a language model over time. They are drawn like the series of the target. */

/** The index of a line is its place in this list. */
export const ANSWER_FIGURES = [
  'firstTextP50',
  'firstTextP95',
  'tokenGapP50',
  'tokenGapP95',
  'speedP50',
  'tokens',
  'promptTokens',
] as const satisfies readonly (keyof AnswerPoint)[]

type Figure = (typeof ANSWER_FIGURES)[number]

const CHARTS = [
  { title: 'firstText', needs: 'firstText', lines: ['firstTextP50', 'firstTextP95'] },
  { title: 'tokenGap', needs: 'tokenGap', lines: ['tokenGapP50', 'tokenGapP95'] },
  { title: 'tokenRate', needs: 'tokenRate', lines: ['tokens'] },
  { title: 'speed', needs: 'tokensPerSecond', lines: ['speedP50'] },
  { title: 'promptRate', needs: 'promptTokenRate', lines: ['promptTokens'] },
] as const satisfies readonly { title: string; needs: keyof StreamResult; lines: readonly Figure[] }[]

/** A chart for each figure that the run has measured. */
export function answerCharts(stream: StreamResult | undefined, words: Words<keyof typeof answerText>): SeriesChart[] {
  return CHARTS.filter(({ needs }) => stream?.[needs] !== undefined).map(({ title: key, lines }) => {
    const [title, isTime] = [words(`answers.${key}`), lines.length > 1]
    return {
      key,
      title,
      monitor: isTime ? '' : words('answers.unit'),
      subject: '',
      unit: isTime ? 'ms' : '',
      lines: lines.map((figure) => ({
        index: ANSWER_FIGURES.indexOf(figure),
        name: /P\d+$/.exec(figure)?.[0].toLowerCase() ?? title,
        isLimit: false,
      })),
    }
  })
}

/** The second with the values of the lines of {@link answerCharts}. A silent model has 0 tokens, and no times. */
export function asAnswerLines(atMs: number, answers: AnswerPoint | undefined): MonitoredPoint {
  return { atMs, monitoredAt: (index) => answerFigure(answers, ANSWER_FIGURES[index]!) }
}

export function answerFigure(answers: AnswerPoint | undefined, figure: Figure): number | null {
  return (answers ?? SILENCE)[figure]
}

/** Restores the answers of a second from its columns; undefined if it had none. */
export function answersFrom(valueOf: (figure: Figure, index: number) => number | null): AnswerPoint | undefined {
  const entries = ANSWER_FIGURES.map((figure, index) => [figure, valueOf(figure, index)] as const)
  return entries.some(([, value]) => value) ? (Object.fromEntries(entries) as unknown as AnswerPoint) : undefined
}
