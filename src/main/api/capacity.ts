import { msg } from '../../shared/messages/en/api.ts'
import { msg as resultsMsg } from '../../shared/messages/en/results.ts'
import { Message, textOf } from '../../shared/messages/message.ts'
import type { Api, CapacityInput } from '../../shared/contract/contract.ts'
import { formatDuration } from '../../shared/duration.ts'
import { AppError, detailedReasonOf } from '../../shared/errors.ts'
import { nullIf } from '../core/null-if.ts'
import {
  CapacitySearch,
  type CapacityHold,
  type CapacityView,
  type HoldOutcome,
  answer,
  capacityThresholds,
  failed,
  testingRateText,
  loadAtRate,
  stopped,
} from '../../shared/results/capacity.ts'
import type { RunEvent, Summary } from '../../shared/results/summary.ts'
import { maskUrl } from '../../shared/task/masking.ts'
import { rateStages } from '../../shared/task/load/load.ts'
import { withoutStartTime } from '../../shared/task/load/script-load.ts'
import { hasScenarios } from '../../shared/task/scenarios/scenarios.ts'
import { rateUnit } from '../../shared/task/workload/steps.ts'
import type { LoadSpec, TaskSpec } from '../../shared/task/task.ts'
import { isLive } from '../core/task/running/transition.ts'
import { hasClearlyFailed, lacksOnlySeries } from './failed-hold.ts'
import type { ApiParts, Runner } from './parts.ts'
import { existing, prepareStored } from './task-commands.ts'
import { CAUSES } from '../../shared/results/ending.ts'
import { isSuccess } from '../core/results/verdict/decide-ending.ts'
import { causeOfLoad, endedWithoutResponse, endingOf } from '../../shared/results/verdict/outcome.ts'
import { enabledSpec } from '../../shared/task/scenarios/enabled-spec.ts'
import { timelineOf } from '../core/diagnosis/evidence/timeline.ts'
import { diagnoseSearch, type TestedRate } from '../core/diagnosis/search.ts'
import { preparationOf, type PreparedTask } from '../core/task/running/prepared-task.ts'

type CapacityCommand = Extract<keyof Api, `capacity.${string}`>

const KEY = 'capacity'
const KEPT = 20
const DEFAULT_HOLD_MS = 20_000
const DEFAULT_RATE = 100

/** Capacity search commands. A node runs one search at a time and stores the results in this machine's settings. */
export function capacityCommands(
  parts: ApiParts,
  commands: HoldCommands,
  lookEveryMs = LOOK_EVERY_MS,
): Pick<Api, CapacityCommand> & Pick<Runner, 'search'> {
  let current: CapacityRun | null = null

  const stored = async (): Promise<CapacityView[]> =>
    JSON.parse((await parts.settings.setting(KEY)) ?? '[]') as CapacityView[]
  const keep = async (view: CapacityView): Promise<void> =>
    parts.settings.setSetting(KEY, JSON.stringify([view, ...(await stored())].slice(0, KEPT)))

  const search: Runner['search'] = async (input, prepared) => {
    const { spec } = prepared
    const saved = enabledSpec((await existing(parts.tasks, input.id)).spec)
    if (current !== null) throw new AppError('conflict', msg('capacity.running'), { hint: msg('capacity.stopFirst') })
    if (hasScenarios(spec))
      throw new AppError('bad-input', msg('capacity.hasScenarios', { name: spec.name }), {
        hint: msg('capacity.oneScenario'),
      })
    const rates = new CapacitySearch(boundsOf(spec, input))
    const run = new CapacityRun(parts, commands, firstView(parts.newId(), prepared, input, rates), rates, lookEveryMs)
    current = run
    parts.publishCapacity(run.view)
    parts.continueInBackground(
      run
        // The task of the holds is made from the stored one, so that no secret of the environment stays in it.
        .run({ ...prepared, saved })
        .then(keep)
        .catch((error: unknown) => process.emitWarning(error as Error))
        .finally(() => (current = null)),
    )
    return run.view
  }

  return {
    search,
    'capacity.start': async (input) => search(input, await prepareStored(parts.tasks, parts, input)),
    'capacity.stop': async ({ id }) => {
      if (current?.view.id !== id) throw new AppError('not-found', msg('capacity.notRunning', { id }))
      await current.stop()
      return {}
    },
    'capacity.list': async () => [
      ...(current === null ? [] : [current.view]),
      ...(await stored()).filter(({ id }) => id !== current?.view.id),
    ],
  }
}

function boundsOf(
  { load }: TaskSpec,
  { fromRate, ceiling }: CapacityInput,
): ConstructorParameters<typeof CapacitySearch>[0] {
  const own = load.rate ?? Math.max(0, ...rateStages(load).map(({ target }) => target))
  return { fromRate: fromRate ?? (own > 0 ? own : DEFAULT_RATE), ceiling: ceiling ?? null }
}

