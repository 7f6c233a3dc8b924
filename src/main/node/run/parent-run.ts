import type { RunAggregate } from '../../../shared/results/counting/aggregate.ts'
import { endedRun, viewOfEnded } from '../../../shared/results/views/run-view.ts'
import type { Run, RunView } from '../../../shared/results/run.ts'
import { ScenarioResults } from '../../../shared/results/scenarios/scenario-results.ts'
import { summarizeScenarios } from '../../../shared/results/scenarios/scenario-summary.ts'
import { viewOfScenarios } from '../../../shared/results/scenarios/scenario-view.ts'
import {
  restoreScenario,
  type ScenariosState,
  type ScenarioState,
} from '../../../shared/results/scenarios/scenarios-state.ts'
import type { Unwritten } from '../../../shared/results/verdict/run-state.ts'
import { ParentEvents } from '../../../shared/results/scenarios/parent-events.ts'
import type { Point, RunEvent, Summary } from '../../../shared/results/summary.ts'
import type { Task, TaskReport } from '../../../shared/task/task.ts'
import type { Snapshot } from '../../backend/cluster-state.ts'
import type { MasterDeps, RememberedRun } from '../common/driver.ts'
import type { ActiveRun } from './active-run.ts'
import { endReportOf } from './end-report.ts'
import { latestEvents } from './live-view.ts'
import type { Round } from './round.ts'
import type { RunArchive } from './run-archive.ts'
import { RunCommits, type RunSnapshot } from './run-commits.ts'
import { startTogether } from './run-start.ts'
import { mayAbort } from '../../../shared/task/thresholds/abort-rules.ts'
import { withDiagnosis } from '../../../shared/diagnosis/diagnose.ts'
import type { MonitoredSeries } from '../../../shared/results/counting/series/monitored-series.ts'
import { ParentPeriod, withPeriod, type RunPeriod } from './run-period.ts'
import { SEARCH_TAG } from '../../../shared/task/workload/task-load.ts'
import type { SummaryMeta } from '../../../shared/results/verdict/summarize.ts'
import { sum } from '../../../shared/sum.ts'
import { awaitsStart } from '../../../shared/task/load/waiting-load.ts'
import { stoppingThreshold } from '../../../shared/results/counting/figures/threshold-stop.ts'
import { scenarioNames } from '../../../shared/task/parts.ts'
import { expandedTask } from '../../../shared/task/scenarios/scenarios.ts'

/**
 * Saving a parent run costs as much as all its scenarios have changed, so that is done when a second is complete. Commands,
 * events and the ends of scenarios are saved in between, with a gap that grows with the number of scenarios.
 */
const SAVE_GAP = { fewScenarios: 8, msPerScenario: 20, mostMs: 500 }
/** The parent run is also saved if no second has become complete for this long, because a scenario is behind, ms. */
const STALLED_MS = 1500

/** What the parent run needs from the run of one scenario. `RunManager` implements it. */
export interface ScenarioRun {
  readonly scenario: string
  /** Missing if it ended before this term. */
  readonly run?: ActiveRun
  readonly aggregate: RunAggregate
  readonly period?: RunPeriod | null
  /** The same object until it is saved again. */
  readonly view: RunView
  /** As last saved. */
  readonly savedState: Unwritten<SavedScenario>
  /** Rises each time it is saved. */
  readonly revision: number
  /** Rises when it is saved with more than new seconds: after a command, a report of a node, or its end. */
  readonly news: number
  /** Null until its end is saved. */
  readonly summary: Summary | null
}

/** The parent run's state, which the master saves each second. Active scenario runs are saved separately. */
type SavedWhole = ScenariosState & {
  /** Number of samples counted in each scenario run, to compare two copies of the state. */
  collector: { taken: Record<string, number> }
  /** Cluster clock, ms. */
  savedAt: number
}

/**
 * The parent run of a task with several scenarios. No node executes it: its results are computed from the runs of the
 * scenarios, whose clocks start together. It ends when all of them have.
 */
