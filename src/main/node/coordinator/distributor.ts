import { distinctNames, namesText } from '../../../shared/cluster/node-names.ts'
import { NO_NODE_MS, START_KEPT_MS } from '../../../shared/cluster/timings.ts'
import { isMeantFor } from '../../../shared/cluster/load-nodes.ts'
import { texts, type Text } from '../../../shared/messages/message.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { AppError, detailedReasonOf } from '../../../shared/errors.ts'
import { newRun } from '../../../shared/results/views/run-view.ts'
import type { Run } from '../../../shared/results/run.ts'
import { executedParts, partIds, parentOfPart, type TaskPart } from '../../../shared/task/scenarios/scenario-parts.ts'
import type { Starter, Task, TaskReport } from '../../../shared/task/task.ts'
import { isLive } from '../../../shared/task/running/transition.ts'
import type { MasterDeps } from '../common/driver.ts'
import { bootKey, PROTOCOL } from '../common/process.ts'
import type { ClusterNodes } from '../master/cluster-nodes.ts'
import { ManifestCommits } from '../master/manifest-commits.ts'
import type { NodeSettings } from '../master/node-commands.ts'
import {
  executingParticipants,
  fractionOf,
  hasApplied,
  openedRun,
  participantOf,
  type ActiveRunState,
} from '../run/active-run-state.ts'
import type { ActiveRun } from '../run/active-run.ts'
import { Round } from '../run/round.ts'
import type { RunClock } from '../run/run-clock.ts'
import { RunManager } from '../run/run-manager.ts'
import { ParentRun } from '../run/parent-run.ts'
import type { EndedRuns } from './ended-runs.ts'
import { ManifestWriter } from './manifest-writer.ts'
import { waitingLoad } from '../../../shared/task/workload/task-load.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/**
 * After reporting a command as done, the master waits this long before it reports it again, ms. Meanwhile the command
 * can still appear in a list of pending tasks that was read before the report.
 */
const REPORT_AGAIN_MS = 3000

/** The runs of a term. */
interface Runs {
  /** Active runs by id, including those that the previous master began. */
  active: Map<string, RunManager>
  /** The parent runs of tasks with several scenarios, by id. Each scenario has a run of its own in `active`. */
  wholes: Map<string, ParentRun>
  ended: EndedRuns
  clock: Pick<RunClock, 'isSynced'>
  /** Called when a run has something to save. */
  onChange: () => void
}

/**
 * Turns the pending commands of tasks into instructions for the nodes (manifests). Each round compares the desired
 * state with the current one, and writes manifests only if they differ. So no command is executed twice, even after a
 * change of master.
 */
export class Distributor {
  readonly #deps: MasterDeps
  readonly #nodes: ClusterNodes
  readonly #settings: NodeSettings
  readonly #runs: Runs
  readonly #commits: ManifestCommits
  readonly #manifests: ManifestWriter
  /** All runs of this term, including ended ones: an outdated command must not start one of them again. */
  readonly #seenRunIds: Set<string>
  /** For each task, the revision of the last command that was reported as done, and when (monotonic ms). */
  readonly #reported = new Map<string, { revision: number; at: number }>()
  /** For each task whose start waits for a node, its run and since when (monotonic ms). */
  readonly #waiting = new Map<string, { runId: string; since: number }>()
  /** A pending task is looked at in each round, but divided into its scenarios only once. */
  readonly #parts = new WeakMap<Task, TaskPart[]>()

  constructor(deps: MasterDeps, nodes: ClusterNodes, settings: NodeSettings, runs: Runs) {
    this.#deps = deps
    this.#nodes = nodes
    this.#settings = settings
    this.#runs = runs
    this.#commits = new ManifestCommits(deps)
    this.#manifests = new ManifestWriter(this.#commits, nodes, settings)
    this.#seenRunIds = new Set([...runs.active.keys(), ...runs.wholes.keys()])
  }

  /** Revision of the manifests in force. */
  get revision(): number {
    return this.#commits.revision
  }

  /** The highest revision that was ever tried, and the manifests as last written. */
  get memory(): ManifestCommits['memory'] {
    return this.#commits.memory
  }