function firstView(
  id: string,
  prepared: PreparedTask,
  { id: taskId, holdMs = DEFAULT_HOLD_MS }: CapacityInput,
  { next: rate, bounds }: CapacitySearch,
): CapacityView {
  const { spec, environment } = prepared
  return {
    id,
    taskId,
    taskName: spec.name,
    ...(environment === undefined ? {} : { environment }),
    target: maskUrl(spec.request.url),
    preparation: preparationOf(prepared),
    unit: rateUnit(spec),
    thresholds: capacityThresholds(spec.thresholds),
    holdMs,
    status: 'running',
    startedAt: Date.now(),
    holds: [],
    rate,
    bounds,
    sentence: testingRateText(rate ?? 0, rateUnit(spec)),
  }
}

/** The ordinary commands with which the search runs each rate. */
export type HoldCommands = Pick<Runner, 'start'> & Pick<Api, 'task.stop' | 'run.summary' | 'run.get'>

/** Length of the warm-up at each rate, ms. It opens the connections and lets V8 compile the code. */
const SETTLE_MS = 3000
/** Interval at which a hold is checked, ms. */
const LOOK_EVERY_MS = 200

/**
 * One capacity search. Each rate is tested in a separate, ordinary run, called a hold. So each hold has its own
 * verdict, can run on a cluster, and appears in the history.
 */
class CapacityRun {
  readonly #parts: ApiParts
  readonly #commands: HoldCommands
  readonly #search: CapacitySearch
  #view: CapacityView
  readonly #lookEveryMs: number
  readonly #tested: TestedRate[] = []
  #holder: string | null = null
  #stopped = false

  constructor(
    parts: ApiParts,
    commands: HoldCommands,
    view: CapacityView,
    search: CapacitySearch,
    lookEveryMs: number,
  ) {
    this.#parts = parts
    this.#commands = commands
    this.#view = view
    this.#search = search
    this.#lookEveryMs = lookEveryMs
  }

  get view(): CapacityView {
    return this.#view
  }

