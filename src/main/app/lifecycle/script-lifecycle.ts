import { visibleLines } from '../../../shared/control-characters.ts'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError, errorReason } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import { hasScript } from '../../../shared/task/steps/steps.ts'
import type { TaskSpec } from '../../../shared/task/task.ts'
import type { Scrub } from '../../engine/request/scrubber.ts'
import type { CalledScript, LifecycleResults } from '../../engine/script/call-script.ts'
import { withPlannedUsers } from './planned-users.ts'
import { NO_RESULTS, type LifecycleCalls } from './lifecycle-results.ts'
import type { TryListener } from '../../../shared/contract/try-event.ts'
import type { NodeLog } from '../request-log/node-log.ts'
import { thresholdsOfScript } from '../../../shared/task/thresholds/written-thresholds.ts'
import { KeptProcess } from '../../task-files/scripts/kept-process.ts'
import type { ScriptProcessOptions } from '../../task-files/scripts/script-process.ts'
import type { ScriptWorkload } from '../../../shared/task/workload.ts'
import { outsideOfScenarios } from '../../../shared/task/parts.ts'

/** Time limits for `setup()`, `teardown()` and `handleSummary()`, the same as in k6. */
const STAGE_LIMIT_MS = 60_000
const SUMMARY_LIMIT_MS = 120_000
/** Time limit for generating shared arrays, which executes the init code twice. */
const ARRAYS_LIMIT_MS = 120_000
/** A script without these words is assumed to create the same shared arrays every time. */
const RANDOM_OR_TIME = /[rR]andom|uuid|generateKey|\bDate\b/

type ScriptTask = TaskSpec & { script: ScriptSpec }
/** Error codes for a timeout. k6 has separate exit codes for a timeout of `setup()` and of `teardown()`. */
const LATE = {
  setup: { lateCode: 'setup-timeout' },
  teardown: { lateCode: 'teardown-timeout' },
  handleSummary: {},
} as const
const SWITCHED_OFF_BY = { setup: 'noSetup', teardown: 'noTeardown', handleSummary: 'noSummary' } as const

const STAGES = ['setup', 'teardown', 'handleSummary'] as const
type Stage = (typeof STAGES)[number]

export interface ScriptLifecycleParts {
  /** Entry of the process that executes the functions: `child-main.ts`. */
  entry: URL
  /** Public hosts that they may send requests to. */
  allowedHosts: () => Promise<readonly string[]>
  requestLog?: NodeLog | undefined
  limits?: { readonly maxRate: number | null }
  /** Sees the requests and checks of the functions. */
  listener?: TryListener
  onLog?: ScriptProcessOptions['onLog']
  /** Whether {@link ScriptLifecycle.handleSummary} is called after each run. */
  callsSummary?: boolean | undefined
  onSetup?: (runId: string, results: LifecycleResults) => void
}

export interface ScriptTeardown {
  /** What `setup()` and `teardown()` have measured; null if neither was called. */
  stages: LifecycleCalls | null
  error: Error | null
}

export interface FailedSetup {
  runId: string
  spec: ScriptTask
  setup: LifecycleResults
  error: unknown
  startedAt: number
  ms: number
}

interface StartedRun {
  spec: ScriptTask
  setup: LifecycleResults
  kept: KeptProcess
  teardown: Promise<ScriptTeardown> | null
}

/**
 * Calls `setup()` of a script before its run, and `teardown()` and `handleSummary()` after it. This happens only on the
 * node on which the run was started. LifecycleCalls that follow each other soon share a process.
 */
export class ScriptLifecycle {
  /** The latest, if summaries are called. */
  failedSetup: FailedSetup | null = null
  readonly #parts: ScriptLifecycleParts
  /** Ends a `setup()` when the app is closed. */
  readonly #closing = new AbortController()
  /** Runs that were started here. Those that have ended are kept until the next one starts. */
  readonly #runs = new Map<string, StartedRun>()

  constructor(parts: ScriptLifecycleParts) {
    this.#parts = parts
  }