  /** One round. `pending`: tasks with a command to carry out. */
  async distribute(pending: readonly Task[]): Promise<void> {
    if (!this.#nodes.hasMemberList) return
    await this.#loadTasks()
    const round = this.#round()
    for (const task of pending) await this.#apply(task, round)
    const runs = this.#changeableRuns()
    for (const run of runs) run.readReports(round)
    this.#stopOutdated(round)
    if ((await this.#giveUpLost(round)) === 'fenced') return
    const isSynced = (run: ActiveRun): boolean => this.#runs.clock.isSynced(run)
    for (const whole of this.#runs.wholes.values()) whole.startFollowers(round, isSynced)
    for (const run of runs) run.next(round)
    for (const whole of this.#runs.wholes.values()) whole.prepareStart(round, isSynced)
    if ((await this.#manifests.write(this.#all(), round.now)) === 'fenced') return
    for (const task of pending) await this.#reportCarriedOut(task)
  }

  #all(): ActiveRun[] {
    return [...this.#runs.active.values()].map(({ run }) => run)
  }

  #round(): Round {
    const { workDriver, strategy, rebalance, timings } = this.#deps
    const now = workDriver.clusterNow()
    return new Round({
      now,
      // The runs of all masters are ordered by one clock. On a single machine, that clock stands still during a sleep.
      wall: timings.runLeaseMs === Infinity ? Date.now() : Math.round(now),
      nodes: this.#nodes,
      settings: this.#settings,
      rebalance,
      stamp: this.#commits.stamp,
      strategy,
      self: workDriver.info.id,
      runs: this.#all().map(({ state }) => state),
    })
  }

  /** Reads the tasks of runs taken over from the previous master, which saved only the task ids. */
  async #loadTasks(): Promise<void> {
    for (const manager of this.#runs.active.values())
      manager.task ??= await this.#deps.tasks.task(manager.run.state.run.taskId)
    for (const whole of this.#runs.wholes.values()) whole.task ??= await this.#deps.tasks.task(whole.run.taskId)
  }

  #changeableRuns(): RunManager[] {
    return [...this.#runs.active.values()].filter((manager) => this.#isChangeable(manager) && !manager.mayHaveFinished)
  }

  /**
   * A run can be changed only if its elapsed time is known, because each change is scheduled for a time in the run.
   * Runs that have ended are still listed while their results are stored, and must not be changed.
   */
  #isChangeable({ run }: RunManager): boolean {
    return run.state.run.endedAt === null && this.#runs.clock.isSynced(run)
  }

  /**
   * Stops runs whose task has started another run since. They can reappear when the cluster state is restored from an
   * older copy.
   */
  #stopOutdated(round: Round): void {
    for (const manager of this.#changeableRuns())
      if (manager.task !== null && manager.task.runId !== manager.run.state.run.id) manager.stop(manager.task, round)
  }

  /** Applies the command of a task, if its runs can be changed now. */
  async #apply(task: Task, round: Round): Promise<void> {
    const whole = this.#runs.wholes.get(task.runId ?? '')
    const commands = this.#commandsOf(task)
    if (commands.length === 0 && whole === undefined) {
      if (task.status === 'pending-run') return this.#start(task, round)
      return isLive(task.status) ? this.#endOrphaned(task) : undefined
    }
    if (whole !== undefined) keepNewest(whole, task)
    for (const { manager, command } of commands) {
      keepNewest(manager, command)
      if (!this.#isChangeable(manager)) continue
      if (command.status === 'pending-rate-change') manager.changeLoad(command, round)
      if (command.status === 'pending-stop') manager.stop(command, round)
    }
  }

  /** The active runs of a task, each with its command. A task with scenarios has one run per scenario. */
  #commandsOf(task: Task): { manager: RunManager; command: Task }[] {
    return this.#partsOf(task).flatMap(({ task: command }) => {
      const manager = this.#runs.active.get(command.runId ?? '')
      return manager === undefined ? [] : [{ manager, command }]
    })
  }

  #partsOf(task: Task): TaskPart[] {
    return this.#parts.getOrInsertComputed(task, executedParts)
  }

  async #start(task: Task, round: Round): Promise<void> {
    const { active, wholes, ended } = this.#runs
    if (
      task.runId === null ||
      this.#seenRunIds.has(task.runId) ||
      [task.runId, ...partIds(task.runId, task.spec)].some((runId) => ended.status(runId) !== null)
    )
      return
    if (task.isOfOtherRelease) return this.#fail(task, msg('release.otherStarter', { release: PROTOCOL.release }))
    const starter = starterOf(task, task.runId)
    if (round.now - (starter?.storedAt ?? Infinity) > START_KEPT_MS)
      return this.#fail(task, msg('run.startTooOld', { seconds: START_KEPT_MS / 1000 }))
    if (!round.usable().some((node) => isMeantFor(node, starter))) return this.#waitForNode(task, task.runId, round)
    this.#waiting.delete(task.id)
    for (const other of active.values()) if (isRunOf(other.run.state.run, task)) other.task = task
    this.#seenRunIds.add(task.runId)
    try {
      const managers = this.#partsOf(task).map((part) => this.#open(part, task.runId!, round))
      const whole = hasScenarios(task.spec) ? this.#openWhole(task, task.runId, managers, round) : null
      // Save the runs before any node gets them in its manifest, so that the next master can find them.
      for (const run of [...managers, ...(whole === null ? [] : [whole])])
        if (!(await run.save())) return this.#deps.term.fenced()
      if (whole !== null) wholes.set(task.runId, whole)
      for (const manager of managers) active.set(manager.run.state.run.id, manager)
    } catch (error) {
      if (!(error instanceof AppError) || error.code !== 'bad-input') {
        this.#seenRunIds.delete(task.runId)
        throw error // cluster state or task store unreachable: tried again
      }
      await this.#fail(task, detailedReasonOf(error))
    }
  }

  /** Fails a start for which no node comes in time. Otherwise its load would begin when nobody expects it any more. */
  async #waitForNode(task: Task, runId: string, round: Round): Promise<void> {
    const now = this.#deps.monotonic()
    if (this.#waiting.get(task.id)?.runId !== runId) this.#waiting.set(task.id, { runId, since: now })
    if (now - this.#waiting.get(task.id)!.since < NO_NODE_MS) return
    const drained = this.#nodes
      .known()
      .filter(
        (node) => isMeantFor(node, starterOf(task, runId)) && round.isDrained({ nodeId: node.id, boot: node.boot }),
      )
    const first = msg('run.noNodeInTime', { seconds: NO_NODE_MS / 1000 })
    const second = drained.length === 0 ? msg('run.addWorker') : msg('run.resumeFirst', { names: namesText(drained) })
    await this.#fail(task, msg('text.sentences', { first, second }))
    this.#waiting.delete(task.id)
  }

  async #fail(task: Task, reason: Text): Promise<void> {
    await this.#deps.tasks.change(task.id, { type: 'failed', ...runOf(task), ...texts({ reason }) })
  }

  #openWhole(task: Task, runId: string, managers: readonly RunManager[], { wall }: Round): ParentRun {
    const whole = new ParentRun(newRun(task, runId, wall), managers, this.#deps)
    whole.task = task
    return whole
  }

  #open(part: TaskPart, wholeId: string, round: Round): RunManager {
    const manager = new RunManager(firstStateOf(part, wholeId, round), this.#deps, this.#runs.onChange)
    manager.task = part.task
    round.include(manager.run.state)
    return manager
  }

  /**
   * Aborts a task whose run no longer exists. Reads the task again first, because the run may just have ended. If this
   * master has already seen or stored the run, the task store has lost data. The master then ends its term, and the
   * next term starts from the remaining data.
   */
  async #endOrphaned(task: Task): Promise<void> {
    const status = this.#runs.ended.status(task.runId ?? '')
    if (status === 'pending') return
    const now = await this.#deps.tasks.task(task.id)
    if (now?.revision !== task.revision || now.status !== task.status) return
    if (status === 'stored' || this.#seenRunIds.has(task.runId ?? '')) return this.#deps.term.fenced()
    const hasBegun = task.status !== 'pending-stop' || (await this.#deps.tasks.run(task.runId ?? '')) !== null
    const reason = hasBegun ? msg('run.lost') : msg('run.notBegun')
    await this.#deps.tasks.change(task.id, { type: 'aborted', ...runOf(task), ...texts({ reason }) })
  }

  /**
   * Removes lost nodes from the cluster if they have work or a user has asked for it, except those that turn out to be
   * alive. Only then may others get their work.
   */
  async #giveUpLost(round: Round): Promise<'done' | 'fenced'> {
    const dismissed = this.#nodes.takeDismissed()
    for (;;) {
      const executing = new Set(
        this.#changeableRuns().flatMap(({ run }) => executingParticipants(run.state).map(bootKey)),
      )
      const lost = this.#nodes.lost().filter((node) => executing.has(bootKey(node)) || dismissed.has(node.nodeId))
      if (lost.length === 0) return 'done'
      const outcome = await this.#manifests.write(this.#all(), round.now, lost)
      if (outcome === 'fenced') return outcome
      if (typeof outcome === 'object') this.#nodes.markAlive(outcome.alive)
      else {
        this.#markLost(lost, round)
        dismissed.clear()
      }
    }
  }

  #markLost(lost: readonly { nodeId: string; boot: string }[], { now }: Round): void {
    const keys = new Set(lost.map(bootKey))
    for (const { run } of this.#changeableRuns())
      for (const node of executingParticipants(run.state)) if (keys.has(bootKey(node))) run.giveUp(node, now)
    for (const { nodeId } of lost) this.#nodes.countLoss(nodeId)
  }

  /**
   * Reports a command as carried out after all nodes have followed it, never before. If the user has given another
   * command since, the next round carries that out.
   */
  async #reportCarriedOut(task: Task): Promise<void> {
    const commands = this.#commandsOf(task)
    if (commands.length === 0 || !commands.every(isCarriedOut) || this.#hasReported(task)) return
    if (task.status === 'pending-run') await this.#report(task, { type: 'started', ...runOf(task) })
    if (task.status === 'pending-rate-change')
      await this.#report(task, { type: 'rate-changed', ...runOf(task), ...ratesOf(task), revision: task.revision })
  }

  /**
   * Whether the command was reported as carried out within the last `REPORT_AGAIN_MS`. If the store still lists it
   * after that time, the store has lost the report.
   */
  #hasReported({ id, revision }: Task): boolean {
    const reported = this.#reported.get(id)
    return reported?.revision === revision && this.#deps.monotonic() - reported.at < REPORT_AGAIN_MS
  }

