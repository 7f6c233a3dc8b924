import type { WorkReport } from '../../../shared/cluster/cluster.ts'
import type { WorkNodeDriver } from '../common/driver.ts'
import { bootKey } from '../common/process.ts'
import type { ClusterNodes } from '../master/cluster-nodes.ts'
import { hasBegun, type Participant } from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'

/** A larger difference in time means that a clock was changed, and is not just a measuring error, ms. */
const STEP_MS = 100
/**
 * How much reported start times may differ, because nodes know the cluster's clock less exactly over a slow connection,
 * ms.
 */
const DRIFT_MS = 500
/**
 * Maximum age of a report when the master reads it, ms. It covers the heartbeat interval, the network delay, and the
 * time between two reads of the member list.
 */
const REPORT_AGE_MS = 2000
/** If no node reports a run's elapsed time within this time, the master relies on its own clock, ms. */
const WAIT_FOR_REPORT_MS = 4000
/**
 * A series of heartbeats counts as undelayed if they span at least `spanMs`, are at least `apartMs` apart, and their
 * delays differ by at most `jitterMs`.
 */
const UNDELAYED = { spanMs: 1500, apartMs: 500, jitterMs: 500 }

type Worker = Pick<WorkNodeDriver, 'steppedMs' | 'followedMs' | 'clusterNow' | 'hasTime' | 'elapsed'>

/** `reportedMs` is the start of the run's newest second that has a sample; -Infinity if there are no samples. */
interface RunWithProgress {
  run: ActiveRun
  reportedMs: number
}

/** The elapsed time of a run that a node reported, and when the report was read, monotonic ms. */
interface ElapsedReport {
  elapsedMs: number
  at: number
}

interface Progress extends Required<Pick<WorkReport, 'startAt' | 'elapsedMs'>> {
  /**
   * True if the report was certainly sent in this term: it is read for the first time, and its node follows a manifest
   * of this master. Other reports may be old, so they give only a lower bound for the elapsed time.
   */
  isNew: boolean
  /**
   * True if the report was not delayed. That is assumed once several reports have arrived at regular intervals. Two are
   * not enough, because both could have the same delay.
   */
  isFresh: boolean
}

/**
 * Corrects the start times of the runs when the cluster's clock is set. Nodes that have begun a run follow their own
 * clocks, so the run itself does not move, but its start time on the cluster's clock does.
 */
export class RunClock {
  readonly #worker: Worker
  readonly #nodes: Pick<ClusterNodes, 'find'>
  readonly #monotonic: () => number
  readonly #epoch: number
  /** Runs whose elapsed time has been confirmed in this term. */
  readonly #known = new WeakSet<ActiveRun>()
  /** When the master began to wait for a node to report the run's elapsed time, monotonic ms. */
  readonly #askedSince = new WeakMap<ActiveRun, number>()
  /** The last report of each process, and the report with which its current series of undelayed reports began. */
  readonly #latest = new Map<string, ElapsedReport & { beat: number; first: ElapsedReport; isFresh: boolean }>()
  #followedMs: number

  /** `epoch`: of this term. */
  constructor(worker: Worker, nodes: Pick<ClusterNodes, 'find'>, monotonic: () => number, epoch: number) {
    this.#worker = worker
    this.#nodes = nodes
    this.#monotonic = monotonic
    this.#epoch = epoch
    this.#followedMs = worker.followedMs
  }

