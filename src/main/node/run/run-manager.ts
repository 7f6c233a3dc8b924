import { messageOfField } from '../../../shared/messages/message.ts'
import type { RunAggregate } from '../../../shared/results/counting/aggregate.ts'
import { viewOfEnded, viewWithoutResults } from '../../../shared/results/views/run-view.ts'
import type { Run, RunView } from '../../../shared/results/run.ts'
import { resultOf, type RunState, type Unwritten } from '../../../shared/results/verdict/run-state.ts'
import type { Point, RunEvent, Summary } from '../../../shared/results/summary.ts'
import type { Task, TaskReport } from '../../../shared/task/task.ts'
import { isCounted } from '../../../shared/cluster/user-progress.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import type { Snapshot } from '../../backend/cluster-state.ts'
import type { MasterDeps, RememberedRun } from '../common/driver.ts'
import {
  elapsedOf,
  fractionOf,
  hasApplied,
  inEndlessCode,
  movingUntil,
  wasStoppedDirectly,
  type ActiveRunState,
} from './active-run-state.ts'
import { ActiveRun } from './active-run.ts'
import type { Result } from './collector.ts'
import { endReportOf } from './end-report.ts'
import { endsRun, interruptionsIn, type Interruption } from '../../../shared/results/interruptions.ts'
import { isDeparture } from '../../../shared/results/verdict/first-cause.ts'
import { otherChanger, otherStopper } from '../../../shared/task/running/commanding-machine.ts'
import { inheritRun } from './inherited-run.ts'
import { latestEvents, liveViewOf } from './live-view.ts'
import type { Round } from './round.ts'
import type { RunArchive } from './run-archive.ts'
import { RunCommits, type RunSnapshot } from './run-commits.ts'
import { RunReports } from './run-reports.ts'
import { RunResults, type SavedResults } from './run-results.ts'
import { RunShares } from './run-shares.ts'
import { prepareStart } from './run-start.ts'
import type { ScenarioRun } from './parent-run.ts'
import { laneOfRun } from './lane-of-run.ts'
import { mayAbort } from '../../../shared/task/thresholds/abort-rules.ts'
import { withDiagnosis } from '../../../shared/diagnosis/diagnose.ts'
import { withPeriod, type RunPeriod } from './run-period.ts'
import { wantedChange } from '../../../shared/task/scenarios/scenario-parts.ts'

/**
 * A node that has not received a manifest within this time has stopped sending, ms. It is more than twice the default
 * time after which a silent node is given up.
 */
const RECEIVED_WITHIN_MS = 30_000

/** So many seconds that nothing shows may wait for the next save. They are lost if the process is killed. */
const MOST_UNSAVED_SECONDS = 3

/** The state that the master saves. */
interface SavedRun extends RunState, SavedResults {
  active: ActiveRunState
  /** Cluster clock, ms. */
  savedAt: number
  /** Set when the run of a scenario has ended. Its parent run needs it. */
  summary?: Summary
}

const PLACEHOLDERS = new WeakMap<Run, RunView>()

/** What the cluster state has as the view of a scenario run. Screens read its results from the parent run. */
function placeholderView(run: Run): RunView {
  return PLACEHOLDERS.getOrInsertComputed(run, viewWithoutResults)
}

/** Manages one run for a term: applies commands, decides on the next step, counts results, and saves everything. */
export class RunManager implements ScenarioRun {
  readonly run: ActiveRun
  /** The task as it was last read from the store; null before the first read. */
  task: Task | null = null
  readonly #deps: MasterDeps
  readonly #results: RunResults
  readonly #reports: RunReports
  readonly #shares = new RunShares()
  readonly #commits: RunCommits
  news = 0
  #mustSave = true
  /** Seconds that were closed since the last save. */
  #unsavedSeconds = 0
  /** For a scenario: its view since the last save, if the parent run has asked for it. */
  #savedView: RunView | null = null
  #final: { view: RunView; summary: Summary } | null = null

