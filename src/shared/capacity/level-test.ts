import { AppError } from '../errors.ts'
import { msg } from '../messages/en/capacity.ts'
import type { CapacityHold, CapacityProgress } from '../results/capacity.ts'
import { causeOfLoad } from '../results/outcome.ts'
import { isSuccess } from '../results/verdict/decide-ending.ts'
import type { RunPeriodView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { Summary } from '../results/summary.ts'
import type { LoadChange, TaskSpec } from '../task/task.ts'
import { hasClearlyFailed } from './failed-hold.ts'
import { answersIn, hasDrained, QueueWatch } from './falling-behind.ts'
import type { LevelLoads } from './level-loads.ts'
import { hasHitErrorLimit, isSlightMiss, responsesOf, shareOfEnough, timeShare } from './level-result.ts'

export interface MeasuredPeriod extends RunPeriodView {
  /** For a target on this machine: the CPU that it and other programs have used, % of the machine. */
  localCpu?: number | null
}

/** Sends the load of a search. `start` and `measure` throw {@link SearchEnded} or an AppError if it cannot go on. */
export interface SearchLoad {
  readonly runId: string
  /** Resolves when the nodes are ready. They send nothing yet. */
  start(): Promise<void>
  /** Changes the load, and measures from then on. `isOver` is asked after each second. */
  measure(changes: Record<string, LoadChange>, isOver: (period: RunPeriodView) => boolean): Promise<MeasuredPeriod>
  /** Stores a period as a run of `spec`, and returns its summary with points. */
  keep(period: RunPeriodView, spec: TaskSpec): Promise<Summary>
  /** Ends the load, and waits for the last visits and the teardown. Returns the result of all the load, if there is one. */
  end(): Promise<Summary | null>
}

export class SearchEnded extends Error {
  readonly by: 'stopped' | 'rows'
  /** The name of the unique rows that have run out. */
  readonly data: string

  constructor(by: SearchEnded['by'], data = '') {
    super(by)
    this.by = by
    this.data = data
  }
}

/** Even short visits get this long to settle, for new connections and compilers, ms. At most half the measurement. */
const SETTLE_MS = 3000
/** For lack of responses, a measurement takes up to this many times as long. */
const PATIENCE = 3
/** With fewer responses, it goes on anyway. */
const FEWEST_RESPONSES = 5
/** How long to wait for those, or for the end of a first visit, ms. */
const LONGEST_WAIT_MS = 3_600_000
/** When users who stay have arrived, they get at least this long to connect, ms. */
const CONNECT_WITHIN_MS = 10_000
/** A target gets this long to recover, or this many measurements' time if that is more. Meanwhile its load can fall further. */
const RECOVERY = { ms: 120_000, measurements: 5, leastPart: 1 / 16 }

/** If times have risen this much because the target falls behind, the level ends, ms. */
const FAR_BEHIND_MS = 1000
/** A brief measurement takes this part of a full one. */
const BRIEF_PART = 0.2
/** When all users have arrived, their queues get this part of a visit to form. */
const QUEUE_PART = 0.25
/**
 * Settling follows the length of visits only up to this factor, because under overload they can get longer as fast as
 * time passes. Before the first level, only their pauses are known.
 */
const STRETCH = { first: 3, brief: 1.1, full: 1.5 }
/**
 * If responses take over `slowShare` of a measurement, one more or less changes its throughput. It then goes on for up to so
 * many `visits`, until the throughput is within `tolerance` of what their times imply, or as near as whole seconds allow.
 */
const BALANCE = { slowShare: 0.05, visits: 2, tolerance: 0.01, stepMs: 500 }

/** How long the load of a level builds up and settles, and how long it is measured if there are enough responses. */
export function phasesOfLevel(
  { loginMs, visitMs, rampMs }: Pick<LevelLoads, 'loginMs' | 'visitMs' | 'rampMs'>,
  holdMs: number,
  isBrief: boolean,
): { settleMs: number; measureMs: number } {
  const [leastMs, fullMs] = [Math.min(SETTLE_MS, holdMs / 2), Math.max(holdMs, visitMs)]
  // Users who arrive during one visit are spread over all its steps by its end.
  const arrivalMs = loginMs + Math.max(rampMs, visitMs)
  const queueMs = rampMs === 0 || isBrief ? 0 : Math.max(leastMs, QUEUE_PART * visitMs)
  return {
    settleMs: Math.max(leastMs, arrivalMs + queueMs),
    measureMs: isBrief ? Math.max(Math.min(SETTLE_MS, fullMs), BRIEF_PART * fullMs) : fullMs,
  }
}

/** The period by which a level is judged. */
export interface TestedLevel extends MeasuredPeriod {
  /** It was ended early while it met all thresholds. */
  isBrief?: boolean
  behind?: CapacityHold['behind'] | undefined
}

/** The course of the levels of a search: let the load settle, measure it, and let an overloaded target recover. */
export class LevelTest {
  readonly #load: Pick<SearchLoad, 'measure'>
  readonly #loads: LevelLoads
  readonly #holdMs: number
  readonly #onProgress: (phase: CapacityProgress['phase'], levelLeftMs: number) => void
  readonly #queue: QueueWatch
  readonly #isSweep: boolean
  /** The level that was tested last. */
  #last: number | null = null
  #wasOverloaded = false

  /** @param isSweep the figures of each level count, so it is measured in full even if it fails. */
  constructor(
    load: Pick<SearchLoad, 'measure'>,
    loads: LevelLoads,
    holdMs: number,
    onProgress: (phase: CapacityProgress['phase'], levelLeftMs: number) => void,
    isSweep = false,
  ) {
    this.#isSweep = isSweep
    this.#load = load
    this.#loads = loads
    this.#holdMs = holdMs
    this.#queue = new QueueWatch((index, step) => loads.limitsTime(index, step))
    this.#onProgress = onProgress
  }

  /** How long a level takes if there are enough responses, ms. */
  levelMs(isBrief = false): number {
    const { settleMs, measureMs } = this.#phases(isBrief)
    return settleMs + measureMs
  }

  #phases(isBrief: boolean): ReturnType<typeof phasesOfLevel> {
    return phasesOfLevel(this.#loads, this.#holdMs, isBrief)
  }

  get #measureMs(): number {
    return this.#phases(false).measureMs
  }

  /** Finds out with a few users how long a visit takes, so that the others can be spread over that time. */
  async learnVisits(level: number, first: number): Promise<void> {
    // Without pauses, a visit takes as long as its responses.
    const needsResponse = this.#isSweep && first > level && !this.#loads.onlyStays
    const isKnown = (): boolean => this.#loads.knowsVisits && (!needsResponse || this.#loads.responseMs !== null)
    if (isKnown()) return
    await this.#period(level, false, (_, ms) => {
      this.#onProgress('starting', Math.max(this.levelMs(), 3 * ms))
      return isKnown() || ms >= LONGEST_WAIT_MS
    })
  }

  /** @param mayBeBrief the level only shows the way, so it ends as soon as it seems to pass. */
  async test(level: number, mayBeBrief: boolean): Promise<TestedLevel> {
    if (this.#loads.onlyStays) return this.#testStaying(level, mayBeBrief)
    const rampMs = this.#loads.rampMsTo(level)
    const settling = await this.#settle(level, mayBeBrief)
    const mayBeInStep = this.#wasOverloaded && rampMs > SETTLE_MS
    this.#wasOverloaded = false
    if (hasHitErrorLimit(settling.summary)) return settling
    const measured = await this.#measure(level, mayBeBrief)
    if (!mayBeInStep || !isSlightMiss(measured.summary)) return measured
    // An overload leaves users in groups, which take a visit to spread out. So that measurement counts as settling.
    const restMs = (1 - QUEUE_PART) * rampMs - measured.summary.run.durationMs
    if (restMs > 0)
      await this.#period(level, false, (summary, ms) => {
        this.#onProgress('settling', restMs - ms + this.#measureMs)
        return ms >= restMs || hasHitErrorLimit(summary)
      })
    return this.#measure(level, mayBeBrief)
  }

  /**
   * Changes the load, and waits until it has built up. A request counts when it ends. So slow ones that began under an
   * earlier load must end first: as many as were in progress when the last user came, and for as long as they take.
   */
  #settle(level: number, mayBeBrief: boolean): Promise<MeasuredPeriod> {
    const [loads, last, rampMs] = [this.#loads, this.#last, this.#loads.rampMsTo(level)]
    this.#last = level
    // The steps of a sweep can be of any size, and times can grow with the load.
    const later = this.#isSweep ? (STRETCH.first * level) / (last ?? level) : STRETCH[mayBeBrief ? 'brief' : 'full']
    const longestMs = (): number => (last === null ? STRETCH.first : later) * this.#phases(mayBeBrief).settleMs
    let mostMs = !loads.knowsVisits ? LONGEST_WAIT_MS : loads.responseMs === null ? undefined : longestMs()
    let toEnd: number | undefined
    return this.#period(level, true, (summary, ms, inFlight) => {
      const [{ settleMs, measureMs }, { responseMs }] = [this.#phases(mayBeBrief), loads]
      if (responseMs !== null) mostMs ??= longestMs()
      if (ms >= rampMs) toEnd ??= summary.ledger.completed + inFlight
      const waits = !mayBeBrief && (this.#isSweep || (responseMs ?? 0) >= SETTLE_MS)
      const wantedMs = Math.max(settleMs, waits ? rampMs + (responseMs ?? 0) : 0)
      const limitMs = Math.max(rampMs, Math.min(LONGEST_WAIT_MS, mostMs ?? Infinity))
      this.#onProgress('settling', Math.max(0, Math.min(limitMs, wantedMs) - ms) + measureMs)
      const haveEnded = !waits || loads.mayStay || summary.ledger.completed >= (toEnd ?? Infinity)
      const isSettled = ms >= Math.max(rampMs, wantedMs) && haveEnded && loads.knowsVisits && responseMs !== null
      return isSettled || ms >= limitMs || isDown(summary) || hasHitErrorLimit(summary)
    })
  }

  /**
   * Users who stay connected send their requests only when they arrive. So their arrival is measured too, and then the time
   * in which all of them are connected.
   */
  async #testStaying(level: number, mayBeBrief: boolean): Promise<TestedLevel> {
    const { loginMs, visitMs } = this.#loads
    const arrivalMs = this.#loads.rampMsTo(level) + loginMs + visitMs
    const briefMs = Math.max(Math.min(SETTLE_MS, this.#holdMs), BRIEF_PART * this.#holdMs)
    let [connectedMs, isBrief] = [Infinity, false]
    const measured = await this.#period(level, true, (summary, ms) => {
      if (ms >= arrivalMs && this.#loads.connectedUsers(summary).missing === 0) connectedMs = Math.min(connectedMs, ms)
      const isMet = allThresholds(summary).every(({ ok }) => ok)
      const isConnected = connectedMs !== Infinity
      const wantedMs = mayBeBrief && isMet ? briefMs : this.#holdMs
      const endMs = isConnected ? connectedMs + wantedMs : arrivalMs + Math.max(CONNECT_WITHIN_MS, this.#holdMs)
      this.#onProgress(
        isConnected ? 'measuring' : 'settling',
        Math.max(0, (ms < arrivalMs ? arrivalMs + wantedMs : endMs) - ms),
      )
      isBrief = isConnected && wantedMs < this.#holdMs
      const hasFailed =
        ms >= arrivalMs && hasClearlyFailed(summary, arrivalMs + this.#holdMs, ms >= arrivalMs + briefMs)
      return ms >= endMs || hasFailed || hasHitErrorLimit(summary)
    })
    return { ...measured, isBrief }
  }

  async #measure(level: number, mayBeBrief: boolean): Promise<TestedLevel> {
    const [wantedMs, briefMs, { visitMs }] = [this.#measureMs, this.#phases(true).measureMs, this.#loads]
    let isBrief = false
    let enoughMs: number | undefined
    const measured = await this.#period(level, false, (summary, ms) => {
      const [share, isMet] = [shareOfEnough(summary), allThresholds(summary).every(({ ok }) => ok)]
      const plannedMs = Math.min(PATIENCE * wantedMs, Math.max(wantedMs, ms / share))
      this.#onProgress('measuring', Math.max(0, (mayBeBrief && isMet ? briefMs : plannedMs) - ms))
      if (hasHitErrorLimit(summary) || isDown(summary)) return true
      // In a second or two, one short stall would decide.
      if (ms < SETTLE_MS && !isMet) return false
      if (responsesOf(summary) < FEWEST_RESPONSES) return ms >= Math.max(plannedMs, LONGEST_WAIT_MS)
      if (ms >= plannedMs) return !isMet && !this.#isSweep ? true : this.#isBalanced(summary, (enoughMs ??= ms))
      if (ms < briefMs || this.#isSweep) return false
      const { fromMs = 0, toMs = 0 } = this.#queue.behind(summary) ?? {}
      isBrief = mayBeBrief && isMet && toMs === 0 && seemsToPass(summary)
      const isFarBehind = toMs - fromMs >= FAR_BEHIND_MS
      return isBrief || isFarBehind || hasClearlyFailed(summary, plannedMs, share >= 1 && ms >= visitMs)
    })
    if (responsesOf(measured.summary) === 0) throw new AppError('cannot-start', msg('capacity.nothingMeasured'))
    return { ...measured, isBrief, behind: this.#queue.behind(measured.summary) }
  }

  /** See {@link BALANCE}. @param enoughMs since when the measurement has been long enough. */
  #isBalanced(summary: Summary, enoughMs: number): boolean {
    const [loads, ms] = [this.#loads, summary.run.durationMs]
    if ((loads.responseMs ?? 0) < Math.max(1000, BALANCE.slowShare * ms)) return true
    const tolerance = Math.max(BALANCE.tolerance, BALANCE.stepMs / ms)
    return Math.abs(loads.balanceOf(summary) - 1) <= tolerance || ms >= enoughMs + BALANCE.visits * loads.visitMs
  }

  get #recoveryMs(): number {
    return Math.max(RECOVERY.ms, RECOVERY.measurements * this.#measureMs)
  }

  /** Sends nothing until the target has answered all that it has got. False if it does not. */
  async drain(leastMs = 0): Promise<boolean> {
    const [checkMs, limitMs] = [Math.min(SETTLE_MS, this.#holdMs), this.#recoveryMs]
    let [answers, hasQueue] = [0, false]
    await this.#period(0, false, (summary, ms, inFlight) => {
      this.#onProgress('recovering', Math.max(0, leastMs - ms) + checkMs + this.levelMs())
      // Without load, responses come from the queue.
      hasQueue = answers < (answers = answersIn(summary)) || (inFlight > 0 && !this.#loads.mayStay)
      return ms >= leastMs && (!hasQueue || ms >= limitMs)
    })
    return !hasQueue
  }

  /**
   * Lowers the load until the target has worked off its queue, and meets the thresholds again. False if it does not.
   * @param wanted a level that has passed before, or a lower one. With 0, the target only gets a pause.
   * @param lowest the lowest level that can be sent.
   * @param isUrgent lowers the load at once.
   * @param passed the highest level that has passed.
   */
  async recover(wanted: number, lowest: number, isUrgent: boolean, passed?: Summary): Promise<boolean> {
    const level = wanted > 0 ? Math.max(lowest, wanted) : 0
    this.#wasOverloaded = true
    const [checkMs, limitMs, { rampMs }] = [Math.min(SETTLE_MS, this.#holdMs), this.#recoveryMs, this.#loads]
    if (level === 0) await this.drain(this.#measureMs)
    else if (rampMs > 0)
      await this.#period(level, !isUrgent, (_, ms) => {
        this.#onProgress('recovering', Math.max(0, rampMs - ms) + checkMs + this.levelMs())
        return ms >= rampMs
      })
    // A level that has passed only as a burst can be far above the limit, so the load falls further after each check.
    const least = Math.max(lowest, level * RECOVERY.leastPart)
    for (let [spentMs, load] = [0, level]; level > 0; load = Math.max(least, load / 2)) {
      const { summary } = await this.#period(load, false, (sofar, ms) => {
        this.#onProgress('recovering', Math.max(0, checkMs - ms) + this.levelMs())
        const hasEnough = this.#loads.onlyStays || responsesOf(sofar) >= FEWEST_RESPONSES
        return ms >= checkMs && (hasEnough || ms >= PATIENCE * this.#measureMs)
      })
      const isMet = allThresholds(summary).every(({ ok, withoutDelay }) => ok || withoutDelay !== undefined)
      if (isMet && (passed === undefined || hasDrained(summary, passed))) break
      spentMs += summary.run.durationMs
      if (spentMs >= limitMs) return false
    }
    return true
  }

  #period(
    level: number,
    isGradual: boolean,
    isOver: (summary: Summary, ms: number, inFlight: number) => boolean,
  ): Promise<MeasuredPeriod> {
    this.#queue.beginPeriod()
    return this.#load.measure(this.#loads.changesTo(level, isGradual), ({ summary, inFlight }) => {
      this.#queue.add(summary)
      this.#loads.learn(summary)
      return isOver(summary, summary.run.durationMs, inFlight)
    })
  }
}

/** The nearer its times are to their limits, the more responses does a brief level need. */
function seemsToPass(summary: Summary): boolean {
  return (
    summary.ledger.completed > 0 && isSuccess(causeOfLoad(summary)) && shareOfEnough(summary) >= timeShare(summary) ** 2
  )
}

/** Whether requests fail, and none gets a response. Waiting longer would tell nothing more. */
function isDown({ ledger, unanswered = 0, statusCodes, run }: Summary): boolean {
  const isSilent =
    unanswered >= FEWEST_RESPONSES && unanswered === ledger.completed && Object.keys(statusCodes).length === 0
  return isSilent && run.durationMs >= SETTLE_MS
}
