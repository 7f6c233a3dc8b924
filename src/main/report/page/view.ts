import { type MessageData, type Translatable, write } from '../../../shared/messages/message.ts'
import { factsOfSummary } from '../../../shared/overview/run-facts.ts'
import { overviewOf, type Overview } from '../../../shared/overview/overview.ts'
import { bandsOf, type Band } from '../../../shared/charts/bands.ts'
import { flagsOf, type Flag } from '../../../shared/charts/flag-marks.ts'
import { latencyScale, type LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { widePoints, type WidthOptions } from '../../../shared/charts/wide-points.ts'
import { chartText } from '../../../shared/locales/charts.ts'
import { comparisonText } from '../../../shared/locales/comparison.ts'
import { reportText } from '../locales/report.ts'
import { runText } from '../../../shared/locales/run.ts'
import type { Language } from '../../../shared/messages/message.ts'
import { wordsIn, type Words } from '../../../shared/locales/words.ts'
import type { ChartPoint, Point } from '../../../shared/results/summary.ts'
import { latencyThresholds } from '../../../shared/results/views/labels.ts'
import { secondsIn, type ReportData } from './data.ts'
import { overviewText } from '../../../shared/locales/overview.ts'
import { targetReportText } from '../locales/target-report.ts'

/** Everything that is needed to render a report in one language. */
export interface ReportView {
  data: ReportData
  seconds: readonly Point[]
  /** Of the whole run, also in the section of a scenario. */
  overview: Overview
  /** Prefix for the ids of headings in the section of a scenario. */
  section: string
  language: Language
  words: ReportWords
  /** Translates a text field of an object, such as the `message` of an error. */
  fieldText: <K extends string>(object: Translatable & { readonly [N in K]: string }, field: K) => string
  /** Returns the text of a message in the report's language. */
  sentence: (message: MessageData) => string
}

export function viewReport(data: ReportData, language: Language = data.language): ReportView {
  const texts = data.texts[language]
  const words = reportWords(language)
  const sentence = (message: MessageData, text?: string): string => write(texts, message, text)
  return {
    data,
    seconds: secondsIn(data),
    overview: overviewOf(factsOfSummary(data.summary, data.load), data.baseline, { words, sentence }),
    section: '',
    language,
    words,
    fieldText: (object, field) => {
      const message = object.messages?.[field]
      return message === undefined ? object[field] : write(texts, message, object[field])
    },
    sentence,
  }
}

/** The data for the time charts. By default, `window` covers the whole run. */
export function sceneOf({ data, seconds, words }: ReportView, window: Band = wholeRun(seconds)): ChartScene {
  const { summary } = data
  const thresholds = latencyThresholds(summary.thresholds, words)
  const { spanMs } = data.seconds
  return {
    seconds,
    spanMs,
    endMs: summary.run.durationMs,
    window,
    words,
    thresholds,
    scale: latencyScale(
      seconds,
      'log',
      thresholds.map(({ ms }) => ms),
    ),
    flags: flagsOf(summary.events),
    bands: bandsOf(seconds, spanMs),
  }
}

/** The scene for lines, whose points cover several seconds if there are few requests or iterations. */
export function widened(scene: ChartScene, of: NonNullable<WidthOptions['of']>): ChartScene {
  const { points, spanMs } = widePoints(scene.seconds, { range: scene.window, spanMs: scene.spanMs, of })
  return spanMs === scene.spanMs ? scene : { ...scene, seconds: points, spanMs }
}

function wholeRun(seconds: readonly Point[]): Band {
  return { fromMs: 0, toMs: Math.max(seconds.at(-1)?.atMs ?? 0, 2000) }
}

/** Data that all charts of a report share. */
export interface ChartScene {
  seconds: readonly ChartPoint[]
  /** Length of one point, ms. */
  spanMs: number
  /** When the run ended, ms since its start. */
  endMs: number
  /** The visible part of the run. */
  window: Band
  scale: LatencyScale
  thresholds: readonly { label: string; ms: number }[]
  flags: readonly Flag[]
  bands: readonly Band[]
  words: ReportWords
}

const TEXTS = { ...runText, ...chartText, ...comparisonText, ...reportText, ...overviewText, ...targetReportText }

export type ReportWords = Words<keyof typeof TEXTS>

/** The texts of the screens, and those that are only in reports. */
export function reportWords(language: Language): ReportWords {
  return wordsIn(language, TEXTS)
}

/** Formats a time like `2026-11-23 14:02:11` in the author's time zone, so that all readers see the same text. */
export function moment(at: string | number, zone: string): string {
  const date = new Date(at)
  if (Number.isNaN(date.getTime())) return '–'
  return new Intl.DateTimeFormat('sv-SE', {
    timeZone: zone,
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
  }).format(date)
}