  /** Returns the task with its generated arrays and with what `setup()` returned. Throws AppError if the script fails. */
  async setUp(spec: TaskSpec, runId: string): Promise<TaskSpec> {
    if (!hasScript(spec)) return spec
    for (const [id, { teardown }] of this.#runs) if (teardown !== null) this.#runs.delete(id)
    const kept = new KeptProcess(this.#closing.signal)
    const script = await this.#withArrays({ ...spec, script: withPlannedUsers(spec, spec.script) }, kept)
    const called = await this.#setUp(runId, { ...spec, script }, kept)
    const setupData = JSON.stringify(called?.value)
    const ready: ScriptTask = { ...spec, script: { ...script, ...(setupData === undefined ? {} : { setupData }) } }
    this.#runs.set(runId, { spec: ready, setup: called?.results ?? NO_RESULTS, kept, teardown: null })
    if (called?.results.scriptLog !== undefined) {
      // The secrets in the value of `setup()` were not known yet when it logged these lines.
      const scrub = await this.scrubberOf(runId)
      for (const line of called.results.scriptLog.lines) line.text = scrub(line.text)
      this.#parts.onSetup?.(runId, called.results)
    }
    return ready
  }

  async #setUp(runId: string, spec: ScriptTask, kept: KeptProcess): Promise<CalledScript | null> {
    const startedAt = Date.now()
    let called: CalledScript | null = null
    try {
      called = await this.#execute('setup', runId, { spec, kept })
      refuseFailed('setup', called)
      return called
    } catch (error) {
      const setup = called?.results ?? NO_RESULTS
      // As in k6, there is no teardown, but a summary.
      this.#runs.set(runId, { spec, setup, kept, teardown: Promise.resolve({ stages: null, error: null }) })
      if (this.#parts.callsSummary === true && !this.#closing.signal.aborted)
        this.failedSetup = { runId, spec, setup, error, startedAt, ms: Math.max(1, Date.now() - startedAt) }
      throw error
    }
  }

  /** Whether any code of the script is executed before or after its run. */
  executes(script: ScriptSpec): boolean {
    return mayGenerateArrays(script) || this.#callsAny(STAGES, script)
  }

  /** Adds the shared arrays that each thread would otherwise create differently (`generated-arrays.ts`). */
  async #withArrays(spec: ScriptTask, kept: KeptProcess): Promise<ScriptSpec> {
    const { script } = spec
    if (!mayGenerateArrays(script)) return script
    const { inScriptProcess } = await import('../../task-files/scripts/script-process.ts')
    const command = {
      type: 'generate',
      spec: workloadOfCalls(spec),
      isFollowed: this.#callsAny(STAGES, script),
    } as const
    const { sharedArrays } = await inScriptProcess(this.#parts.entry, command, 'generated', {
      kept,
      limitMs: ARRAYS_LIMIT_MS,
      signal: this.#closing.signal,
    })
    return Object.keys(sharedArrays).length === 0 ? script : { ...script, sharedArrays }
  }