export class ParentRun {
  /** The task as it was last read from the store; null before the first read. */
  task: Task | null = null
  readonly #deps: MasterDeps
  readonly #scenarios: readonly ScenarioRun[]
  readonly #results: ScenarioResults
  readonly #eventFilter: ParentEvents
  readonly #commits: RunCommits
  readonly #period = new ParentPeriod()
  #run: Run
  /** Events that could not be saved yet. */
  #unsaved: RunEvent[] = []
  /** How far the scenario runs were when this parent run was last saved, and when that was (monotonic ms). */
  #followed = { revision: -1, news: -1, at: -Infinity }
  #final: { view: RunView; summary: Summary } | null = null
  /** Results of scenario runs that have ended, as saved with the parent run. */
  readonly #ended = new Map<ScenarioRun, object>()

  /** @param scenarios in the order of the task. */
  constructor(
    run: Run,
    scenarios: readonly ScenarioRun[],
    deps: MasterDeps,
    former?: { saved: SavedWhole; revision: number; cursor: string },
  ) {
    this.#run = run
    this.#scenarios = scenarios
    this.#deps = deps
    this.#results = new ScenarioResults(
      run.spec,
      scenarios.map(({ scenario: name, aggregate }) => ({ name, aggregate })),
      former?.saved.aggregate,
    )
    this.#commits = new RunCommits(
      run,
      deps,
      former === undefined ? undefined : { ...former, events: former.saved.events },
    )
    this.#eventFilter = new ParentEvents(this.#commits.events)
  }

  /**
   * Continues a parent run from what the previous master committed. `scenarioRun` is called for each scenario that was
   * saved separately. Returns null if the run of a scenario is lost.
   */
  static restore(
    { revision, cursor, state }: Snapshot['aggregates'][number],
    scenarioRun: (name: string, index: number) => ScenarioRun | null,
    deps: MasterDeps,
  ): ParentRun | null {
    const saved = JSON.parse(state) as SavedWhole
    const names = scenarioNames(saved.run.spec)
    const scenarios = names.map((name, index) => {
      const ended = saved.scenarios.find((scenario) => scenario.name === name)
      return ended === undefined ? scenarioRun(name, index) : endedScenario(ended)
    })
    if (!scenarios.every((scenario) => scenario !== null)) return null
    const whole = new ParentRun(saved.run, scenarios, deps, { saved, revision, cursor })
    whole.task = whole.#commits.restoreFromMemory(state)
    return whole
  }

  get run(): Run {
    return this.#run
  }

  get monitored(): MonitoredSeries | null {
    return this.#results.gauges.monitored
  }

  get archive(): RunArchive {
    return this.#commits.archive
  }

  /**
   * Starts all scenarios at the same instant, when all nodes are ready for all of them. `isSynced`: whether the elapsed
   * time of a run is known.
   */
  prepareStart(round: Round, isSynced: (run: ActiveRun) => boolean): void {
    const runs = this.#scenarios.flatMap(({ run }) => (run?.state.run.endedAt === null ? [run] : []))
    if (runs.some(({ state }) => state.phase === 'prepare') && runs.every(isSynced))
      startTogether(runs, this.#scenarios.length, round, this.monitored)
  }

  /** Starts the load of each scenario whose `after` have all ended, unless the run is being stopped. */
  startFollowers(round: Round, isSynced: (run: ActiveRun) => boolean): void {
    const hasEnded = (name: string): boolean =>
      this.#scenarios.some(({ scenario, summary }) => scenario === name && summary !== null)
    const due = this.#waiting.filter((run) => run.state.run.spec.load.after!.every(hasEnded) && isSynced(run))
    if (due.length === 0 || this.task?.status === 'pending-stop') return
    // The last second of a scenario is not closed yet for the whole run, so its thresholds have not seen it.
    if (this.mustStop(stoppingThreshold(expandedTask(this.#run.spec), this.#results.figures, true))) return
    const leadMs = Math.max(...due.map(({ state }) => round.leadTimes(state).commandMs))
    for (const run of due) run.startHeld(round.now, leadMs)
  }

  /** The runs of the scenarios that wait for the end of others. */
  get #waiting(): ActiveRun[] {
    return this.#scenarios.flatMap(({ run }) =>
      run?.state.phase === 'run' && run.state.run.endedAt === null && awaitsStart(run.state.load) ? [run] : [],
    )
  }

  /** Whether it is time to {@link save}, see {@link SAVE_GAP}. */
  get mustSave(): boolean {
    const [now, before] = [this.#progress, this.#followed]
    if (this.isOver || this.#results.hasCompleteSecond) return true
    const gapMs = Math.min(SAVE_GAP.mostMs, (this.#scenarios.length - SAVE_GAP.fewScenarios) * SAVE_GAP.msPerScenario)
    return now.revision !== before.revision && now.at - before.at >= (now.news === before.news ? STALLED_MS : gapMs)
  }

  get #progress(): { revision: number; news: number; at: number } {
    return {
      revision: sum(this.#scenarios.map(({ revision }) => revision)),
      news: sum(this.#scenarios.map(({ news }) => news)),
      at: this.#deps.monotonic(),
    }
  }

  /**
   * Whether all scenarios have to be stopped. That is the case if one of them cannot be executed, or if the task has
   * `abortOnFail` and one of its thresholds fails. The thresholds of a scenario are checked by its own run. Scenarios
   * that wait for others must not begin once any scenario was stopped or aborted.
   */
  mustStop(failingNow: string | null = null): boolean {
    const active = this.#scenarios.filter(({ summary }) => summary === null)
    if (active.every(({ run }) => run?.state.phase === 'stop')) return false
    const { spec, stoppedBy } = this.#run
    if (stoppedBy !== undefined || this.#scenarios.some(({ summary }) => summary?.status === 'failed')) return true
    if (this.#waiting.length > 0 && this.#scenarios.some(wasCutShort)) return true
    const failing =
      mayAbort(spec) && !(SEARCH_TAG in spec.tags) ? (failingNow ?? this.#results.figures.failingThreshold) : null
    if (failing !== null) this.#run = { ...this.#run, stoppedBy: failing }
    return failing !== null
  }

  /** Whether all scenario runs have ended. */
  get isOver(): boolean {
    return this.#scenarios.every(({ summary }) => summary !== null)
  }

  /** The points that {@link end} needs. */
  history(): Promise<Point[]> {
    return this.#commits.history(this.#results.figures.atMs)
  }

  /** Ends the run. What is committed and stored afterwards is final. */
  end(history: Point[]): { summary: Summary; event: TaskReport } {
    const run = this.#run
    const result = summarizeScenarios(
      this.#results,
      { ...this.#meta, points: [] },
      this.#scenarios.flatMap(({ scenario: name, summary: own }) => (own === null ? [] : [{ name, summary: own }])),
    )
    const summary = withDiagnosis(result, run.spec, history)
    this.#run = endedRun(run, summary)
    const view = viewOfEnded(this.#run, summary)
    this.#final = { summary, view: { ...view, events: latestEvents(summary.events).events } }
    return { summary, event: endReportOf(summary) }
  }

  /** As `RunManager.save`: closes seconds, and saves everything. False if this node is no longer master. */
  async save(): Promise<boolean> {
    const progress = this.#progress
    this.#commits.add(this.#results.closeSeconds())
    const scenarios = this.#scenarios.map(({ scenario: name, view }) => ({ name, events: view.events }))
    const events = [...this.#unsaved, ...this.#results.takeEvents(), ...this.#eventFilter.add(scenarios)]
    events.sort((a, b) => a.atMs - b.atMs)
    this.#unsaved = []
    if (this.#final === null) this.#run = { ...this.#run, ...progressOf(this.#scenarios) }
    const isSaved = await this.#commits
      .write(events, () => this.#snapshot())
      .catch((error: unknown) => {
        this.#unsaved = events
        throw error
      })
    if (isSaved) this.#followed = progress
    return isSaved
  }

  get #meta(): Pick<SummaryMeta, 'version' | 'run' | 'events' | 'allowSaturated'> {
    const allowSaturated = this.#deps.allowSaturated || this.task?.allowSaturatedIn === this.#run.id
    return { version: this.#deps.version, run: this.#run, events: this.#commits.events, allowSaturated }
  }

  #snapshot(): RunSnapshot {
    const { events } = this.#commits
    const own: Unwritten<Omit<SavedWhole, 'scenarios'>> = {
      version: this.#deps.version,
      run: this.#run,
      load: this.#results.load,
      lane: '',
      nodes: [],
      ...latestEvents(events),
      aggregate: this.#results.save(),
      collector: {
        taken: Object.fromEntries(this.#scenarios.map((scenario) => [scenario.scenario, samplesIn(scenario)])),
      },
      savedAt: this.#deps.workDriver.clusterNow(),
    }
    const scenarios = this.#scenarios.map(({ scenario: name, view }) => ({ name, view }))
    const ended = this.#scenarios.map((scenario) => (scenario.summary === null ? null : this.#endedState(scenario)))
    return {
      state: { ...own, scenarios: ended.filter((state) => state !== null) },
      storedState: {
        ...own,
        scenarios: this.#scenarios.map((one, i) => ended[i] ?? { name: one.scenario, state: one.savedState }),
      },
      view:
        this.#final?.view ??
        withPeriod(
          viewOfScenarios(this.#run, this.#results, scenarios, latestEvents(events).events),
          this.#period.view(this.#meta, this.#scenarios, this.#results.gauges),
        ),
      summary: this.#final?.summary ?? null,
    }
  }

  #endedState(scenario: ScenarioRun): object {
    return this.#ended.getOrInsertComputed(scenario, () => endedState(scenario))
  }

  /** The data that this process needs in its next term to restore the run, if the cluster state has lost it. */
  memory(): RememberedRun | null {
    return this.#commits.memory(this.task, this.#run)
  }
}

/** Whether this is the saved state of a run with several scenarios. */
export function isParentState(state: string): boolean {
  return state.includes(',"scenarios":[') && 'scenarios' in (JSON.parse(state) as object)
}

/** The saved state of a scenario run, in which the summary is part of the state. */
type SavedScenario = ScenarioState['state'] & Pick<ScenarioState, 'summary'>

/** Restores a scenario run that has ended from its saved state. Returns null if it has not ended. */
export function endedScenario({ name, state, summary }: ScenarioState): ScenarioRun | null {
  if (summary === undefined) return null
  const view = { ...viewOfEnded(state.run, summary), events: latestEvents(summary.events).events }
  const { aggregate } = restoreScenario({ name, state })
  return { scenario: name, aggregate, view, savedState: { ...state, summary }, revision: 0, news: 0, summary }
}

/** Parses the separately saved state of a scenario run. */
export function savedScenario(name: string, savedState: string): ScenarioState {
  const { summary, ...state } = JSON.parse(savedState) as SavedScenario
  return { name, state, ...(summary === undefined ? {} : { summary }) }
}

/** The data that the parent run needs from an ended scenario run. */
function endedState({ scenario, savedState }: ScenarioRun): object {
  const { version, run, load, lane, nodes, events, aggregate: results, summary } = savedState
  const aggregate = typeof results === 'string' ? results : results.toJSON()
  return Object.freeze({ name: scenario, state: { version, run, load, lane, nodes, events, aggregate }, summary })
}

/** The stop that follows from these reaches the other scenarios only through the task store, a moment later. */
function wasCutShort({ aggregate, summary, view }: ScenarioRun): boolean {
  return (
    summary?.status === 'aborted' ||
    aggregate.scriptFailure?.endsRun === true ||
    (mayAbort(view.run.spec) && aggregate.figures.failingThreshold !== null) ||
    // Nodes that have finished their part of this scenario can still execute the next one.
    view.events.some(
      ({ kind, detail }) => kind === 'error-limit' || (kind === 'stop-requested' && detail['cause'] !== 'no-node-left'),
    )
  )
}

function samplesIn({ run, aggregate }: ScenarioRun): number {
  return run === undefined
    ? aggregate.nextSecond
    : run.state.participants.reduce((sum, { countedSamples }) => sum + countedSamples, 0)
}

function progressOf(scenarios: readonly ScenarioRun[]): Pick<Run, 'status' | 'startedAt'> {
  const runs = scenarios.map(({ view }) => view.run)
  const active = runs.filter(({ endedAt }) => endedAt === null)
  const isAll = (status: Run['status']): boolean => active.length > 0 && active.every((run) => run.status === status)
  return {
    status: isAll('starting') ? 'starting' : isAll('stopping') ? 'stopping' : 'running',
    startedAt: Math.min(...runs.map(({ startedAt }) => startedAt)),
  }
}
