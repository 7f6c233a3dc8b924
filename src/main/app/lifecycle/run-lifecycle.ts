import type { Task, TaskSpec } from '../../../shared/task/task.ts'
import type { StartWarning } from '../../../shared/task/preparation.ts'
import { needsScriptRights } from '../../../shared/task/code.ts'
import { mentions } from '../../../shared/task/script.ts'
import { hasLifecycleSteps, hasScript } from '../../../shared/task/steps/steps.ts'
import type { On } from '../../api/events.ts'
import type { StoreStart } from '../../api/parts.ts'
import type { GatheredLogs } from '../request-log/gathered-logs.ts'
import type { ScriptLifecycle } from './script-lifecycle.ts'
import type { StepLifecycle } from './step-lifecycle.ts'
import type { LateResults } from './late-results.ts'
import type { RemoteRun } from './remote-run.ts'
import { RunStages, type LoadEnd, type Outcome, type RunStagesParts } from './run-stages.ts'
import { AppError, blamesInput, errorReason } from '../../../shared/errors.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { sentenceOf } from '../../../shared/capacity/level-result.ts'
import type { TeardownResult } from '../../../shared/results/verdict/decide-ending.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { messageOfField, texts, type Text } from '../../../shared/messages/message.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'

export interface RunLifecycleParts extends Pick<RunStagesParts, 'tasks' | 'live' | 'stays'> {
  scripts: Pick<ScriptLifecycle, 'setUp' | 'tearDown' | 'executes' | 'cancelSetup'>
  steps: Pick<StepLifecycle, 'setUp' | 'tearDown' | 'toleratedFailures' | 'resultsOf'>
  results: Pick<LateResults, 'completed' | 'keep' | 'beforeTeardown' | 'summaryOf'>
  /** Gathers the request log of a run from before its setup until after its teardown. */
  logs?: Pick<GatheredLogs, 'open' | 'finish' | 'close'> | undefined
  on: On
  /** Whether this process has tried to stop the latest run of a task. */
  hasStopped: (taskId: string) => boolean
}

interface StartedRun {
  stages: RunStages
  preparation: Task['preparation']
  /** Why it has no whole result here, from before its teardown on. */
  loss?: Text
  /** Adds the teardown of a run that was given up to its whole result, if the cluster delivers that after all. */
  addLate?: ((summary: Summary) => Promise<unknown>) | undefined
}

type OpenRemote = (task: Task, hasStopped: () => boolean) => RemoteRun

/** The runs that this process has started. It gives the {@link RunStages} of each its events, its setup and its teardown. */
export class RunLifecycle {
  readonly #parts: RunLifecycleParts
  /** Those that are over are kept until the next one starts. */
  readonly #runs = new Map<string, StartedRun>()
  readonly #stops: (() => void)[]
  #openRemote: OpenRemote | null = null
  #hasSent = false

