import { isIdleSecond } from '../../../shared/results/counting/series/idle-second.ts'
import { isCounted } from '../../../shared/cluster/user-progress.ts'
import { RunAggregate } from '../../../shared/results/counting/aggregate.ts'
import type { Unwritten } from '../../../shared/results/verdict/run-state.ts'
import type { Point, RunEvent } from '../../../shared/results/summary.ts'
import { awaitsStart } from '../../../shared/task/load/waiting-load.ts'
import { sendingEndMs } from '../../../shared/task/load/run-rates.ts'
import { limitingData, taskLoad } from '../../../shared/task/workload/task-load.ts'
import { bootKey } from '../common/process.ts'
import { isDone, wasStoppedDirectly, type Participant } from './active-run-state.ts'
import type { ActiveRun } from './active-run.ts'
import { Collector, type CollectorState, type Result, type SampleSource } from './collector.ts'
import { plannedIterations, totalIterations } from '../../../shared/task/load/load.ts'
import type { Interruption } from '../../../shared/results/interruptions.ts'
import { hasHandedOver, lastDeparture } from './departures.ts'
import { RunPeriod } from './run-period.ts'
import { ShareHistory } from './share-history.ts'
import { onlyWorkload } from '../../../shared/task/workload.ts'

/** At most this many seconds are closed between two saves, also after a gap of hours. */
const SECONDS_AT_ONCE = 300

/** The results of a run, as saved for the next master. */
export interface SavedResults {
  aggregate: string
  collector: CollectorState
}

/** Merges the samples of all nodes: counts each sample once, and closes seconds when they are complete. */
export class RunResults {
  readonly #run: ActiveRun
  readonly #aggregate: RunAggregate
  readonly #collector: Collector
  readonly #shares = new ShareHistory()
  #bySource = new Map<string, Participant>()
  /** The `ActiveRun.version` that was last applied to the aggregate. */
  #followed = -1
  /** Requests that wait for a connection, from the last sample. */
  queued = 0
  /** Whether the cluster state has samples that were not read yet. */
  isBehind = false
  /** Whether the last call of {@link closeSeconds} has reached its limit. */
  hasMoreToClose = false
  /** Closed seconds that {@link closeSeconds} has not returned yet. */
  readonly #closed: Point[] = []
  #newestSecond = -1
  #period: RunPeriod | null = null

  /** Throws AppError `bad-input` if the saved results cannot be read. */
  constructor(run: ActiveRun, former?: SavedResults) {
    const { spec } = run.state.run
    this.#run = run
    this.#aggregate =
      former === undefined
        ? new RunAggregate(onlyWorkload(spec), run.state.load)
        : RunAggregate.restore(onlyWorkload(spec), run.state.load, former.aggregate)
    this.#collector = new Collector(former?.collector)
  }

