import type { Run } from '../run.ts'
import type { Verdict } from '../summary.ts'
import type { Outcome } from '../ending.ts'
import { isSameVariant, variantOf, type LoadVariant } from '../../task/load/load-variant.ts'
import { hasTaskName, mainRequest } from '../../task/steps/main-request.ts'

export interface RunFilter {
  taskId?: string
  /** The name of the task. Several tasks can have the same name. */
  taskName?: string
  limit?: number
  /** Only runs started before this instant, ms since the epoch. */
  before?: number
  /** Only runs started at or after this instant, ms since the epoch. */
  from?: number
  verdict?: Verdict
  outcome?: Outcome
  /** Text contained in the id, task name, note, tags, method or URL. */
  text?: string
  /** `name` or `name=value`. */
  tag?: string
  /** True: only baselines. False: only other runs. */
  baseline?: boolean
  /** Name of an environment. Empty: only runs without one. */
  environment?: string
  /** Profile and factor. Empty: only runs with the task's own load. */
  variant?: LoadVariant
}

/** The runs that share their baseline with this one. */
export function peersOf({ taskId, environment = '', spec }: Pick<Run, 'taskId' | 'environment' | 'spec'>): RunFilter {
  return { taskId, environment, variant: variantOf(spec) }
}

/** Whether a run matches the filter. Used by all stores and for the list of live runs. */
export function matchesFilter(
  run: Run,
  { taskId, taskName, before, from, verdict, outcome, text, tag, baseline, environment, variant }: RunFilter,
): boolean {
  if (taskId !== undefined && run.taskId !== taskId) return false
  if (taskName !== undefined && !hasTaskName(run, taskName)) return false
  if (before !== undefined && run.startedAt >= before) return false
  if (from !== undefined && run.startedAt < from) return false
  if (verdict !== undefined && run.verdict !== verdict) return false
  if (outcome !== undefined && run.ending?.outcome !== outcome) return false
  if (environment !== undefined && (run.environment ?? '') !== environment) return false
  if (variant !== undefined && !isSameVariant(variantOf(run.spec), variant)) return false
  if (baseline !== undefined && (run.baseline === true) !== baseline) return false
  if (
    tag !== undefined &&
    !Object.entries(run.tags).some(([name, value]) => tag === name || tag === `${name}=${value}`)
  )
    return false
  return text === undefined || wordsOf(run).includes(text.trim().toLowerCase())
}

/** Whether the filter needs fields that are not indexed, so that every run must be read. */
export function needsFullScan({
  taskName,
  from,
  verdict,
  outcome,
  text,
  tag,
  baseline,
  environment,
  variant,
}: RunFilter): boolean {
  return [taskName, from, verdict, outcome, text, tag, baseline, environment, variant].some(
    (part) => part !== undefined,
  )
}

function wordsOf({ id, taskName, environment = '', note = '', tags, spec }: Run): string {
  const request = mainRequest(spec)
  return [
    id,
    taskName,
    environment,
    note,
    request.method,
    request.url,
    ...Object.entries(tags).map(([name, value]) => `${name}=${value}`),
  ]
    .join(' ')
    .toLowerCase()
}
