import { significant } from '../format.ts'
import { ITERATION_DURATION } from '../results/counting/figures/iterations.ts'
import { GRID_PERCENTS } from '../results/counting/figures/percentile-grid.ts'
import { measuredMs } from '../results/run-length.ts'
import type { Distribution, MetricResult, StreamResult, Summary, ThresholdResult } from '../results/summary.ts'
import { ValueHistogram } from '../results/value-histogram.ts'
import type { TaskSpec } from '../task/task.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import { visitLength } from '../task/workload/visit-length.ts'
import type { ComparedFigure, ComparedMetric } from './comparison.ts'
import { driftOf } from './drift.ts'
import { judgeChange, notJudged } from './judge.ts'
import { measurementsOf, ranksOf, type Measurements } from './measurements.ts'
import { TIMING_STATS, type Timing } from './metrics.ts'
import { secondsOf } from './noise.ts'
import { answerTokens, isSameLoad } from './obstacles.ts'
import { independent } from './rank-test.ts'

/**
 * Compares what a run measures besides response times: the time to the first token of a language model, its speed, the times of
 * messages, the length of visits, and the trends of a script. They are not stored by second, so they are judged by their ranks, like small steps.
 */

/** One timing in each of the compared runs. */
export interface MatchedTiming {
  timing: Timing
  unit: 'ms' | ''
  /** Null if a change says nothing about the target. */
  worse: 'higher' | 'lower' | null
  measured: (Measurements | undefined)[]
}

type Trend = Extract<MetricResult, { type: 'trend' }>
type Values = Partial<Distribution> & { count: number; grid: number[] }

/** Scripts often record times in a trend without declaring it as one of times. */
const NAMES_A_TIME = /(?:^|[^a-z])(?:time|times|duration|latency|ttfb|ttft|ms)(?:$|[^a-z])/

/**
 * The timings of runs without scenarios, or of the same scenario of each run. Those of several scenarios together would
 * change with their mix.
 * @param thresholds of the whole runs.
 */
export function matchTimings(
  summaries: readonly Summary[],
  specs: readonly (TaskSpec | null)[],
  thresholds: readonly ThresholdResult[],
): MatchedTiming[] {
  if (summaries.some(({ scenarios }) => scenarios !== undefined)) return []
  const trends = new Map(summaries.flatMap((summary) => trendsOf(summary).map((trend) => [trend.name, trend] as const)))
  const hasText = summaries.some(({ stream }) => stream?.firstText !== undefined)
  const hasMessages = summaries.some(({ stream }) => stream?.held !== undefined && stream.chunks > 0)
  if (trends.size === 0 && !hasText && !hasMessages) return []
  const wholes = summaries.map((summary) => measurementsOf(summary))
  const matched = (kind: Omit<MatchedTiming, 'measured'>, valuesOf: (run: number) => Values | undefined) => ({
    ...kind,
    measured: summaries.map((summary, run) => {
      const values = valuesOf(run)
      return values && measured(kind, values, summary, wholes[run]!)
    }),
  })
  const limits = [...thresholds, ...summaries.flatMap((summary) => summary.thresholds)]
  return [
    ...matchAnswers(summaries, summaries, wholes),
    ...(hasMessages
      ? [
          matched({ timing: 'firstMessage', unit: 'ms', worse: 'higher' }, (run) =>
            ofMessages(summaries[run]!, 'firstChunk'),
          ),
          // How often messages come is mostly up to their sender.
          matched({ timing: 'messageGap', unit: 'ms', worse: null }, (run) => ofMessages(summaries[run]!, 'gap')),
        ]
      : []),
    ...[...trends.values()].map(({ name, unit }) =>
      matched(
        name === ITERATION_DURATION.name
          ? { timing: 'iteration', unit, worse: areSameVisits(summaries, specs) ? 'higher' : null }
          : { timing: `trend.${name}`, unit, worse: worseOf(name, unit, limits) },
        (run) => valuesOfTrend(trendsOf(summaries[run]!).find((trend) => trend.name === name)),
      ),
    ),
  ]
}

