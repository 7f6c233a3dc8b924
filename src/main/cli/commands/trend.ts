import { distinctPartChanges, trendChangeText, trendValue, undecidedTexts } from '../../../shared/compare/trend-text.ts'
import {
  hasComparableRuns,
  TREND_METRICS,
  type Trend,
  type TrendMetric,
  type TrendRun,
} from '../../../shared/compare/trend.ts'
import { metricName } from '../../../shared/compare/change-text.ts'
import { AppError } from '../../../shared/errors.ts'
import { trendText } from '../../../shared/locales/trend.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { readTrend } from '../../api/run-trend.ts'
import { findTask, shortId, withStore, type StoreFlags } from '../input/stored.ts'
import { EXIT } from '../output/exit-codes.ts'
import { fit, localTime, pad, painter, visible } from '../output/terminal.ts'
import { terminalLanguage } from '../../config/language.ts'
import { variantName } from '../../../shared/task/load/load-variant.ts'
import { readVariant } from '../../../shared/task/schema/variant-fields.ts'
import { translate } from '../../../shared/locales/translate.ts'

export interface TrendFlags extends StoreFlags {
  limit: string
  lang?: string
  color?: boolean
}

const MAX_RUNS = 200
const MARKS = { worse: '✕', better: '✓' } as const
/** Marks a run that cannot be compared with the newest one. */
const OTHER = '≠'
const WIDTHS: Record<TrendMetric, number> = { p50: 11, p95: 11, p99: 11, rate: 16, errors: 9 }

/** `stampede trend`: shows how the results of a task changed from run to run, and in which run each change began. */
export async function trend(task: string, flags: TrendFlags): Promise<number> {
  const limit = Number(flags.limit)
  if (!Number.isInteger(limit) || limit < 1 || limit > MAX_RUNS)
    throw new AppError('bad-input', `--limit: "${flags.limit}" is not a valid number of runs.`, {
      hint: `Write a whole number from 1 to ${MAX_RUNS}, e.g. --limit 50.`,
    })
  const filter = {
    limit,
    ...(flags.environment === undefined ? {} : { environment: flags.environment }),
    ...((flags.profile ?? flags.scale) === undefined ? {} : { variant: readVariant(flags) }),
  }
  const found = await withStore(flags, async (store) => {
    const named = await readTrend(store, { taskName: task, ...filter })
    return named.runs.length > 0 ? named : readTrend(store, { taskId: (await findTask(store, task)).id, ...filter })
  })
  process.stdout.write(flags.json === true ? `${JSON.stringify(found)}\n` : view(found, task, flags))
  return EXIT.passed
}

function view(found: Trend, task: string, { lang, color = true }: TrendFlags): string {
  if (found.runs.length === 0) return `The task "${task}" has no finished runs yet.\n`
  const words = wordsIn(terminalLanguage(lang), trendText)
  const paint = painter(process.stdout, color)
  const newest = found.runs.findLast(({ series }) => series !== null)?.series ?? null
  const cell = (run: TrendRun, metric: TrendMetric): string => {
    const change = found.changes.find((one) => one.since === run.id && one.metric === metric)
    const text = `${change === undefined ? '' : `${MARKS[change.verdict]} `}${trendValue(metric, run)}`.padStart(
      WIDTHS[metric],
    )
    return change === undefined ? text : paint(change.verdict === 'worse' ? 'red' : 'green', text)
  }
  const changes = [...found.changes, ...distinctPartChanges(found, 'p50')]
  const undecided = undecidedTexts(found, TREND_METRICS, words)
  const steady = undecided.length === 0 ? 'trend.allSteady' : 'trend.restSteady'
  const isAnyJudged = TREND_METRICS.some((metric) =>
    found.runs.every(({ notJudged = [] }) => !notJudged.includes(metric)),
  )
  const others = found.runs.filter(({ series }) => series !== newest)
  return `${[
    '',
    ...(found.environment === undefined ? [] : [` ${visible(`${task} [${found.environment}]`)}`]),
    ...(found.variant === undefined ? [] : [` ${translate(terminalLanguage(lang), variantName(found.variant))}`]),
    ` ${pad('', 33)}${pad('', 14)}${TREND_METRICS.map((metric) => metricName(metric, words).padStart(WIDTHS[metric])).join('')}`,
    ...found.runs.map(
      (run) =>
        ` ${run.series === newest ? ' ' : OTHER} ${shortId(run.id)}  ${localTime(run.startedAt)}  ${pad(fit(visible(run.release ?? ''), 13), 14)}${TREND_METRICS.map((metric) => cell(run, metric)).join('')}`,
    ),
    '',
    ...changes.map((change) => {
      const text = visible(trendChangeText(change, found, ({ id }) => words('trend.run', { run: shortId(id) }), words))
      return ` ${paint(change.verdict === 'worse' ? 'red' : 'green', `${MARKS[change.verdict]} ${text}`)}`
    }),
    ...undecided.map((text) => ` ${paint('yellow', `? ${text}`)}`),
    ...(changes.length === 0 && isAnyJudged ? [` ${words(hasComparableRuns(found) ? steady : 'trend.single')}`] : []),
    ...(others.length === 0 ? [] : [` ${OTHER} ${words('trend.other')}`]),
    '',
  ].join('\n')}\n`
}
