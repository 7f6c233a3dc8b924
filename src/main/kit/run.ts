import { addAbortListener } from 'node:events'
import { AppError } from '../../shared/errors.ts'
import { translate } from '../../shared/locales/translate.ts'
import { english } from '../../shared/messages/message.ts'
import { plainInput } from '../../shared/plain-input.ts'
import type { Summary } from '../../shared/results/summary.ts'
import type { App } from '../app/app.ts'
import { withApp, type Entries } from '../app/single-run/open-app.ts'
import { RunWatch, type SingleTask } from '../app/single-run/run-watch.ts'
import { textOfError } from '../../shared/error-text.ts'
import { nearest } from '../../shared/suggest.ts'
import type { CapacityOptions, LoadOptions, RunOptions } from './run-types.ts'
import type { NodeLog } from '../app/request-log/node-log.ts'
import { NO_FLAGS, type RunFlags } from '../task-files/sources/run-flags.ts'
import { prepareTarget } from '../app/single-run/prepare-target.ts'
import { warningText, type PreparedTask } from '../../shared/task/running/prepared-task.ts'
import { loadShape } from '../../shared/task/schema/parts/load-schema.ts'
import { requestObject } from '../../shared/task/schema/parts/request-schema.ts'
import { taskSchema } from '../../shared/task/schema/task-schema.ts'
import { transportObject } from '../../shared/task/schema/parts/transport-schema.ts'
import { defined } from '../../shared/records.ts'
import type { CapacityView } from '../../shared/results/capacity.ts'
import { variantOf, type LoadVariant } from '../../shared/task/load/load-variant.ts'
import { maskSpec } from '../../shared/task/secrets/mask-spec.ts'
import type { BaselineGate } from '../app/single-run/baseline-gate.ts'

/**
 * Runs a task to its end, as the command line does, but without output. Rejects with an AppError whose message lists
 * all problems.
 * @param stopped aborting this signal ends the run early. The summary is still returned.
 */
export function execute(task: unknown, options: RunOptions, stopped: AbortSignal, entries: Entries): Promise<Summary> {
  const { tolerances } = options
  const flags = tolerances === undefined ? {} : { tolerance: [tolerances].flat() }
  return withTask(task, options, entries, { flags }, async (app, single) => {
    const gate = await gateOf(options.baseline, single.prepared)
    for (;;) {
      const summary = await follow(app, single, options, stopped)
      const judged = (await gate?.judge(summary, app)) ?? summary
      if (stopped.aborted || gate?.needsAnotherRun(judged) !== true) return judged
    }
  })
}

/** Like {@link execute}, for a capacity search or a sweep. */
export async function search(
  task: unknown,
  options: CapacityOptions,
  stopped: AbortSignal,
  entries: Entries,
): Promise<CapacityView> {
  const { followSearch, preparedSearch } = await import('../app/single-run/follow-search.ts')
  const { by, ceiling, levels, hold = '20s', signal, onProgress } = options
  const flags = defined<RunFlags>({
    ...NO_FLAGS,
    by,
    ceiling: ceiling?.toString(),
    levels: levels?.join(),
    hold: String(hold),
  })
  const complete = (prepared: PreparedTask): PreparedTask => preparedSearch(prepared, flags)
  return withTask(task, options, entries, { complete }, async (app, single) => {
    const failed = new AbortController()
    const followed = followSearch(app, single, flags, {
      view: (view) => void Promise.try(() => onProgress?.(view)).catch((error: unknown) => failed.abort(error)),
      warning: (sentence) => warn(translate('en', sentence)),
    })
    const cancelled = AbortSignal.any([failed.signal, ...(signal ? [signal] : [])])
    const listener = addAbortListener(
      AbortSignal.any([cancelled, stopped]),
      () => void followed.stop().catch(() => undefined),
    )
    try {
      const view = await followed.ended
      cancelled.throwIfAborted()
      return view
    } finally {
      listener[Symbol.dispose]()
      followed.close()
    }
  })
}