  /** Call when the run has ended. Waits for `teardown()`. If that throws, the error is printed and returned. */
  async tearDown(runId: string): Promise<ScriptTeardown> {
    const run = this.#runs.get(runId)
    return run === undefined ? { stages: null, error: null } : (run.teardown ??= this.#tearDown(runId, run))
  }

  async #tearDown(runId: string, { spec, setup, kept }: StartedRun): Promise<ScriptTeardown> {
    let teardown = NO_RESULTS
    let error: Error | null = null
    try {
      const called = await this.#execute('teardown', runId, { spec, kept }, dataOf(spec))
      teardown = called?.results ?? NO_RESULTS
      refuseFailed('teardown', called)
    } catch (thrown) {
      error = thrown as Error
      if (this.#parts.onLog === undefined) process.stderr.write(`${visibleLines(error.message)}\n`)
      else this.#parts.listener?.({ type: 'error', message: errorReason(error) })
    }
    if (setup === NO_RESULTS && teardown === NO_RESULTS) return { stages: null, error }
    const { thresholdsOfScenario } = await import('../../task-files/scripts/script-task.ts')
    return {
      stages: { setup, teardown, ofScenario: thresholdsOfScenario(spec), ofScript: thresholdsOfScript(spec.script) },
      error,
    }
  }

  /** Calls the script's `handleSummary()` and returns its result; null if the script has no such function. */
  async handleSummary(runId: string, resultsOf: (spec: TaskSpec) => object): Promise<Record<string, unknown> | null> {
    const run = this.#runs.get(runId)
    if (run === undefined) return null
    const { spec } = run
    if (isSwitchedOff('handleSummary', spec.script)) return {}
    if (!mentions(spec.script, 'handleSummary')) return null
    const data = { ...resultsOf(spec), ...(spec.script.setupData === undefined ? {} : { setup_data: dataOf(spec) }) }
    const called = await this.#execute('handleSummary', runId, run, data)
    refuseFailed('handleSummary', called)
    return called === null ? null : ((called.value ?? {}) as Record<string, unknown>)
  }

  /** Returns a function that masks the secrets of a run's script, including those from its `setup()`. */
  async scrubberOf(runId: string): Promise<Scrub> {
    const { scrubberOfScript } = await import('../../engine/request/scrubber.ts')
    return scrubberOfScript(this.#runs.get(runId)?.spec.script ?? {})
  }

  /** Ends a `setup()` under way, and refuses further ones. No process waits for a later stage any more. */
  cancelSetup(): void {
    this.#closing.abort()
  }

  #callsAny(stages: readonly Stage[], script: ScriptSpec): boolean {
    return stages.some((name) => mayCall(name, script) && (name !== 'handleSummary' || this.#parts.callsSummary))
  }

  /** Returns null if the script does not export the function, or an option switches it off. */
  async #execute(
    name: Stage,
    runId: string,
    { spec, kept }: Pick<StartedRun, 'spec' | 'kept'>,
    argument?: unknown,
  ): Promise<CalledScript | null> {
    if (!mayCall(name, spec.script)) return null
    const { entry, allowedHosts, listener } = this.#parts
    if (name !== 'handleSummary') listener?.({ type: 'stage', stage: name })
    const log = this.#parts.requestLog?.target({ run: runId, scenario: null, stage: name })
    // Few tasks have a script, so the code for it is loaded on demand.
    const { inScriptProcess } = await import('../../task-files/scripts/script-process.ts')
    const { end } = await inScriptProcess(
      entry,
      {
        type: 'call',
        spec: workloadOfCalls(spec),
        name,
        argument,
        allowedHosts: await allowedHosts(),
        maxRate: this.#parts.limits?.maxRate,
        requestLog: log?.settings,
        isWatched: listener !== undefined,
        isFollowed: this.#callsAny(STAGES.slice(STAGES.indexOf(name) + 1), spec.script),
      },
      'called',
      {
        limitMs: limitOf(name, spec.script.options),
        kept,
        listener,
        onLog: this.#parts.onLog,
        ...LATE[name],
        onRequests: log?.write,
        ...(name === 'setup' ? { signal: this.#closing.signal } : {}),
      },
    )
    return end
  }
}

/** Throws AppError if the function has thrown an error or ended the test. */
function refuseFailed(name: Stage, end: CalledScript | null): void {
  const problem = end?.abort ?? end?.error ?? null
  if (problem !== null)
    throw new AppError(
      end?.abort === undefined ? 'script-failed' : 'script-aborted',
      msg('script.stageFailed', { name, reason: problem }),
    )
}

function mayGenerateArrays(script: ScriptSpec): boolean {
  return mentions(script, 'SharedArray') && mentions(script, RANDOM_OR_TIME)
}

function mayCall(name: Stage, script: ScriptSpec): boolean {
  return mentions(script, name) && !isSwitchedOff(name, script)
}

function isSwitchedOff(name: Stage, { options }: ScriptSpec): boolean {
  return options?.[SWITCHED_OFF_BY[name]] === true
}

/** `setup()` and the other calls of a script belong to none of its scenarios. */
function workloadOfCalls(task: ScriptTask): ScriptWorkload {
  return outsideOfScenarios(task) as ScriptWorkload
}

function dataOf({ script: { setupData } }: ScriptTask): unknown {
  return setupData === undefined ? undefined : JSON.parse(setupData)
}

function limitOf(name: Stage, options: Record<string, unknown> = {}): number {
  const usual = name === 'handleSummary' ? SUMMARY_LIMIT_MS : STAGE_LIMIT_MS
  const written = options[`${name}Timeout`]
  return (typeof written === 'number' ? written : parseDuration(String(written))) ?? usual
}
