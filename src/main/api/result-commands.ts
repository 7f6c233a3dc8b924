import { msg } from '../../shared/messages/en/api.ts'
import { compareWithBaseline } from '../../shared/compare/baseline.ts'
import { compareRuns, type ComparableRun } from '../../shared/compare/compare.ts'
import { showsBaseline, type Api, type ExportFormat, type RunReport } from '../../shared/contract/contract.ts'
import { withResults } from '../../shared/overview/difference/results.ts'
import type { Run } from '../../shared/results/run.ts'
import { AppError } from '../../shared/errors.ts'
import { masked } from '../../shared/task/secrets/mask-spec.ts'
import type { ApiParts } from './parts.ts'
import { readTrend } from './run-trend.ts'
import { fileNameOf } from '../../shared/file-name.ts'
import { withoutLog } from '../../shared/results/run-log.ts'
import { peersOf } from '../../shared/results/views/run-filter.ts'
import { readShown, secondsOfReport, type ShowsSeconds } from './shown-seconds.ts'

type Parts = Pick<ApiParts, 'tasks' | 'live' | 'exportRun' | 'exportComparison' | 'publishNotes'>
type ResultCommand =
  | 'run.report'
  | 'run.compare'
  | 'run.compareReport'
  | 'run.trend'
  | 'run.setBaseline'
  | 'run.annotate'

const MEDIA: Record<ExportFormat, [ending: string, type: string]> = {
  html: ['html', 'text/html'],
  md: ['md', 'text/markdown'],
  junit: ['xml', 'application/xml'],
  csv: ['csv', 'text/csv'],
  json: ['json', 'application/json'],
  k6: ['k6.json', 'application/json'],
  hgrm: ['hgrm', 'text/plain'],
  stampede: ['stampede', 'application/x-stampede'],
}
/** Limit for reading the baselines of one task; there is normally only one. */
const MAX_BASELINES = 1000
const ALL_SECONDS: ShowsSeconds = () => 'all'

/** Commands on finished runs. */
export function resultCommands(parts: Parts): Pick<Api, ResultCommand> {
  return {
    'run.report': ({ id, format = 'html', language = 'en' }) => report(parts, id, format, language),
    'run.compare': async ({ ids, baseline }) => {
      const runs = await resultsOf(parts, ids)
      const isBaseline = baseline === true && runs.length === 2
      return withResults(isBaseline ? compareWithBaseline(runs[0]!, runs[1]!) : compareRuns(runs), runs)
    },
    'run.trend': (wanted) => readTrend(parts.tasks, wanted),
    'run.compareReport': async ({ ids, language = 'en' }) => {
      const runs = await resultsOf(parts, ids)
      return {
        text: await parts.exportComparison(runs, language),
        mediaType: 'text/html',
        fileName: `${fileNameOf(runs[0]?.summary.run.name ?? '')}-${ids.map((id) => id.slice(-8)).join('-')}.html`,
      }
    },
    'run.setBaseline': async ({ id, on = true }) => published(parts, await setBaseline(parts, id, on)),
    'run.annotate': async ({ id, ...notes }) => published(parts, await parts.tasks.annotateRun(id, notes)),
  }
}

async function report(parts: Parts, id: string, format: ExportFormat, language: 'en' | 'zh-CN'): Promise<RunReport> {
  const base = showsBaseline(format) ? await baselineOf(parts, id) : null
  const baseline = base === null || base.id === id ? null : (await resultOf(parts, base.id, ALL_SECONDS)).result
  const { run, result } = await resultOf(
    parts,
    id,
    baseline === null ? (one) => secondsOfReport(format, one) : ALL_SECONDS,
  )
  const [ending, mediaType] = MEDIA[format]
  const text = await parts.exportRun(
    format,
    { ...result, run, baseline, note: run?.note ?? '', tags: run?.tags ?? {} },
    language,
  )
  return { text, mediaType, fileName: `${fileNameOf(result.summary.run.name)}-${id.slice(-8)}.${ending}` }
}

function published(parts: Parts, run: Run): Run {
  const shown = masked(run)
  parts.publishNotes?.(shown)
  return shown
}

/** Removes the old baseline first, so that a run never has two. */
async function setBaseline(parts: Parts, id: string, on: boolean): Promise<Run> {
  const { run, result } = await resultOf(parts, id)
  if (run === null) throw new AppError('conflict', msg('run.notStored'), { hint: msg('run.tryAgain') })
  if (!on) return parts.tasks.annotateRun(id, { baseline: false })
  if (['no-response', 'could-not-run'].includes(result.summary.ending.outcome))
    throw new AppError('bad-input', msg('run.noBaseline'), { hint: msg('run.noBaseline.cure') })
  const former = await parts.tasks.runs({ ...peersOf(run), baseline: true, limit: MAX_BASELINES })
  for (const other of former) if (other.id !== id) await parts.tasks.annotateRun(other.id, { baseline: false })
  return parts.tasks.annotateRun(id, { baseline: true })
}

async function baselineOf({ tasks, live }: Parts, id: string): Promise<Run | null> {
  const run = (await tasks.run(id)) ?? live.view(id)?.run
  if (run === undefined) return null
  return (await tasks.runs({ ...peersOf(run), baseline: true, limit: 1 }))[0] ?? null
}

function resultsOf(parts: Parts, ids: readonly string[]): Promise<ComparableRun[]> {
  return Promise.all(
    ids.map(async (id) => {
      const { run, result } = await resultOf(parts, id, ALL_SECONDS)
      return { ...result, tags: run?.tags ?? {} }
    }),
  )
}

/**
 * Throws `not-found` for an unknown run, and `conflict` for one that has not ended.
 * @param shows by default, the seconds of the result may be missing.
 */
export async function resultOf(
  { tasks, live }: Pick<Parts, 'tasks' | 'live'>,
  id: string,
  shows: ShowsSeconds = () => 'none',
): Promise<{ run: Run | null; result: ComparableRun }> {
  const run = (await tasks.run(id)) ?? live.view(id)?.run ?? null
  const summary = (await readShown(tasks, id, shows)) ?? live.summary(id)
  if (summary !== null)
    return { run, result: { summary: withoutLog(summary), spec: run === null ? null : await tasks.whole(run.spec) } }
  throw new AppError(
    run === null ? 'not-found' : 'conflict',
    run === null ? msg('run.unknown', { id }) : msg('run.noResult'),
  )
}