/** Null without a baseline. */
async function gateOf(
  wanted: RunOptions['baseline'],
  { spec, environment = '' }: PreparedTask,
): Promise<BaselineGate | null> {
  if (wanted === undefined) return null
  const [{ readRun }, { openGate }, { fittingBaseline }] = await Promise.all([
    import('./results.ts'),
    import('../app/single-run/baseline-gate.ts'),
    import('../app/single-run/fitting-baseline.ts'),
  ])
  const baseline = fittingBaseline(await readRun(wanted), environment, variantOf(spec))
  return openGate({ failOn: 'worse', baseline: '', lang: 'en' }, baseline, maskSpec(spec), warn)
}

/** Reads and stores a task, and keeps an app open while it is used. */
async function withTask<T>(
  task: unknown,
  { store = false, allowSaturated = false, ...options }: LoadOptions & LoadVariant,
  entries: Entries,
  more: { flags?: Partial<RunFlags>; complete?: (prepared: PreparedTask) => PreparedTask },
  use: (app: App, task: SingleTask) => Promise<T>,
): Promise<T> {
  options.signal?.throwIfAborted()
  const { redis, workers, secret, namespace, signal } = options
  const flags = {
    ...NO_FLAGS,
    ...more.flags,
    ...(options.environment === undefined ? {} : { environment: options.environment }),
    ...(options.env === undefined ? {} : { env: [options.env].flat() }),
    ...(options.drop === undefined ? {} : { drop: [options.drop].flat() }),
    allowSaturated,
    // Without these options the run stays on this machine, also if a cluster is configured.
    local: redis === undefined && workers === undefined,
    ...(workers === undefined ? {} : { workers: String(workers) }),
    ...(typeof store === 'string' ? { dataDir: store } : {}),
  }
  const env = {
    ...process.env,
    ...(redis === undefined ? {} : { STAMPEDE_REDIS_URL: redis }),
    ...(secret === undefined ? {} : { STAMPEDE_SECRET: secret }),
    ...(namespace === undefined ? {} : { STAMPEDE_NAMESPACE: namespace }),
  }
  let requestLog: NodeLog | undefined
  let hasRun = false
  try {
    requestLog = await openLog(options.requestLog)
    const result = await withApp(
      flags,
      entries,
      () => read(task, flags, entries, options).then(more.complete),
      async (app, prepared) => use(app, { id: await app.store(prepared, task), prepared }),
      {
        memoryStore: store === false,
        env,
        signal,
        silent: true,
        requestLog,
        onStartWarning: (text) => warn(english(text)),
      },
    )
    hasRun = true
    return result
  } catch (error) {
    if (!(error instanceof AppError) || error === signal?.reason) throw error
    throw new AppError(error.code, textOfError(error), { problems: error.problems })
  } finally {
    for (const warning of (await requestLog?.close(!hasRun))?.warnings ?? []) warn(english(warning))
  }
}

async function openLog(wanted: RunOptions['requestLog']): Promise<NodeLog | undefined> {
  if (wanted === undefined) return undefined
  const { openRequestLog } = await import('../app/request-log/node-log.ts')
  return openRequestLog(typeof wanted === 'string' ? { file: wanted } : wanted, {})
}

async function read(task: unknown, flags: RunFlags, entries: Entries, variant: LoadVariant): Promise<PreparedTask> {
  const plain = plainInput(task)
  if (!plain.ok) throw new AppError('bad-input', 'The task cannot be read:', { problems: [plain.problem] })
  const { value } = plain
  if (typeof value !== 'string' && (typeof value !== 'object' || value === null || Array.isArray(value)))
    throw new AppError('bad-input', 'There is no task to run.', {
      hint: "Example: run({ url: 'http://127.0.0.1:8080/', rate: 200, duration: '10s' })",
    })
  const isShort = typeof value === 'object' && 'url' in value
  try {
    const prepared = await prepareTarget(isShort ? groupFields(value) : (value as string), flags, entries, { variant })
    for (const warning of prepared.warnings) warn(english(warningText(warning)))
    return prepared
  } catch (error) {
    if (!isShort || !(error instanceof AppError) || error.problems.length === 0) throw error
    const problems = error.problems.map((problem) => ({ ...problem, path: ungroupedPath(problem.path, value) }))
    throw new AppError(error.code, error.message, { problems })
  }
}