/**
 * The timings of a language model: in whole runs, or in the same step of each.
 * @param parts the run itself, or its step.
 * @param measurements of the responses of each part.
 */
export function matchAnswers(
  summaries: readonly Summary[],
  parts: readonly Pick<Summary, 'stream'>[],
  measurements: readonly (Measurements | undefined)[],
): MatchedTiming[] {
  const streams = parts.map(({ stream }) => (stream?.firstText === undefined ? undefined : stream))
  if (streams.every((stream) => stream === undefined)) return []
  const matched = (timing: Timing, timesOf: (stream: StreamResult) => Partial<Distribution> | undefined) => {
    const kind = { timing, unit: timing === 'tokensPerSecond' ? '' : 'ms', worse: 'higher' } as const
    const all = streams.map((stream, run) => {
      const [times, whole] = [stream && timesOf(stream), measurements[run]]
      if (times === undefined || whole === undefined) return undefined
      // The gaps within one answer are alike, so the answers are counted.
      const values = { ...times, count: stream!.answers ?? 1, grid: [] }
      return measured(kind, values, summaries[run]!, whole, answerTokens(parts[run]!))
    })
    return { ...kind, measured: all }
  }
  const have = (name: keyof StreamResult): boolean => streams.every((stream) => stream?.[name] !== undefined)
  // Without counts of tokens, the pieces of an answer stand for them.
  const needsPieces = !have('tokensPerSecond') && !have('tokenGap') && !parts.some(({ stream }) => stream?.held)
  return [
    matched('firstText', ({ firstText }) => firstText),
    ...(have('tokensPerSecond') ? [matched('tokensPerSecond', timesOfTokens)] : []),
    ...(have('tokenGap') ? [matched('tokenGap', ({ tokenGap }) => tokenGap)] : []),
    ...(needsPieces ? [matched('messageGap', ({ gap }) => gap)] : []),
  ]
}

/** @param comparisons see {@link judge}. */
export function compareTiming(
  { timing, unit, worse, measured: runs }: MatchedTiming,
  comparable: boolean,
  comparisons: number,
): ComparedMetric[] {
  const [base] = runs
  const rows = TIMING_STATS.map((stat): ComparedMetric => ({
    metric: `${timing}.${stat}`,
    unit,
    figures: runs.map((run, index): ComparedFigure => {
      if (index === 0 || base === undefined || run === undefined) return notJudged(run?.value(stat) ?? null)
      // Changes are ratios, which say nothing about values around 0.
      if (base.value('min')! < 0 || run.value('min')! < 0) return notJudged(run.value(stat))
      const figure = judgeChange(stat, base, run, comparisons)
      if (worse === null || !comparable) return { ...notJudged(figure.value, figure.change), unrated: true }
      if (worse === 'higher' || (figure.verdict !== 'better' && figure.verdict !== 'worse')) return figure
      return { ...figure, verdict: figure.verdict === 'better' ? 'worse' : 'better' }
    }),
  }))
  return timing === 'tokensPerSecond' ? rows.map(asSpeed) : rows
}

/** Speeds are judged as the time for this many tokens, so that their slow end is the high one, as for other times. */
const TOKENS = 1000
const inverse = (value: number | null): number | null => (value ? (TOKENS * 1000) / value : null)

function timesOfTokens({ tokensPerSecond }: StreamResult): Partial<Distribution> {
  const { min, p5, p50, max } = tokensPerSecond!
  return { min: inverse(max), p50: inverse(p50), p95: inverse(p5), max: inverse(min) }
}

function asSpeed({ metric, unit, figures }: ComparedMetric): ComparedMetric {
  return {
    metric: metric.endsWith('.p95') ? 'tokensPerSecond.p5' : metric,
    unit,
    figures: figures.map(({ value, change, ...rest }) => ({
      ...rest,
      value: value && significant(inverse(value)!),
      change: change === null ? null : 1 / (1 + change) - 1,
    })),
  }
}