  /** `onChange`: called when there is something to save. */
  constructor(
    state: ActiveRunState,
    deps: MasterDeps,
    onChange: () => void,
    former?: { saved: SavedRun; revision: number; cursor: string },
  ) {
    const changed = (): void => {
      this.#mustSave = true
      onChange()
    }
    this.run = new ActiveRun(state, changed, deps.timings.runLeaseMs)
    this.#deps = deps
    this.#results = new RunResults(this.run, former?.saved)
    this.#reports = new RunReports(deps.timings.lostAfterMs)
    this.#commits = new RunCommits(
      state.run,
      deps,
      former === undefined ? undefined : { ...former, events: former.saved.events },
    )
  }

  /** Continues a run from what the previous master committed; null if the run has ended. */
  static restore(
    { revision, cursor, state }: Snapshot['aggregates'][number],
    deps: MasterDeps,
    onChange: () => void,
  ): RunManager | null {
    const saved = JSON.parse(state) as SavedRun
    if (saved.active.run.endedAt !== null) return null
    const { workDriver, term } = deps
    // If the clock was changed since the last master saved the run, use the old clock here. `RunClock` then corrects
    // all times together.
    const unappliedMs = workDriver.steppedMs - workDriver.followedMs
    const active = inheritRun(saved.active, saved.savedAt, term.snapshot.manifests, {
      now: workDriver.clusterNow() - unappliedMs,
      node: workDriver.info.name,
      epoch: term.lease.epoch,
    })
    const manager = new RunManager(active, deps, onChange, { saved, revision, cursor })
    manager.task = manager.#commits.restoreFromMemory(state)
    return manager
  }

  get archive(): RunArchive {
    return this.#commits.archive
  }

  /** All events so far. */
  get #events(): RunEvent[] {
    return this.#commits.events
  }

  // ── For the parent run, if this is the run of a scenario ──

  get scenario(): string {
    return this.run.state.run.scenarioOf?.name ?? ''
  }

  get aggregate(): RunAggregate {
    return this.#results.aggregate
  }

  get period(): RunPeriod | null {
    return this.#results.period
  }

  get view(): RunView {
    return (this.#savedView ??= this.#view())
  }

  get savedState(): Unwritten<SavedRun> {
    return (this.#commits.lastState as Unwritten<SavedRun> | null) ?? this.#saved()
  }

  get revision(): number {
    return this.#commits.revision
  }

  get summary(): Summary | null {
    return this.#commits.last?.summary ?? null
  }

  // ── Commands and steps, once in each round of distribution ──

  /** Applies a change of the load, unless it is applied already. */
  changeLoad(task: Task, round: Round): void {
    const { state } = this.run
    const change = wantedChange(task)
    if (change === null || hasApplied(state, task) || state.phase !== 'run' || state.command?.kind === 'start') return
    this.run.changeLoad(
      change,
      task.revision,
      round.now,
      this.#rateLeadMs(round),
      this.#settledMs(round),
      otherChanger(task, (id) => round.nodes.named(id)),
    )
  }

  /**
   * Returns the delay before a new rate takes effect, ms. The rate waits until all planned moves of shares are done.
   * Otherwise the old and the new owner of a share could use different rates, and execute some iterations twice.
   */
  #rateLeadMs(round: Round): number {
    const { state } = this.run
    const nowMs = elapsedOf(state, round.now)
    return Math.max(round.leadTimes(state).commandMs, movingUntil(state, nowMs) - nowMs)
  }

  /**
   * The time of the run, ms, up to which the load profile can be compacted. Before it, all seconds are closed and every
   * live node has received every change.
   */
  #settledMs(round: Round): number {
    return Math.min(this.#results.aggregate.atMs, elapsedOf(this.run.state, round.now) - RECEIVED_WITHIN_MS)
  }

  stop(task: Task, round: Round): void {
    const { run } = this.run.state
    const machine = task.runId === run.id ? otherStopper(task, (id) => round.nodes.named(id)) : null
    this.#stop(task.revision, round, machine === null ? undefined : { cause: 'stopped-by-other', machine })
  }

  /** Only the first cause that ends a run is recorded. */
  #stop(orderNo: number, round: Round, by?: Omit<Interruption, 'atMs'>): void {
    const { state } = this.run
    const isFirst = by !== undefined && !interruptionsIn([...this.#events, ...state.events]).some(endsRun)
    this.run.stop(orderNo, round.now, round.leadTimes(state).commandMs, isFirst ? by : undefined)
  }

  readReports(round: Round): void {
    this.#reports.read(this.run, round)
    const { state } = this.run
    // Any other node would execute the same code.
    const looping = inEndlessCode(state)
    if (looping === undefined) return
    const reason = messageOfField(looping.report!.problem!, 'message')
    this.#stop(state.orderNo, round, { cause: 'endless-code', machine: looping.name, reason })
  }

  /** Takes the next step that the nodes are ready for. Scenario runs are started by `ParentRun`. */
  next(round: Round): void {
    const { phase, run } = this.run.state
    if (phase === 'prepare' && run.scenarioOf === undefined)
      prepareStart(this.run, round, this.aggregate.gauges.monitored)
    else if (phase === 'run') this.#shares.next(this.run, round)
    this.run.confirmCommand(this.#deps.term.lease.epoch)
  }

  // ── Results, once in each round of processing ──

  /** Adds a sample. Returns false if earlier sample numbers are missing; {@link readAgain} may find them. */
  add(result: Result, now: number): boolean {
    return this.#results.add(result, now)
  }

  /** To be called when all samples are read again from the start. */
  readAgain(): void {
    this.#results.readAgain()
  }

  /** Records whether the cluster state has samples that were not read yet. */
  noteBacklog(isBehind: boolean): void {
    this.#results.isBehind = isBehind
  }

  /** Whether complete seconds may be left for the next call of {@link closeSeconds}. */
  get hasMoreToClose(): boolean {
    return this.#results.hasMoreToClose
  }

  /** Whether unread samples may show that nodes have finished. A node that has left since is then not lost. */
  get mayHaveFinished(): boolean {
    const { state } = this.run
    if (!this.#results.isBehind) return false
    return (
      isCounted(state.load) ||
      elapsedOf(state, this.#deps.workDriver.clusterNow()) >= sendingEndMs(state.load, state.stopAtMs)
    )
  }

  /** Closes complete seconds and returns their number. See `RunResults.closeSeconds`. */
  closeSeconds(now: number, isOver: boolean, othersMs = 0): number {
    const { seconds, points } = this.#results.closeSeconds(now, isOver, othersMs)
    if (this.scenario === '') this.#commits.add(points)
    this.#unsavedSeconds += seconds
    return seconds
  }

  /** Start of the newest second that has a sample, ms of the run. The run has lasted at least this long. */
  get reportedMs(): number {
    return this.#results.reportedMs
  }

  /**
   * Whether the run has to be stopped. That is the case if:
   * - a threshold has failed and the task has `abortOnFail`,
   * - the script has asked to end the run, or
   * - the error rate exceeds the limit of this node, or of the command that started the run.
   */
  mustStop(): boolean {
    if (this.run.state.phase !== 'run' || this.mayHaveFinished) return false
    const isEnded = this.aggregate.scriptFailure?.endsRun === true
    // A search lowers the load instead.
    return this.run.state.load.isSearch ? isEnded : this.#checkErrorLimit() || isEnded || this.#checkThresholds()
  }

  get #errorLimit(): number {
    return Math.min(this.#deps.limits.stopAtErrors ?? Infinity, this.task?.stopAtErrors ?? Infinity)
  }

  get #allowsSaturated(): boolean {
    const { id, scenarioOf } = this.run.state.run
    return this.#deps.allowSaturated || this.task?.allowSaturatedIn === (scenarioOf?.runId ?? id)
  }

  /** Whether a threshold stops the run. If so, it is recorded. */
  #checkThresholds(): boolean {
    const { spec, stoppedBy } = this.run.state.run
    if (stoppedBy !== undefined) return true
    const failing = mayAbort(spec) ? this.aggregate.figures.failingThreshold : null
    if (failing !== null) this.run.failThreshold(failing)
    return failing !== null
  }

  /** Whether the error limit stops the run. If so, an event is added. */
  #checkErrorLimit(): boolean {
    const { aggregate } = this.#results
    const limit = this.#errorLimit
    const errorRate = limit === Infinity ? null : aggregate.figures.recentErrorRate()
    if (errorRate === null || errorRate <= limit) return false
    if (!this.#hasEvent('error-limit')) this.run.reportErrorLimit(aggregate.atMs, errorRate, limit)
    return true
  }

  /** The points that {@link end} needs. */
  history(): Promise<Point[]> {
    return this.scenario === '' ? this.#commits.history(this.#results.aggregate.atMs) : Promise.resolve([])
  }

  /** Ends the run. What is committed and stored afterwards is final. */
  end(history: Point[]): { summary: Summary; event: TaskReport } {
    const departure = this.#departure()
    if (departure !== null) this.run.interrupt(departure)
    const wasStopped = this.#results.end(departure !== null)
    if (wasStopped && this.run.state.refusal === undefined) this.#reportStop()
    for (const event of this.#results.takeEvents()) this.run.addEvent(event)
    const outcome = this.run.outcome()
    const { participants, events } = this.run.state
    const result = resultOf(
      { ...this.#stateWithoutResults(), events: [...this.#events, ...events] },
      this.#results.aggregate,
      [],
      {
        status: outcome.type,
        ...(outcome.type === 'failed' ? { failure: messageOfField(outcome, 'reason') } : {}),
        allowSaturated: this.#allowsSaturated,
        complete: !wasStopped && departure === null && participants.every((participant) => participant.hasFinalSample),
      },
    )
    const summary = withDiagnosis(result, this.run.state.run.spec, history)
    this.run.end(summary)
    const view = viewOfEnded(this.run.state.run, summary)
    this.#final = { summary, view: { ...view, events: latestEvents(summary.events).events } }
    return { summary, event: outcome.type === 'aborted' ? endReportOf(summary) : outcome }
  }

  /** Null if the run has failed or was aborted for a known cause, of which silent nodes are only a consequence. */
  #departure(): Interruption | null {
    const { type } = this.run.outcome()
    const known = interruptionsIn([...this.#events, ...this.run.state.events])
    const isExplained = type === 'failed' || (type === 'aborted' && !known.every(isDeparture))
    return isExplained ? null : this.#results.departure
  }

  /**
   * Adds the `stop-requested` event if it is missing. With `stop --all`, nodes stop without waiting for the master, so
   * the run can end before the master has added the event. A capacity search needs it to know that it must not
   * continue.
   */
  #reportStop(): void {
    const wasRequested = this.run.state.phase === 'stop' || wasStoppedDirectly(this.run.state)
    if (!wasRequested || this.#hasEvent('stop-requested')) return
    this.run.addEvent({ atMs: this.#results.aggregate.stoppedAtMs ?? 0, kind: 'stop-requested', detail: {} })
  }

  #hasEvent(wanted: RunEvent['kind']): boolean {
    return [...this.#events, ...this.run.state.events].some(({ kind }) => kind === wanted)
  }

  // ── Saving ──

  /** Whether something has changed since the last save, and cannot wait for the next one. */
  mustSave(isOver: boolean): boolean {
    return this.#mustSave || (this.#unsavedSeconds > 0 && (isOver || !this.#maySaveLater))
  }

  /** The view and the state of a second are most of a small run's work. A parent run needs each one of its scenarios. */
  get #maySaveLater(): boolean {
    const { isWatched } = this.#deps
    if (isWatched === undefined || this.scenario !== '' || this.run.state.phase !== 'run') return false
    if (this.#unsavedSeconds > MOST_UNSAVED_SECONDS) return false
    for (let i = 0; i < this.#unsavedSeconds; i++) if (isWatched(this.aggregate.atMs - 1000 * i)) return false
    return true
  }

  /**
   * Saves state, view, points and events: first to the cluster state, then to the task store. False if this node is no
   * longer master.
   */
  async save(cursor?: string): Promise<boolean> {
    const events = [...this.run.takeEvents(), ...this.#results.takeEvents()].sort((a, b) => a.atMs - b.atMs)
    const isNews = this.#mustSave || this.#final !== null
    this.#mustSave = false
    this.#unsavedSeconds = 0
    const compose = (): RunSnapshot => ({
      state: this.#saved(),
      view: this.scenario === '' ? this.#view() : placeholderView(this.run.state.run),
      summary: this.#final?.summary ?? null,
    })
    const isSaved = await this.#commits.write(events, compose, cursor).catch((error: unknown) => {
      this.run.putBack(events)
      this.#mustSave = true
      throw error
    })
    this.#savedView = null
    if (isNews) this.news++
    return isSaved
  }

  #view(): RunView {
    if (this.#final !== null) return this.#final.view
    this.period?.judge({ ...this.#stateWithoutResults(), allowSaturated: this.#allowsSaturated }, this.#errorLimit)
    const view = liveViewOf(this.run, this.#results, {
      events: this.#events,
      now: this.#deps.workDriver.clusterNow(),
      epoch: this.#deps.term.lease.epoch,
    })
    return this.scenario === '' ? withPeriod(view, this.period?.view) : view
  }

  #saved(): Unwritten<SavedRun> {
    return {
      ...this.#stateWithoutResults(),
      ...latestEvents(this.#events),
      ...this.#results.save(),
      active: this.run.state,
      savedAt: this.#deps.workDriver.clusterNow(),
      ...(this.scenario === '' || this.#final === null ? {} : { summary: this.#final.summary }),
    }
  }

  #stateWithoutResults(): Omit<RunState, 'aggregate'> {
    const { run, load, participants } = this.run.state
    return {
      version: this.#deps.version,
      run,
      load,
      lane: laneOfRun(participants)?.lane ?? '',
      nodes: participants.map((participant) => ({
        id: participant.id,
        name: participant.name,
        share: fractionOf(participant),
      })),
      events: this.#events,
    }
  }

  /** The data that this process needs in its next term to restore the run, if the cluster state has lost it. */
  memory(): RememberedRun | null {
    return this.#commits.memory(this.task, this.run.state.run)
  }
}