async function follow(
  app: App,
  task: SingleTask,
  { signal, onSecond }: RunOptions,
  stopped: AbortSignal,
): Promise<Summary> {
  const watch = new RunWatch(app, task)
  // Errors are ignored, because a run that has ended cannot be stopped any more.
  const stop = (): void => void watch.stop().catch(() => undefined)
  const reasons: unknown[] = []
  const cancel = (reason: unknown): void => {
    reasons.push(reason)
    stop()
  }
  const onAbort = (): void => cancel(signal?.reason)
  try {
    stopped.addEventListener('abort', stop)
    signal?.addEventListener('abort', onAbort)
    if (stopped.aborted) stop()
    if (signal?.aborted === true) onAbort()
    const started = await watch.start()
    if (started === undefined) throw new AppError('cannot-start', 'The run was stopped during its setup.')
    const { runId } = started
    // Repeat an earlier stop, which was refused if the task had not started yet.
    if (stopped.aborted || reasons.length > 0) stop()
    await watch.follow(runId, {
      view: () => undefined,
      // Also catches what an async callback throws.
      point: ({ point }) => void new Promise((resolve) => resolve(onSecond?.(point))).catch(cancel),
      notice: ({ level, sentence }) => level !== 'info' && warn(translate('en', sentence)),
    })
    // The checks and metrics of `teardown()` are part of the summary.
    const { summary, teardownError } = await watch.result(runId)
    if (reasons.length > 0) throw reasons[0]
    if (summary.status === 'failed') throw new AppError('cannot-start', summary.reason)
    if (teardownError !== null) throw teardownError
    return summary
  } catch (error) {
    throw reasons.length > 0 ? reasons[0] : error
  } finally {
    watch.close()
    stopped.removeEventListener('abort', stop)
    signal?.removeEventListener('abort', onAbort)
  }
}

function warn(text: string): void {
  process.emitWarning(text, 'StampedeWarning')
}

const GROUPS: [group: string, fields: string[]][] = [
  ['load', Object.keys(loadShape)],
  ['request', Object.keys(requestObject.shape)],
  ['transport', Object.keys(transportObject.shape)],
]
const KNOWN_FIELDS = [...Object.keys(taskSchema.shape), ...GROUPS.flatMap(([, fields]) => fields)]

/**
 * A task with one request can be written without the groups of a task file. This puts each field in its group: `{ url,
 * rate }` becomes `{ request: { url }, load: { rate } }`. An unknown field goes into the group of the most similar
 * known field, so that the error message can suggest that field.
 */
function groupFields(written: object): Record<string, unknown> {
  const task: Record<string, unknown> = {}
  // Groups that the user has written come first, so that single fields are added to them.
  const isGroup = (name: string): boolean => GROUPS.some(([group]) => group === name)
  const entries = Object.entries(written as Record<string, unknown>).sort(
    ([a], [b]) => Number(isGroup(b)) - Number(isGroup(a)),
  )
  for (const [name, value] of entries) {
    const meant = nearest(name, KNOWN_FIELDS)
    const group = GROUPS.find(([, fields]) => meant !== null && fields.includes(meant))?.[0]
    if (group === undefined) task[name] = value
    else task[group] = { ...(task[group] as object | undefined), [name]: value }
  }
  return task
}

/** The path of a value as the user wrote it: `load.rate` becomes `rate`. */
function ungroupedPath(path: string, written: object): string {
  return path.replace(/^(load|request|transport)\./, (prefix, group: string) => (group in written ? prefix : ''))
}