  /** Searches to the end. An error becomes the status `failed` of the view; it does not reject the promise. */
  async run(task: PreparedTask): Promise<CapacityView> {
    try {
      for (let rate = this.#search.next; rate !== null && !this.#stopped; rate = this.#search.next)
        await this.#hold(task, rate)
      const diagnosis = diagnoseSearch(this.#tested)
      if (diagnosis !== null) this.#view = { ...this.#view, diagnosis }
      this.#update(
        this.#stopped
          ? { status: 'stopped', rate: null, sentence: stopped(this.#search.bounds, this.#view.unit) }
          : { status: 'finished', rate: null, sentence: answer(this.#search.bounds, this.#view) },
      )
    } catch (error) {
      this.#update({ status: 'failed', rate: null, sentence: failed(detailedReasonOf(error)) })
    } finally {
      if (this.#holder !== null) await this.#parts.tasks.delete(this.#holder).catch(() => undefined)
    }
    return this.#view
  }

  async stop(): Promise<void> {
    this.#stopped = true
    if (this.#holder !== null) await this.#commands['task.stop']({ id: this.#holder }).catch(() => undefined)
  }

  async #hold(task: PreparedTask, rate: number): Promise<void> {
    const taskId = await this.#store(this.#atRate(task.saved, rate))
    const held = { ...task, spec: this.#atRate(task.spec, rate) }
    const started = await this.#commands.start(taskId, held).catch((error: unknown) => {
      this.#stopped ||= error instanceof AppError && error.messages?.['message']?.key === 'task.stoppedInSetup'
      if (this.#stopped) return null
      throw error
    })
    if (started === null) return
    const { runId } = started
    if (this.#stopped) await this.stop() // the search was stopped while this run was starting
    const hold: CapacityHold = {
      rate,
      runId,
      outcome: null,
      sentence: null,
      achievedRate: null,
      p50: null,
      p99: null,
      errorRate: null,
    }
    this.#update({ rate, holds: [...this.#view.holds, hold], sentence: testingRateText(rate, this.#view.unit) })
    const { summary, cutShort } = await this.#end(taskId, runId)
    if (summary === null) {
      this.#stopped = true
      this.#update({ holds: this.#view.holds.slice(0, -1) })
      return
    }
    const outcome = outcomeOf(summary)
    const sentence = sentenceOf(summary)
    const unanswered = endedWithoutResponse(summary) ? { noResponse: true as const } : null
    this.#stopped ||= !cutShort && wasStopped(summary)
    if (!this.#stopped) {
      this.#search.record(outcome)
      this.#tested.push({ runId, rate, ...timelineOf(summary, { unit: this.#view.unit, loadOf: () => rate }) })
    }
    this.#update({
      holds: [
        ...this.#view.holds.slice(0, -1),
        { ...hold, ...figuresOf(summary), outcome: this.#stopped ? null : outcome, sentence, ...unanswered },
      ],
      bounds: this.#search.bounds,
    })
    // A run without responses is an error unless a lower rate has passed; then the target collapsed under the load.
    // The same goes for monitors without data.
    const isUnmeasured = unanswered !== null || (!this.#stopped && lacksOnlySeries(summary))
    if (isUnmeasured && this.#search.bounds.holds === null) throw new AppError('cannot-start', sentence)
  }

  #atRate(spec: TaskSpec, rate: number): TaskSpec {
    // The search decides when iterations start, and when a hold ends.
    const { abortOnFail: _, pacing: __, ...kept } = withoutStartTime(spec)
    return {
      ...kept,
      name: `${spec.name} · capacity`.slice(0, 200),
      load: loadOf(spec.load, rate, this.#view.holdMs),
      thresholds: this.#view.thresholds,
      tags: { ...spec.tags, capacity: this.#view.id },
    }
  }

  /** Creates or updates a separate task for the holds, so that the original task is not changed. */
  async #store(held: TaskSpec): Promise<string> {
    if (this.#holder === null) this.#holder = (await this.#parts.tasks.create(held)).id
    else await this.#parts.tasks.update(this.#holder, held)
    return this.#holder
  }

  /**
   * Waits for the end of a hold, and stops it early if it has clearly failed. The summary is null if the run was stopped
   * before it began.
   */
  async #end(taskId: string, runId: string): Promise<{ summary: Summary | null; cutShort: boolean }> {
    for (let cutShort = false; ; await new Promise((resolve) => setTimeout(resolve, this.#lookEveryMs))) {
      const view = await this.#commands['run.get']({ id: runId }).catch(outOfReach)
      if (view?.run.endedAt != null && (await this.#isFree(taskId)))
        return { summary: await this.#commands['run.summary']({ id: runId }).catch(withoutSummary), cutShort }
      if (view === null || view.run.endedAt !== null || cutShort || !hasClearlyFailed(view)) continue
      cutShort = true
      await this.#commands['task.stop']({ id: taskId }).catch(outOfReach)
    }
  }

  /** Whether the task can be started again. Its status changes only shortly after its run has ended. */
  async #isFree(taskId: string): Promise<boolean> {
    const task = await this.#parts.tasks.task(taskId).catch(outOfReach)
    return task !== null && !isLive(task.status)
  }

  #update(change: Partial<CapacityView>): void {
    this.#view = { ...this.#view, ...change }
    this.#parts.publishCapacity(this.#view)
  }
}

/** Ignores an unreachable cluster. The runs continue meanwhile, so the search keeps waiting. */
const outOfReach = nullIf('store-unavailable')
/** A run that was stopped before it began has no summary. */
const withoutSummary = nullIf('conflict')

function loadOf(load: LoadSpec, perSecond: number, holdMs: number): LoadSpec {
  return {
    ...loadAtRate(load, perSecond, formatDuration(holdMs)),
    warmup: formatDuration(Math.min(SETTLE_MS, holdMs / 2)),
  }
}

/** Whether a user has stopped the run. A run also stops by itself, if too many requests fail or its script ends it. */
function wasStopped(summary: Summary): boolean {
  const has = (wanted: RunEvent['kind']): boolean => summary.events.some(({ kind }) => kind === wanted)
  const cause = causeOfLoad(summary)
  return cause === 'aborted' || (has('stop-requested') && !has('error-limit') && cause !== 'script-aborted')
}

/** Only the load counts, because a failed teardown says nothing about a rate. */
function outcomeOf(summary: Summary): HoldOutcome {
  const cause = causeOfLoad(summary)
  if (CAUSES[cause] === 'could-not-run') throw new AppError('cannot-start', sentenceOf(summary))
  return isSuccess(cause) ? 'held' : CAUSES[cause] === 'not-trustworthy' ? 'untrusted' : 'failed'
}

/** The headline of a hold, followed by the warning that explains why the rate was not reached. */
function sentenceOf(summary: Summary): Message {
  const sentence = new Message(summary.sentence, summary.reason)
  const why = endingOf(summary).warnings.find(({ kind }) => kind === 'no-response' || kind === 'rate-not-reached')
  return why === undefined ? sentence : resultsMsg('verdict.remark', { sentence, remark: textOf(why, 'text') })
}

function figuresOf({
  rate,
  responseTime,
  ledger,
}: Summary): Pick<CapacityHold, 'achievedRate' | 'p50' | 'p99' | 'errorRate'> {
  return {
    achievedRate: rate.achieved,
    p50: responseTime.p50,
    p99: responseTime.p99,
    errorRate: ledger.completed === 0 ? null : ledger.failed / ledger.completed,
  }
}