  async #report({ id: taskId, revision }: Task, event: TaskReport): Promise<void> {
    await this.#deps.tasks
      .change(taskId, event)
      .then((task) => {
        this.#reported.set(taskId, { revision, at: this.#deps.monotonic() })
        const whole = this.#runs.wholes.get(task.runId ?? '')
        if (whole !== undefined) whole.task = task
        for (const { manager, command } of this.#commandsOf(task)) manager.task = command
      })
      .catch((error: unknown) => {
        if (!(error instanceof AppError) || error.code !== 'conflict') throw error
      })
  }
}

/** Keeps the newer of two versions of a task, because the list of pending tasks can be outdated. */
function keepNewest(run: { task: Task | null }, task: Task): void {
  if (task.revision >= (run.task?.revision ?? 0)) run.task = task
}

function isRunOf({ taskId }: Run, { id }: Task): boolean {
  return taskId === id || parentOfPart(taskId)?.id === id
}

/** Whether all nodes follow the command. */
function isCarriedOut({ manager, command }: { manager: RunManager; command: Task }): boolean {
  const { state } = manager.run
  return state.command === null && (command.status !== 'pending-rate-change' || hasApplied(state, command))
}

function ratesOf({ wantedRate, wantedRates }: Task): { rate?: number; rates?: Record<string, number> } {
  const rates = Object.entries(wantedRates ?? {}).map(([name, { rate }]) => [name, rate] as const)
  return {
    ...(wantedRate === null ? {} : { rate: wantedRate }),
    ...(wantedRates === undefined ? {} : { rates: Object.fromEntries(rates) }),
  }
}