/** @param tokens the mean length of the answers of a language model. */
function measured(
  { timing, unit, worse }: Omit<MatchedTiming, 'measured'>,
  values: Values,
  summary: Summary,
  whole: Measurements,
  tokens: number | null = null,
): Measurements {
  const length = measuredMs(summary) / 1000
  const ranks = ranksOf(independent(values.count, length), values, values.grid)
  const seconds = secondsOf([])
  const drift = driftOf(seconds, ranks, length)
  // A script can time any part of its iteration, with the delay of each request in it.
  const requests =
    timing === 'firstText' || timing === 'firstMessage'
      ? 1
      : timing === 'tokensPerSecond' || timing === 'tokenGap'
        ? (timing === 'tokenGap' ? 1 : TOKENS) / (tokens ?? 1)
        : Math.max(1, summary.requests.sent / (summary.ledger.completed || 1))
  return {
    part: { step: timing },
    model: whole.model,
    value(metric) {
      if (metric === 'rate') return null
      // With the errors of the run, times that failures have shortened do not count as better.
      return metric === 'errors' ? (worse === 'lower' ? null : whole.value(metric)) : (values[metric] ?? null)
    },
    delay: (metric) => (unit === 'ms' || worse === 'higher' ? requests * whole.delay(metric) : 0),
    seconds,
    responses: values.count,
    ranks,
    // Random pauses spread the lengths of visits, but only the responses in them drift.
    drift: timing === 'iteration' ? Math.min(drift, whole.drift) : drift,
    attempts: whole.attempts,
  }
}

function ofMessages({ stream }: Summary, name: 'firstChunk' | 'gap'): Values | undefined {
  if (stream?.held === undefined || stream[name].p50 === null) return undefined
  const count = name === 'gap' ? stream.chunks : Math.min(stream.held.opened, stream.chunks)
  return { ...stream[name], count: Math.max(1, count), grid: [] }
}

function trendsOf({ metrics = [] }: Summary): Trend[] {
  return metrics.filter((metric): metric is Trend => metric.type === 'trend' && metric.count > 0)
}

function valuesOfTrend(trend: Trend | undefined): Values | undefined {
  if (trend === undefined) return undefined
  const { unit: _, histogram, ...values } = trend
  return { ...values, grid: histogram === undefined ? [] : gridOf(histogram) }
}

function gridOf(encoded: string): number[] {
  try {
    const histogram = new ValueHistogram()
    histogram.mergeEncoded(Uint8Array.fromBase64(encoded))
    return GRID_PERCENTS.flatMap((percent) => histogram.percentile(percent) ?? [])
  } catch {
    // A file with a damaged histogram can still be compared by the percentiles that it lists.
    return []
  }
}

/** Thresholds say which direction the user fears. Without any, only times have one. */
function worseOf(name: string, unit: Trend['unit'], thresholds: readonly ThresholdResult[]): MatchedTiming['worse'] {
  const feared = new Set(
    thresholds.flatMap(({ expression }) => {
      const parsed = parseThreshold(expression)
      if (!parsed.ok || !('stat' in parsed.threshold) || parsed.threshold.step !== name) return []
      if (parsed.threshold.operator === '!=') return []
      // `min>0` only checks that the values are plausible.
      return parsed.threshold.operator.startsWith('<') ? 'higher' : parsed.threshold.limit > 0 ? 'lower' : []
    }),
  )
  const isTime = unit === 'ms' || NAMES_A_TIME.test(name.replace(/([a-z])([A-Z])/g, '$1_$2').toLowerCase())
  if (isTime && (feared.size === 0 || feared.has('higher'))) return 'higher'
  return feared.size === 1 ? [...feared][0]! : null
}

/** A visit with other steps or other pauses has another length, however fast the target is. */
function areSameVisits(summaries: readonly Summary[], specs: readonly (TaskSpec | null)[]): boolean {
  const known = specs.filter((spec) => spec !== null)
  if (known.length === specs.length && known.every(({ script }) => script === undefined)) {
    const [first = 0, ...others] = known.map((spec) => visitLength(spec)?.pausesMs ?? 0)
    if (!others.every((ms) => isSameLoad(first, ms))) return false
  }
  const names = summaries.map(({ steps }) => JSON.stringify(steps.map(({ name }) => name).sort()))
  return new Set(names).size === 1
}