  constructor(parts: RunLifecycleParts) {
    this.#parts = parts
    this.#stops = [
      parts.on('run:changed', (view) => {
        this.#runs.get(view.run.id)?.stages.readView(view)
        if (view.run.endedAt !== null) void this.#addLate(view.run.id)
      }),
      parts.on('run:point', (update) => this.#runs.get(update.runId)?.stages.readPoint(update)),
      parts.on('notice', ({ sentence }) => this.#runs.forEach(({ stages }) => stages.readNotice(sentence))),
    ]
  }

  /** To be called in a cluster, before the first start. */
  useCluster(openRemote: OpenRemote): void {
    this.#openRemote = openRemote
  }

  /** Executes the setup, then stores the start. If that fails, it throws after the teardown. */
  async startAfterSetup(task: Task, runId: string, store: StoreStart): Promise<void> {
    for (const [id, { stages, addLate }] of this.#runs) if (stages.isOver && !addLate) this.#runs.delete(id)
    const { tasks, live, stays, results } = this.#parts
    const [openRemote, hasStopped] = [this.#openRemote, (): boolean => this.#parts.hasStopped(task.id)]
    const run: StartedRun = {
      preparation: task.preparation,
      stages: new RunStages(task, runId, store, {
        setUp: () => this.#setUp(task.spec, runId),
        tearDown: (end) => this.#tearDown(runId, run, end),
        summary: () => results.summaryOf(runId),
        remote: openRemote && (() => openRemote(task, hasStopped)),
        tasks,
        live,
        hasStopped,
        stays,
      }),
    }
    this.#runs.set(runId, run)
    await run.stages.started
    this.#hasSent = true
  }

  /** Whether this machine executes code of the task before or after its run. */
  executesCode(spec: TaskSpec): boolean {
    return hasScript(spec) ? this.#parts.scripts.executes(spec.script) : workloadsIn(spec).some(hasCodeInStages)
  }

  /** Adds a warning to the result of a run that was started here and has not ended yet. */
  warn(runId: string, warning: StartWarning): void {
    const run = this.#runs.get(runId)
    if (run?.preparation !== undefined)
      run.preparation = { ...run.preparation, warnings: [...run.preparation.warnings, warning] }
  }

  /** Undefined for the runs of other processes, and for those of a single machine that need nothing of their starter. */
  of(runId: string): Pick<RunStages, 'loadEnd' | 'outcome'> | undefined {
    return this.#runs.get(runId)?.stages
  }

  /** Why this process has given up a run; undefined if it has not. */
  lossOf(runId: string): Text | undefined {
    return this.#runs.get(runId)?.loss
  }

  /** Whether a run was given up that the cluster may still have. */
  get hasGivenUp(): boolean {
    return this.#runs.values().some(({ stages, loss }) => loss !== undefined && stages.isCutOff)
  }

  /** The error as a command reports it. Some codes promise that nothing was sent, which is not true after a setup. */
  reported(error: unknown): unknown {
    if (!this.#hasSent || !(error instanceof AppError) || !blamesInput(error.code)) return error
    const hint = messageOfField(error, 'hint')
    return new AppError('cannot-start', errorReason(error), { problems: error.problems, ...(hint && { hint }) })
  }

  /** Cancels a script's `setup()`, and waits for other setups and for teardowns. */
  async close(): Promise<void> {
    this.#parts.scripts.cancelSetup()
    await Promise.all(this.#runs.values().map(({ stages }) => stages.close()))
    for (const stop of this.#stops) stop()
    await this.#parts.logs?.close()
  }

  async #setUp(spec: TaskSpec, runId: string): Promise<TaskSpec> {
    const { scripts, steps, logs } = this.#parts
    await logs?.open(runId)
    const ready = await scripts.setUp(await steps.setUp(spec, runId), runId)
    this.#hasSent ||= hasScript(spec) ? mentions(spec.script, /\b(?:setup|teardown)\b/) : hasLifecycleSteps(spec)
    return ready
  }

  async #tearDown(runId: string, run: StartedRun, end: LoadEnd): Promise<Outcome> {
    const { scripts, steps, results, logs, stays } = this.#parts
    const ofLoad = 'summary' in end ? end.summary : null
    if ('error' in end) run.loss = errorReason(end.error)
    else if (end.isLost) run.loss = sentenceOf(end.summary)
    const [{ stages, error }, failedSteps] = await Promise.all([
      scripts.tearDown(runId),
      steps.tearDown(runId, async () =>
        ofLoad === null ? undefined : results.beforeTeardown(ofLoad, run.preparation),
      ),
    ])
    const markedAsFailed = stages?.setup.failure ?? stages?.teardown.failure
    for (const text of steps.toleratedFailures(runId)) this.warn(runId, { ...texts({ text }), changesResult: true })
    const requestLog = await logs?.finish(runId, ofLoad)
    const after = { markedAsFailed, teardown: { failure: failureOf(error), failedSteps }, requestLog }
    const calls = stages ?? steps.resultsOf(runId)
    const complete = async (summary: Summary): Promise<Summary> => {
      const completed = await results.completed(summary, after, calls, run.preparation)
      // A result so far is neither stored nor shown, because workers may deliver the whole one.
      if (completed !== summary && !('isLost' in end && end.isLost)) await results.keep(completed)
      return completed
    }
    if ('summary' in end) return { summary: await complete(end.summary), teardownError: error }
    if (stays && run.stages.isCutOff) {
      run.addLate = complete
      await this.#addLate(runId)
    }
    return end
  }

  async #addLate(runId: string): Promise<void> {
    const run = this.#runs.get(runId)
    const summary = run?.addLate === undefined ? null : await this.#parts.results.summaryOf(runId)
    const add = run?.addLate
    if (summary === null || add === undefined) return
    run!.addLate = undefined
    await add(summary)
  }
}

function hasCodeInStages({ spec: { code, steps = [] } }: { spec: TaskSpec }): boolean {
  const ofStages = steps.filter(({ once }) => once === 'setup' || once === 'teardown')
  return ofStages.length > 0 && needsScriptRights({ steps: ofStages, ...(code && { code }) })
}

function failureOf(error: Error | null): TeardownResult['failure'] {
  if (error === null) return null
  const code = error instanceof AppError ? error.code : null
  const reason = errorReason(error)
  if (code === 'script-aborted') return { cause: code, reason }
  if (code === 'script-failed') return { cause: 'teardown-error', reason }
  // The other errors do not name the function.
  const cause = code === 'teardown-timeout' ? code : 'teardown-could-not-run'
  return { cause, reason: msg('script.stageFailed', { name: 'teardown', reason }) }
}
