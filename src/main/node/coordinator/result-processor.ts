import type { Intent } from '../../../shared/cluster/cluster.ts'
import type { Run } from '../../../shared/results/run.ts'
import type { MasterDeps } from '../common/driver.ts'
import type { RunManager } from '../run/run-manager.ts'
import type { Result } from '../run/collector.ts'
import type { ParentRun } from '../run/parent-run.ts'
import type { EndedRuns } from './ended-runs.ts'

interface Runs {
  /** Active runs by id. */
  active: Map<string, RunManager>
  /** Active runs of tasks with several scenarios, by id. */
  wholes: Map<string, ParentRun>
  ended: EndedRuns
}

interface Hooks {
  /** Revision of the manifests in force. */
  revision: () => number
  /** Called when a run is over and can be removed from the manifests. */
  onEnd: () => void
  /** Receives the users' commands that arrive together with samples. */
  onCommands: (commands: Intent[]) => void
}

/**
 * Adds the nodes' samples to the counts of the runs, closes complete seconds, commits the views for the screens, and
 * ends runs. It has a loop of its own, so that results and commands cannot delay each other.
 */
export class ResultProcessor {
  readonly #deps: MasterDeps
  readonly #runs: Map<string, RunManager>
  readonly #wholes: Map<string, ParentRun>
  readonly #ended: EndedRuns
  readonly #hooks: Hooks
  /** Ids of runs whose samples were read while they were not active. */
  readonly #skipped = new Set<string>()
  #cursor = ''
  /** Ids of runs that had more samples than the last poll returned. */
  #behind: readonly string[] = []

  constructor(deps: MasterDeps, { active, wholes, ended }: Runs, hooks: Hooks) {
    this.#deps = deps
    this.#runs = active
    this.#wholes = wholes
    this.#ended = ended
    this.#hooks = hooks
    // Until the first poll, it is unknown what has happened to the runs of the previous master.
    for (const manager of active.values()) manager.noteBacklog(true)
  }

  /** Whether the next round has work to do at once. */
  get isBehind(): boolean {
    return this.#behind.length > 0 || [...this.#runs.values()].some(({ hasMoreToClose }) => hasMoreToClose)
  }

  /** One round. It handles one piece of a backlog, so its time and memory do not depend on the length of the backlog. */
  async process(): Promise<void> {
    const unfinished = [...this.#runs.values()].filter(({ hasMoreToClose }) => hasMoreToClose)
    if (unfinished.length > 0) return this.#advanceAll(unfinished)
    const { cluster, term } = this.#deps
    const revision = this.#hooks.revision()
    if ([...this.#skipped].some((runId) => this.#runs.has(runId))) this.#readSkipped()
    const polled = await cluster.poll(term.lease, this.#cursor).catch((error: unknown) => {
      // After a restart of Redis, workers resend the samples that it lost. If its clock was also set back, these
      // samples are stored before our read position, so read from the start.
      this.#readAgain()
      throw error
    })
    // A lower revision means that the cluster state has lost data, possibly manifests that all nodes are waiting for.
    // End the term, so that a new one starts from what is left.
    if (!polled.ok || polled.value.revision < revision) return term.fenced()
    const { cursor, results, behind, intents } = polled.value
    this.#cursor = cursor
    if (intents.length > 0) this.#hooks.onCommands(intents)
    this.#behind = behind
    for (const [runId, manager] of this.#runs) manager.noteBacklog(behind.includes(runId))
    const hasHoles = !this.#add(results)
    // Skipped samples must stay in the cluster state, which deletes those before the saved cursor.
    if (hasHoles) this.#cursor = ''
    try {
      await this.#advanceAll([...this.#runs.values()])
    } finally {
      if (hasHoles) this.#readAgain()
    }
  }

  async #advanceAll(managers: readonly RunManager[]): Promise<void> {
    for (const manager of managers) await this.#advance(manager)
    for (const whole of [...this.#wholes.values()]) if (whole.mustSave) await this.#advanceWhole(whole)
    await this.#ended.storeAndCleanUp()
  }

  /** Adds all samples to their runs. False if some numbers were skipped. */
  #add(results: readonly Result[]): boolean {
    const now = this.#deps.now()
    for (const { runId } of results) if (!this.#runs.has(runId)) this.#skipped.add(runId)
    return !results.map((result) => this.#runs.get(result.runId)?.add(result, now)).includes(false)
  }

  /**
   * Reads from the start again, to get samples that arrived before their run was active on this master. That happens
   * when the cluster state loses a run that nodes are executing.
   */
  #readSkipped(): void {
    this.#cursor = ''
    this.#skipped.clear()
  }

  /** Reads all samples again from the start. Those already counted are recognised by their numbers. */
  #readAgain(): void {
    this.#cursor = ''
    for (const manager of this.#runs.values()) manager.readAgain()
  }

  async #advance(manager: RunManager): Promise<void> {
    const now = this.#deps.workDriver.clusterNow()
    const isBehind = this.#behind.includes(manager.run.state.run.id)
    if (!isBehind) manager.run.giveUpOverdue(now)
    const isOver = !isBehind && manager.run.isOver(now)
    const seconds = manager.closeSeconds(this.#deps.now(), isOver, isBehind ? this.#scenariosReadMs(manager) : 0)
    if (seconds > 0 && manager.mustStop()) await this.#stop(manager.run.state.run)
    if (manager.mustSave(isOver) && !(await manager.save(this.#cursor))) return this.#deps.term.fenced()
    if (isOver && !manager.hasMoreToClose) await this.#end(manager)
  }

  /** How far the scenarios of the same parent run have been read, ms of the run; 0 for a run without scenarios. */
  #scenariosReadMs(manager: RunManager): number {
    const parentOf = ({ run }: RunManager): string | undefined => run.state.run.scenarioOf?.runId
    if (parentOf(manager) === undefined) return 0
    const scenarios = [...this.#runs.values()].filter((other) => parentOf(other) === parentOf(manager))
    return Math.max(...scenarios.map(({ reportedMs }) => reportedMs))
  }

  async #advanceWhole(whole: ParentRun): Promise<void> {
    if (!(await whole.save())) return this.#deps.term.fenced()
    if (whole.mustStop()) await this.#stop(whole.run)
    if (!whole.isOver) return
    const { summary, event } = whole.end(await whole.history())
    const { id } = whole.run
    this.#ended.add(id, whole.archive, await whole.archive.close(summary, event))
    if (!(await whole.save())) return this.#deps.term.fenced()
    this.#wholes.delete(id)
  }

  /** Stops a run with the same command as a user. If the task store is unreachable, this is retried a second later. */
  async #stop({ id: runId, taskId }: Run): Promise<void> {
    await this.#deps.tasks.change(taskId, { type: 'stop', runId }).catch(() => undefined)
  }

  /** Writes to the task store first, so that the summary is there when screens show the run as ended. */
  async #end(manager: RunManager): Promise<void> {
    const { summary, event } = manager.end(await manager.history())
    const runId = manager.run.state.run.id
    this.#ended.add(runId, manager.archive, await manager.archive.close(summary, event))
    if (!(await manager.save(this.#cursor))) return this.#deps.term.fenced()
    this.#runs.delete(runId)
    this.#hooks.onEnd()
  }
}