  /** Whether the elapsed time of a run is known. Only then can changes be scheduled for a time in the run. */
  isSynced(run: ActiveRun): boolean {
    if (!this.#worker.hasTime()) return false
    if (!hasBegun(run.state) || this.#known.has(run) || this.#worker.elapsed(run.state.run.id) !== null) return true
    return this.#monotonic() - (this.#askedSince.get(run) ?? Infinity) > WAIT_FOR_REPORT_MS
  }

  follow(runs: Iterable<RunWithProgress>): void {
    if (!this.#worker.hasTime()) return
    const steppedMs = this.#worker.steppedMs - this.#followedMs
    this.#followedMs += steppedMs
    for (const { run, reportedMs } of runs) {
      move(run, steppedMs)
      if (hasBegun(run.state)) this.#correct(run, reportedMs)
    }
  }

  /**
   * Corrects the start time by this node's own clock if it executes the run. Otherwise uses the reports of the nodes
   * that execute it, even reports from before this term.
   */
  #correct(run: ActiveRun, reportedMs: number): void {
    const { state } = run
    const elapsedMs = this.#worker.elapsed(state.run.id)
    if (elapsedMs !== null) return move(run, this.#worker.clusterNow() - elapsedMs - state.startAt)
    if (!this.#askedSince.has(run)) this.#askedSince.set(run, this.#monotonic())
    const reports = state.participants.flatMap((participant) => this.#progressFrom(run, participant) ?? [])
    this.#applyReports(run, reports)
    // The run has lasted at least as long as its reports and samples show, whatever the clock says.
    const minMs = Math.max(reportedMs, ...reports.map((each) => each.elapsedMs))
    if (this.#elapsed(run) < minMs) move(run, this.#worker.clusterNow() - minMs - state.startAt)
  }

  /**
   * Sets the start time to the median of the start times that the nodes report. A reported start time is ignored if it
   * contradicts the reported elapsed time, as happens after a change of the clock. If none is usable, falls back on the
   * elapsed times, which are less precise.
   */
  #applyReports(run: ActiveRun, reports: readonly Progress[]): void {
    const now = this.#worker.clusterNow()
    const { startAt: known } = run.state
    const isKnown = this.#known.has(run)
    const start = medianOf(
      reports
        .filter(({ isNew, startAt, elapsedMs }) => isNew && isPlausible(now - startAt, elapsedMs))
        .map(({ startAt }) => startAt),
    )
    if (start !== null && (!isKnown || Math.abs(start - known) > DRIFT_MS)) move(run, start - known)
    const fresh = reports
      .filter((each) => each.isNew && each.isFresh && !this.#isDelayed(run, each))
      .map(({ elapsedMs }) => elapsedMs)
    if (start !== null) this.#known.add(run)
    if (isKnown || start !== null || fresh.length === 0) return
    const elapsedMs = Math.max(...fresh)
    if (!isPlausible(this.#elapsed(run), elapsedMs)) move(run, now - elapsedMs - REPORT_AGE_MS / 4 - known)
    this.#known.add(run)
  }

  /**
   * Whether a report was delayed: it has the expected start time, but too little elapsed time. A change of the clock
   * looks the same at first, but then later reports have a different start time.
   */
  #isDelayed(run: ActiveRun, { startAt, elapsedMs }: Progress): boolean {
    return Math.abs(startAt - run.state.startAt) <= DRIFT_MS && this.#elapsed(run) > elapsedMs + REPORT_AGE_MS
  }

  #progressFrom({ state: { run } }: ActiveRun, participant: Participant): Progress | null {
    const info = this.#nodes.find(participant.nodeId, participant.boot)
    const { startAt, elapsedMs, epoch } = info?.work.find(({ runId }) => runId === run.id) ?? {}
    if (info === null || startAt === undefined || elapsedMs === undefined) return null
    if (epoch !== this.#epoch) return { startAt, elapsedMs, isNew: false, isFresh: false }
    const key = `${run.id} ${bootKey(participant)}`
    const before = this.#latest.get(key)
    if (before?.beat === info.beat) return { startAt, elapsedMs, isNew: false, isFresh: before.isFresh }
    const beat = { elapsedMs, at: this.#monotonic() }
    const first =
      before !== undefined &&
      beat.at - before.at >= UNDELAYED.apartMs &&
      isInStep(before, beat) &&
      isInStep(before.first, beat)
        ? before.first
        : beat
    const isFresh = beat.at - first.at >= UNDELAYED.spanMs
    this.#latest.set(key, { ...beat, beat: info.beat, first, isFresh })
    return { startAt, elapsedMs, isNew: true, isFresh }
  }

  #elapsed({ state }: ActiveRun): number {
    return this.#worker.clusterNow() - state.startAt
  }
}

function isInStep(before: ElapsedReport, beat: ElapsedReport): boolean {
  return Math.abs(beat.at - before.at - (beat.elapsedMs - before.elapsedMs)) <= UNDELAYED.jitterMs
}

/** Whether the run can be at `elapsedMs` now, given that a node has reported `reportedMs`. */
function isPlausible(elapsedMs: number, reportedMs: number): boolean {
  return elapsedMs >= reportedMs - STEP_MS && elapsedMs <= reportedMs + REPORT_AGE_MS
}

function medianOf(values: number[]): number | null {
  return values.sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? null
}

function move(run: ActiveRun, byMs: number): void {
  if (Math.abs(byMs) > STEP_MS) run.moveStart(byMs)
}