  /** The totals so far, with the current load profile, stop time and lost nodes. */
  get aggregate(): RunAggregate {
    const { version, state } = this.#run
    if (version === this.#followed) return this.#aggregate
    this.#followed = version
    if (this.#estimatesLoss) this.#shares.note(state.participants)
    this.#aggregate.setLoad(state.load)
    if (state.stopAtMs !== null) this.#aggregate.stop(state.stopAtMs)
    for (const { id, lostAtMs } of state.participants) {
      if (lostAtMs !== null) this.#aggregate.loseNode(id, lostAtMs)
      else if ((this.#aggregate.nodes().get(id)?.lostAtMs ?? null) !== null) this.#aggregate.regainNode(id)
    }
    return this.#aggregate
  }

  /** Null unless a capacity search has begun a period. */
  get period(): RunPeriod | null {
    const { load, run } = this.#run.state
    if (load.change?.period !== undefined && load.change.period !== this.#period?.number)
      this.#period = new RunPeriod(run.spec, load, this.#collector.endMs, this.#aggregate.gauges)
    return this.#period
  }

  /** Start of the newest second with a sample, ms of the run; -Infinity: there are no samples. */
  get reportedMs(): number {
    const { endMs } = this.#collector
    return endMs > 0 ? endMs - 1000 : -Infinity
  }

  /** Adds a sample. Returns false if earlier sample numbers are missing; {@link readAgain} may find them. */
  add(result: Result, now: number): boolean {
    // Earlier seconds are closed first, so that their thresholds are judged without the samples that came later.
    if (result.sample.second > this.#newestSecond) {
      this.#newestSecond = result.sample.second
      this.#closeBacklog()
    }
    const { period } = this
    const participant = this.#participantOf(result)
    const accepted = participant === undefined ? null : this.#collector.accept(result, now)
    if (accepted === 'hole') return false
    if (participant === undefined || accepted === null) return true
    const { sample, seq } = result
    const isNext = seq === participant.countedSamples + 1
    // A node that was drained for a while has sent no load in the seconds before its return.
    if (accepted.gap !== null && !(isNext && seq - 1 === participant.returned?.samples)) {
      this.aggregate.markGap(participant.id)
      this.#run.reportGap(participant, accepted.gap.from * 1000, accepted.gap.to * 1000)
    }
    if (sample.outage !== undefined) this.#run.noteOutage(participant, sample.outage, sample.second * 1000)
    this.#run.countSample(participant, seq, sample.lanes)
    // Without a number of users, the sample would say that the load has finished, and later losses would not count.
    const { load } = this.#run.state
    const hasNoUsers = load.model === 'closed' && !isCounted(load) && hasHandedOver(participant, sample.second)
    const counted = hasNoUsers ? { ...sample, activeUsers: sample.activeUsers ?? 0 } : sample
    this.aggregate.add(participant.id, counted)
    period?.add(participant.id, counted)
    this.queued = sample.queued
    this.#run.noteUsers(participant, sample.users?.progress, now)
    if (sample.last) this.#run.countLastSample(participant, sample.stoppedDirectly)
    return true
  }

  /** To be called when all samples are read again from the start. */
  readAgain(): void {
    this.#collector.readAgain()
  }

  /**
   * Closes complete seconds. Returns their number and their points. Empty seconds after the end of sending get no
   * point.
   * @param isOver whether the run is over.
   * @param othersMs how far other scenarios of the run have been read, ms of the run.
   */
  closeSeconds(now: number, isOver: boolean, othersMs = 0): { seconds: number; points: Point[] } {
    if (this.isBehind) this.#closeBacklog(othersMs)
    else {
      const sources = this.#sources((participant) => isDone(this.#run.state, participant), isOver)
      this.#close(this.#collector.complete(sources, now, SECONDS_AT_ONCE - this.#closed.length))
    }
    const points = this.#closed.splice(0)
    this.hasMoreToClose = points.length === SECONDS_AT_ONCE
    return { seconds: points.length, points: points.filter((point) => !this.#isEmptyAfterEnd(point)) }
  }

  /** Also waits for nodes that are lost by now, because the backlog has their samples from before. */
  #closeBacklog(othersMs = 0): void {
    const sources = this.#sources(({ hasFinalSample, status }) => hasFinalSample || status === 'joining', false)
    this.#close(this.#collector.completeInBacklog(sources, SECONDS_AT_ONCE - this.#closed.length, othersMs))
  }

  #close(seconds: readonly number[]): void {
    for (const second of seconds) {
      const { aggregate } = this
      const reported = this.#reportedFraction(second)
      this.#closed.push(aggregate.closeSecond(second, reported))
      this.period?.closeSecond(second, reported)
    }
  }

  #sources(hasSentAll: (participant: Participant) => boolean, isOver: boolean): SampleSource[] {
    const sources = this.#run.state.participants.map((participant) => ({
      source: bootKey(participant),
      done: hasSentAll(participant),
      fromSecond: Math.floor(participant.fromMs / 1000),
    }))
    // If the last node has left in the middle of a second, another one may still join and add to that second.
    if (!isOver && sources.every(({ done }) => done))
      sources.push({ source: 'the next node', done: false, fromSecond: this.reportedMs / 1000 })
    return sources
  }

  /** Why a run that is over has not reached its planned end, if that is for lack of nodes. */
  get departure(): Interruption | null {
    if (this.#hasAllRequests() || this.aggregate.scriptFailure?.endsRun === true) return null
    return lastDeparture(this.#run.state, this.#collector.endMs)
  }

  /**
   * Ends the results, and returns whether the run was stopped early. If the nodes were stopped without a master, the
   * run ends at the time when they stopped.
   * @param isAbandoned see `RunAggregate.end`.
   */
  end(isAbandoned = false): boolean {
    const { state } = this.#run
    const reportedMs = this.#collector.endMs
    const isShort = state.stopAtMs === null && !this.#hasAllRequests() && reportedMs < sendingEndMs(state.load, null)
    // Without a stop, there are two reasons for missing iterations: the unique rows ran out, or users were lost with a node.
    const isUnfinished = isShort && isCounted(state.load) && !wasStoppedDirectly(state)
    const endedEarly =
      isShort &&
      !isUnfinished &&
      state.participants.some(({ status, hasFinalSample }) => status === 'in' && hasFinalSample)
    if (endedEarly) this.aggregate.stop(this.aggregate.sampledMs)
    const { type } = this.#run.outcome()
    this.aggregate.end(this.#endMs(type === 'finished' && !isAbandoned), isAbandoned || type === 'aborted')
    if (isUnfinished) this.#explainMissing(reportedMs)
    else if (isAbandoned && awaitsStart(state.load)) this.aggregate.countUnexecuted()
    return endedEarly || state.stopAtMs !== null
  }

  /** The end of the samples, ms of the run. A finished run has reached its planned end, even if its last ones are lost. */
  #endMs(isFinished: boolean): number {
    const { load } = this.#run.state
    const plannedMs = isFinished && !isCounted(load) ? sendingEndMs(load, this.aggregate.stoppedAtMs) : 0
    return Math.max(this.aggregate.sampledMs, plannedMs)
  }

  /** Counts missing iterations as lost, unless the warm-up has used the unique rows that they would have needed. */
  #explainMissing(atMs: number): void {
    const { spec } = this.#run.state.run
    this.aggregate.countUnexecuted()
    const limiting = limitingData(spec)
    const hasEvent = taskLoad(spec).endsWith !== null
    if (
      limiting !== null &&
      !hasEvent &&
      this.aggregate.ledger().planned - this.aggregate.carriedOver < (totalIterations(spec.load) ?? 0)
    )
      this.#run.addEvent({ atMs, kind: 'rows-limited', detail: { data: limiting.name, rows: limiting.rows } })
  }

  /** Whether the virtual users have started the fixed number of iterations that ends the run. */
  #hasAllRequests(): boolean {
    const { load } = this.#run.state
    const iterations = plannedIterations(load)
    return iterations !== null && this.aggregate.ledger().started - this.aggregate.carriedOver >= iterations
  }

  /** New events from thresholds, load generators and counts, with names of nodes instead of ids. */
  takeEvents(): RunEvent[] {
    const names = new Map(this.#run.state.participants.map(({ id, name }) => [id, name]))
    return this.aggregate.takeEvents().map((event) => {
      const name = names.get(String(event.detail['node']))
      return name === undefined ? event : { ...event, detail: { ...event.detail, node: name } }
    })
  }

  save(): Unwritten<SavedResults> {
    return { aggregate: this.aggregate.save(), collector: this.#collector.save() }
  }

  #participantOf(result: Result): Participant | undefined {
    const { participants } = this.#run.state
    if (this.#bySource.size !== participants.length)
      this.#bySource = new Map(participants.map((participant) => [bootKey(participant), participant]))
    return this.#bySource.get(bootKey(result))
  }

  /** Random arrivals and periods have no exact planned number per second. */
  get #estimatesLoss(): boolean {
    const { load } = this.#run.state
    return load.model === 'open' && (load.arrivals === 'poisson' || load.isSearch === true)
  }

  /** The fraction of the load whose nodes have reported this second, if the loss is estimated from it. Otherwise 1. */
  #reportedFraction(second: number): number {
    if (!this.#estimatesLoss) return 1
    const reported = this.#run.state.participants.filter((one) => this.#collector.newestOf(bootKey(one)) >= second)
    const fractions = reported.map((one) => (one.hasFinalSample ? 1 : this.#shares.fractionIn(one, second)))
    return Math.min(
      1,
      fractions.reduce((sum, fraction) => sum + fraction, 0),
    )
  }

  /** Whether a second after the end of sending is empty. It would be a useless point on the charts. */
  #isEmptyAfterEnd(point: Point): boolean {
    const { load, stopAtMs } = this.#run.state
    return point.atMs - 1000 >= sendingEndMs(load, stopAtMs) && isIdleSecond(point)
  }
}