function starterOf({ starter }: Task, runId: string | null): Starter | undefined {
  return starter?.runId === runId ? starter : undefined
}

function runOf({ runId }: Task): { runId?: string } {
  return runId === null ? {} : { runId }
}

/**
 * Creates the state of a new run. Divides its load among the usable nodes. Throws AppError `bad-input` if the load has
 * no end, or if no node may execute any of it.
 */
export function firstStateOf(part: TaskPart, wholeId: string, round: Round): ActiveRunState {
  const { scenario, task, numberings, plannedStartMs } = part
  const opened = openedRun(task, task.runId ?? wholeId, round.now, round.wall)
  const scenarioOf = scenario === null ? {} : { scenarioOf: { runId: wholeId, name: scenario } }
  const required = task.requiredWorkers?.runId === wholeId ? { requiredWorkers: task.requiredWorkers } : {}
  const planned = plannedStartMs === undefined ? opened.load : waitingLoad(task.spec, plannedStartMs())
  const load = numberings ? { ...planned, numberings: numberings() } : planned
  const starter = starterOf(task, wholeId)
  const state = { ...opened, ...required, ...(starter && { starter }), load, run: { ...opened.run, ...scenarioOf } }
  const nodes = round.usableFor(state)
  const shares = round.firstShares(nodes, state)
  const names = distinctNames(nodes)
  const participants = nodes
    .map(({ id, boot }, index) => participantOf({ id, boot, name: names.get(id)! }, shares[index] ?? [], round.now))
    .filter((participant) => fractionOf(participant) > 0)
  if (participants.length === 0) throw new AppError('bad-input', msg('run.noCapacity'))
  return { ...state, participants, dividedAmong: participants.length }
}
