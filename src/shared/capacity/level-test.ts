import { AppError } from '../errors.ts'
import { msg } from '../messages/en/capacity.ts'
import type { CapacityProgress } from '../results/capacity.ts'
import type { RunPeriodView } from '../results/run.ts'
import { allThresholds } from '../results/scenarios/all-thresholds.ts'
import type { Summary } from '../results/summary.ts'
import type { LoadChange, TaskSpec } from '../task/task.ts'
import { hasClearlyFailed } from './failed-hold.ts'
import type { LevelLoads } from './level-loads.ts'
import { hasEnoughResponses, hasHitErrorLimit, responsesOf } from './level-result.ts'

/** Sends the load of a search. `start` and `measure` throw {@link SearchEnded} or an AppError if it cannot go on. */
export interface SearchLoad {
  readonly runId: string
  /** Resolves when the nodes are ready. They send nothing yet. */
  start(): Promise<void>
  /** Changes the load, and measures from then on. `isOver` is asked after each second. */
  measure(changes: Record<string, LoadChange>, isOver: (period: RunPeriodView) => boolean): Promise<RunPeriodView>
  /** Stores a period as a run of `spec`, and returns its summary with points. */
  keep(period: RunPeriodView, spec: TaskSpec): Promise<Summary>
  /** Ends the load, and waits for the teardown. Returns the summary of the run if that has failed. */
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
export const PATIENCE = 3
/** With fewer responses, it goes on anyway. */
const FEWEST_RESPONSES = 5
/** How long to wait for those, or for the end of a first visit, ms. */
const LONGEST_WAIT_MS = 3_600_000
/** A target gets this long to recover, or this many measurements' time if that is more. */
const RECOVERY = { ms: 120_000, measurements: 5 }

/** How long the load of a level settles after its ramp, and how long it is measured if there are enough responses. */
export function phasesOfLevel(
  { loginMs, visitMs }: Pick<LevelLoads, 'loginMs' | 'visitMs'>,
  holdMs: number,
): { settleMs: number; measureMs: number } {
  return {
    settleMs: Math.max(Math.min(SETTLE_MS, holdMs / 2), loginMs + visitMs),
    measureMs: Math.max(holdMs, visitMs),
  }
}

/** The course of the levels of a search: let the load settle, measure it, and let an overloaded target recover. */
export class LevelTest {
  readonly #load: Pick<SearchLoad, 'measure'>
  readonly #loads: LevelLoads
  readonly #holdMs: number
  readonly #onProgress: (phase: CapacityProgress['phase'], levelLeftMs: number) => void

  constructor(
    load: Pick<SearchLoad, 'measure'>,
    loads: LevelLoads,
    holdMs: number,
    onProgress: (phase: CapacityProgress['phase'], levelLeftMs: number) => void,
  ) {
    this.#load = load
    this.#loads = loads
    this.#holdMs = holdMs
    this.#onProgress = onProgress
  }

  /** How long a level takes if there are enough responses, ms. */
  get levelMs(): number {
    return this.#loads.rampMs + this.#settleMs + this.#measureMs
  }

  get #settleMs(): number {
    return phasesOfLevel(this.#loads, this.#holdMs).settleMs
  }

  get #measureMs(): number {
    return phasesOfLevel(this.#loads, this.#holdMs).measureMs
  }

  /** Finds out with a few users how long a visit takes, so that the others can be spread over that time. */
  async learnVisits(level: number): Promise<void> {
    if (this.#loads.knowsVisits) return
    await this.#period(level, false, (_, ms) => {
      this.#onProgress('starting', Math.max(this.levelMs, 3 * ms))
      return this.#loads.knowsVisits || ms >= LONGEST_WAIT_MS
    })
  }

  /** Returns the period by which the level is judged. */
  async test(level: number): Promise<RunPeriodView> {
    const { rampMs } = this.#loads
    // Under overload, visits can get longer as fast as time passes.
    const mostMs = this.#loads.knowsVisits ? rampMs + 2 * this.#settleMs + this.#measureMs : LONGEST_WAIT_MS
    const settling = await this.#period(level, true, (summary, ms) => {
      const leftMs = Math.min(mostMs, rampMs + this.#settleMs) - ms
      this.#onProgress('settling', Math.max(0, leftMs) + this.#measureMs)
      return (leftMs <= 0 && this.#loads.knowsVisits) || ms >= mostMs || isDown(summary) || hasHitErrorLimit(summary)
    })
    if (hasHitErrorLimit(settling.summary)) return settling
    const [wantedMs, { visitMs }] = [this.#measureMs, this.#loads]
    const measured = await this.#period(level, false, (summary, ms) => {
      const isEnough = hasEnoughResponses(summary)
      this.#onProgress('measuring', Math.max(0, (isEnough || ms < wantedMs ? wantedMs : PATIENCE * wantedMs) - ms))
      if (hasHitErrorLimit(summary) || isDown(summary)) return true
      // In a second or two, one short stall would decide.
      if (ms < SETTLE_MS && allThresholds(summary).some(({ ok }) => !ok)) return false
      if (isEnough) return ms >= wantedMs || (ms >= visitMs && hasClearlyFailed(summary, wantedMs))
      return ms >= PATIENCE * wantedMs && (responsesOf(summary) >= FEWEST_RESPONSES || ms >= LONGEST_WAIT_MS)
    })
    if (responsesOf(measured.summary) === 0) throw new AppError('cannot-start', msg('capacity.nothingMeasured'))
    return measured
  }

  /**
   * Lowers the load until the target meets the thresholds again. False if it does not.
   * @param level one that has passed before, or a lower one. With 0, the target only gets a pause.
   * @param isUrgent lowers the load at once.
   */
  async recover(level: number, isUrgent: boolean): Promise<boolean> {
    const [checkMs, limitMs] = [
      Math.min(SETTLE_MS, this.#holdMs),
      Math.max(RECOVERY.ms, RECOVERY.measurements * this.#measureMs),
    ]
    const drainMs = level === 0 ? this.#measureMs : Math.max(this.#loads.rampMs, this.#loads.visitMs)
    await this.#period(level, level > 0 && !isUrgent, (_, ms) => {
      this.#onProgress('recovering', drainMs - ms + checkMs + this.levelMs)
      return ms >= drainMs
    })
    for (let spentMs = 0; level > 0;) {
      const { summary } = await this.#period(level, false, (sofar, ms) => {
        this.#onProgress('recovering', Math.max(0, checkMs - ms) + this.levelMs)
        return ms >= checkMs && (responsesOf(sofar) >= FEWEST_RESPONSES || ms >= PATIENCE * this.#measureMs)
      })
      if (allThresholds(summary).every(({ ok, withoutDelay }) => ok || withoutDelay !== undefined)) break
      spentMs += summary.run.durationMs
      if (spentMs >= limitMs) return false
    }
    return true
  }

  #period(
    level: number,
    isGradual: boolean,
    isOver: (summary: Summary, ms: number) => boolean,
  ): Promise<RunPeriodView> {
    return this.#load.measure(this.#loads.changesTo(level, isGradual), ({ summary }) => {
      this.#loads.learn(summary)
      return isOver(summary, summary.run.durationMs)
    })
  }
}

/** Whether requests fail, and none gets a response. Waiting longer would tell nothing more. */
function isDown({ ledger, unanswered = 0, statusCodes, run }: Summary): boolean {
  const isSilent =
    unanswered >= FEWEST_RESPONSES && unanswered === ledger.completed && Object.keys(statusCodes).length === 0
  return isSilent && run.durationMs >= SETTLE_MS
}
