import { elapsed } from '../format.ts'
import type { chartText } from '../locales/charts.ts'
import type { Words } from '../locales/words.ts'
import type { Flag } from './flag-marks.ts'

export type ChartWords = Words<keyof typeof chartText>

/** `each point covers 5 s`; empty for single seconds. */
export function spanText(spanMs: number, words: ChartWords): string {
  if (spanMs <= 1000) return ''
  return spanMs % 60_000 === 0
    ? words('chart.pointMinutes', { count: spanMs / 60_000 })
    : words('chart.pointSeconds', { count: spanMs / 1000 })
}

/** The time of a point: `01:05` for a second, otherwise `01:00–01:05`. */
export function periodText(atMs: number, spanMs: number): string {
  return spanMs <= 1000 ? elapsed(atMs) : `${elapsed(atMs - spanMs)}–${elapsed(atMs)}`
}

/** Adds to the text of an event how often it was repeated, if it was. */
export function flagText({ repeats }: Pick<Flag, 'repeats'>, text: string, words: ChartWords): string {
  return repeats === undefined
    ? text
    : words('chart.repeated', { text, count: repeats.count, until: elapsed(repeats.toMs) })
}
