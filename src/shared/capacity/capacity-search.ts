import { AppError, detailedReasonOf } from '../errors.ts'
import { msg } from '../messages/en/capacity.ts'
import type { Message } from '../messages/message.ts'
import type { CapacityHold, CapacityProgress, CapacityView, OwnLimit } from '../results/capacity.ts'
import type { Summary } from '../results/summary.ts'
import { missedCleanups } from '../results/verdict/user-warnings.ts'
import { causeOfLoad, endedWithoutResponse } from '../results/outcome.ts'
import { levelDetails, limitLevels } from '../results/views/limit-tables.ts'
import { isClosed } from '../task/load/load.ts'
import { ratePeriod } from '../task/workload/visit-length.ts'
import type { SearchPlan } from '../task/running/search-plan.ts'
import { workloadsIn } from '../task/scenarios/scenarios.ts'
import { limitingData } from '../task/workload/task-load.ts'
import { waitsInHolds } from '../diagnosis/evidence/load-axis.ts'
import { timelineOf } from '../diagnosis/evidence/timeline.ts'
import { diagnoseSearch, type TestedRate } from '../diagnosis/search.ts'
import {
  answer,
  behindText,
  levelText,
  limitText,
  missesText,
  notesOnAnswer,
  notesOnQuota,
  stoppedText,
} from './answer.ts'
import { connectedLevel } from './connected-users.ts'
import { unmeasuredSeries } from './failed-hold.ts'
import { LevelLoads } from './level-loads.ts'
import {
  failedIfBehind,
  figuresOf,
  hasFailedTeardown,
  hasHitErrorLimit,
  isSlightMiss,
  reachedLimit,
  sentenceOf,
  totalOf,
} from './level-result.ts'
import { LevelSearch, type LevelRange, type Levels } from './level-search.ts'
import { LevelTest, SearchEnded, type SearchLoad } from './level-test.ts'
import { ListedLevels } from './listed-levels.ts'
import { unexplainedCpu, type CpuReading } from './other-programs.ts'
import { predictedLimit, safetyMargin } from './predicted-limit.ts'
import { searchLengthText } from './search-length.ts'

export interface SearchParts {
  plan: SearchPlan
  from: number | undefined
  ceiling: number | undefined
  /** The fields of the view that are known at the start. */
  about: Omit<CapacityView, 'status' | 'holds' | 'rate' | 'bounds' | 'sentence'>
  load: SearchLoad
  onChange: (view: CapacityView) => void
  /** Stores the result. Also called after each level, with what remains if the process dies. Must not reject. */
  save: (view: CapacityView) => Promise<void>
}

/** Visits of up to this length hardly matter for the course of a search, ms. */
const SHORT_VISIT_MS = 2000
const UNMEASURED = { outcome: null, sentence: null, achievedRate: null, p50: null, p99: null, errorRate: null }

/** One capacity search or sweep, from its first level to its answer. */
export class CapacitySearch {
  readonly #parts: SearchParts
  readonly #loads: LevelLoads
  readonly #range: LevelRange
  readonly #levels: Levels
  readonly #test: LevelTest
  readonly #cpu: CpuReading[] = []
  /** The latest result of each level. */
  readonly #summaries = new Map<number, Summary>()
  /** The levels that the target has fallen behind. */
  readonly #behind = new Set<number>()
  readonly #timelines: TestedRate[] = []
  #view: CapacityView
  #estimate: Message
  #awaitsVisit: boolean
  /** The name of the accounts or unique rows that limit the search. */
  #data: string

  constructor(parts: SearchParts) {
    const { plan, from, ceiling, about, load } = parts
    this.#parts = parts
    this.#loads = new LevelLoads(plan)
    const { levels, shownPer, holdMs } = about
    this.#range = this.#loads.range(levels?.[0] ?? from, levels?.at(-1) ?? ceiling, shownPer)
    this.#levels =
      levels !== undefined
        ? new ListedLevels(levels)
        : new LevelSearch(
            this.#range,
            (held, failed) => this.#predicted(held, failed),
            (held, failed) =>
              this.#loads.onlyStays
                ? 1
                : safetyMargin(this.#summaries, held, failed, { holdMs, isBehind: this.#behind.has(failed) }),
          )
    this.#test = new LevelTest(
      load,
      this.#loads,
      holdMs,
      (phase, ms) => this.#showProgress(phase, ms),
      levels !== undefined,
    )
    this.#estimate = this.#lengthText()
    this.#awaitsVisit = !this.#loads.knowsVisits
    this.#data = this.#loads.missingAccounts(this.#range.highest + 1)?.name ?? ''
    const { next: rate, bounds } = this.#levels
    this.#view = { ...about, status: 'running', holds: [], rate, bounds, sentence: msg('capacity.starting') }
  }

  get view(): CapacityView {
    return this.#view
  }

  /** Searches to the end, and returns the last view, which `onChange` does not get. An error becomes its status. */
  async run(): Promise<CapacityView> {
    this.#showProgress('starting', this.#test.levelMs(this.#levels.mayBeBrief))
    const end = await this.#testLevels().then(
      () => ({ status: 'finished' as const, sentence: answer(this.#view, this.#data) }),
      (error: unknown) =>
        error instanceof SearchEnded
          ? { status: 'stopped' as const, sentence: stoppedText(this.#view) }
          : { status: 'failed' as const, sentence: msg('capacity.failed', { reason: detailedReasonOf(error) }) },
    )
    const { holds, failsAt } = this.#view.bounds
    const cpu = failsAt === null ? null : unexplainedCpu(this.#cpu, failsAt)
    if (cpu !== null) this.#note(msg('capacity.note.otherPrograms', { load: levelText(this.#view, failsAt!), ...cpu }))
    if (holds !== null) this.#note(...notesOnAnswer(this.#view, holds, this.#loads.specAt(holds, 1000)))
    this.#note(...notesOnQuota(this.#view, this.#summaries))
    await this.#parts.save(this.#ended(end))
    if (end.status === 'finished') this.#showFinishing()
    const whole = await this.#parts.load.end().catch(() => null)
    if (whole !== null) {
      if (hasFailedTeardown(whole)) this.#note(sentenceOf(whole))
      const leftBehind = missedCleanups({ results: whole })
      if (leftBehind !== null) this.#note(leftBehind)
      this.#view = { ...this.#view, total: totalOf(whole) }
      await this.#parts.save(this.#ended(end))
    }
    return (this.#view = this.#ended(end))
  }

  #predicted(held: number, failed: number | null): number | undefined {
    const summary = failed === null ? undefined : this.#summaries.get(failed)
    if (summary === undefined) return predictedLimit(this.#summaries, held, null)
    const connected = connectedLevel(failed!, this.#loads.connectedUsers(summary)) ?? 0
    if (connected >= held) return connected
    // Users who stay have no throughput.
    return this.#loads.onlyStays ? undefined : predictedLimit(this.#summaries, held, failed, this.#behind.has(failed!))
  }

  #ended(end: Pick<CapacityView, 'status' | 'sentence'>): CapacityView {
    const diagnosis = diagnoseSearch(this.#timelines)
    const { progress: _, ...view } = this.#view
    // A level that was not measured has no run.
    const judged = view.holds.filter(({ outcome }) => outcome !== null)
    const atLimit = limitLevels({ ...view, holds: judged })
    const holds = judged.map((hold) =>
      atLimit.includes(hold) ? { ...hold, ...levelDetails(this.#summaries.get(hold.rate)!) } : hold,
    )
    return { ...view, ...end, holds, rate: null, ...(diagnosis !== null && { diagnosis }) }
  }

  async #testLevels(): Promise<void> {
    const { load, plan } = this.#parts
    try {
      await load.start()
      if (plan.by === 'users') await this.#test.learnVisits(this.#range.lowest, this.#range.first)
      for (let level = this.#levels.next; level !== null; level = this.#levels.next) {
        const limit = await this.#testLevel(level)
        await this.#parts.save(this.#ended({ status: 'stopped', sentence: stoppedText(this.#view) }))
        if (limit === null || this.#levels.next === null) continue
        const isSweep = this.#view.levels !== undefined
        if (await (isSweep ? this.#mayRise(level) : this.#recover(level))) continue
        this.#note(
          msg(isSweep ? 'sweep.note.ended' : 'capacity.note.notRecovered', { load: levelText(this.#view, level) }),
        )
        this.#levels.next = null
      }
    } catch (error) {
      if (!(error instanceof SearchEnded) || error.by !== 'rows') throw error
      this.#data = error.data
      this.#levels.record('rows')
    }
    this.#view = { ...this.#view, bounds: this.#levels.bounds }
  }

  async #testLevel(level: number): Promise<'target' | OwnLimit | null> {
    const { load, plan } = this.#parts
    const before = this.#view.holds
    this.#view = { ...this.#view, holds: [...before, { rate: level, runId: load.runId, ...UNMEASURED }] }
    this.#showProgress('settling', this.#test.levelMs(this.#levels.mayBeBrief))
    // Findings compare the overload with the first level, and need several readings of each monitor for that.
    const isReference = before.length === 0 && (plan.spec.monitors ?? []).length > 0
    const period = await this.#test.test(level, this.#levels.mayBeBrief && !isReference)
    const measured = period.summary
    const series = this.#levels.bounds.holds === null ? unmeasuredSeries(measured) : undefined
    const { connected, missing } = this.#loads.connectedUsers(measured)
    const reached = series === undefined ? this.#withRows(reachedLimit(period, plan.spec), level, measured) : 'target'
    const limit = reached ?? (missing > 0 ? 'target' : null)
    const judged = limit === 'target' ? failedIfBehind(measured, behindText(period.behind, missing)) : measured
    const summary = await load.keep({ ...period, summary: judged }, this.#loads.specAt(level, measured.run.durationMs))
    const runId = summary.run.id
    this.#summaries.set(level, summary)
    const behind = limit === 'target' ? period.behind : undefined
    this.#behind[behind === undefined ? 'delete' : 'add'](level)
    if (period.localCpu != null)
      this.#cpu.push({ level, perSecond: summary.requests.perSecond, percent: period.localCpu })
    const isBrief = limit === null && period.isBrief === true
    this.#levels.record(limit, isBrief)
    // The findings are about the target, or else about the generator.
    if (limit === null || limit === 'target' || limit === 'generator') {
      const { unit, shownPer = 's' } = this.#view
      const units = plan.by === 'users' ? { unit: 'users' as const } : { unit, ...(shownPer !== 's' && { shownPer }) }
      const axis = { ...units, loadOf: () => level, waitsInHolds: waitsInHolds(plan.spec) }
      this.#timelines.push({ runId, rate: level, ...timelineOf(summary, axis) })
    }
    const hold = {
      rate: level,
      runId,
      ...figuresOf(summary, this.#view),
      ...this.#outcomeOf(limit),
      ...(limit === 'target' && missing > 0 && { onlyConnected: connected }),
      ...(behind && { behind }),
      ...(limit === 'target' && missesText(summary, behind)),
      ...(isBrief && { isBrief }),
    }
    // Only now is it known whether the visits of a script are slow.
    const mayBeSlow =
      before.length === 0 &&
      this.#view.levels === undefined &&
      plan.by === 'users' &&
      (this.#view.shownPer ?? 's') === 's'
    const shownPer = mayBeSlow && { shownPer: ratePeriod(plan.spec, this.#loads.visitMs) }
    this.#update({ holds: [...before, hold], bounds: this.#levels.bounds, ...shownPer })
    // After a level that has passed, no response means that the target has collapsed under the load.
    if (endedWithoutResponse(summary) && this.#levels.bounds.holds === null)
      throw new AppError('cannot-start', sentenceOf(summary))
    if (series !== undefined) throw new AppError('cannot-start', msg('capacity.noSeries', { expression: series }))
    return limit
  }

  /** Each thread has its own part of the unique rows. If users stay missing, some threads have used up theirs. */
  #withRows(limit: 'target' | OwnLimit | null, level: number, summary: Summary): 'target' | OwnLimit | null {
    if (limit !== 'generator' || causeOfLoad(summary) !== 'load-differs' || !this.#summaries.has(level)) return limit
    const [data] = workloadsIn(this.#parts.plan.spec).flatMap(
      ({ spec }) => (isClosed(spec.load) && limitingData(spec)) || [],
    )
    this.#data = data?.name ?? this.#data
    return data === undefined ? limit : 'rows'
  }

  #outcomeOf(limit: 'target' | OwnLimit | null): Pick<CapacityHold, 'outcome' | 'limit'> & { sentence?: Message } {
    if (limit === null || limit === 'target') return { outcome: limit === null ? 'held' : 'failed' }
    return { outcome: 'untrusted', limit, ...(limit !== 'generator' && { sentence: limitText(limit, this.#data) }) }
  }

  /** Whether a sweep can go on after a level that has not passed. A rate leaves a queue, which must not count for the next one. */
  async #mayRise(failed: number): Promise<boolean> {
    const summary = this.#summaries.get(failed)!
    if (hasHitErrorLimit(summary) || endedWithoutResponse(summary)) return false
    return (summary.scenarios ?? [summary]).every(({ run }) => run.model === 'closed') || this.#test.drain()
  }

  async #recover(failed: number): Promise<boolean> {
    const summary = this.#summaries.get(failed)!
    // Users wait for their responses, so their queue shrinks with their number. If that has not helped, more is wrong.
    const isLower = this.#levels.next! < failed && this.#view.holds.at(-2)?.outcome !== 'failed'
    const mayGoStraight = isLower && !this.#loads.onlyStays
    if (
      mayGoStraight &&
      (summary.scenarios ?? [summary]).every(({ run }) => run.model === 'closed') &&
      isSlightMiss(summary)
    )
      return true
    const { holds } = this.#levels.bounds
    // An overload leaves users with pauses in groups. So most of them go, and come back evenly spread.
    const part = this.#loads.rampMs > SHORT_VISIT_MS && !this.#loads.onlyStays ? 1 / 8 : 1 / 2
    const passed = holds === null ? undefined : this.#summaries.get(holds)
    const hasRecovered = await this.#test.recover(
      (holds ?? 0) * part,
      this.#range.lowest,
      hasHitErrorLimit(summary),
      passed,
    )
    // The overload has made visits longer. Users who arrive over that time would not be spread evenly.
    if (passed !== undefined) this.#loads.learn(passed)
    return hasRecovered
  }

  #lengthText(): Message {
    const { plan, about, from, ceiling } = this.#parts
    return searchLengthText(plan, { holdMs: about.holdMs, fromRate: from, ceiling, levels: about.levels }, this.#loads)
  }

  #showProgress(phase: CapacityProgress['phase'], ms: number): void {
    if (this.#awaitsVisit && this.#loads.knowsVisits) {
      this.#awaitsVisit = false
      if (this.#loads.visitMs > SHORT_VISIT_MS) this.#estimate = this.#lengthText()
    }
    const { count, isMinimum } = this.#levels.levelsLeft
    const rate = this.#levels.next!
    this.#update({
      rate,
      progress: {
        phase,
        levelLeftMs: Math.round(ms),
        leftMs: Math.round(ms + count * this.#test.levelMs()),
        isMinimum,
        estimate: this.#estimate,
      },
      sentence: msg(`capacity.${phase}`, { load: levelText(this.#view, rate) }),
    })
  }

  #showFinishing(): void {
    const leftMs = Math.round(this.#loads.visitMs)
    const progress = {
      phase: 'finishing',
      levelLeftMs: leftMs,
      leftMs,
      isMinimum: false,
      estimate: this.#estimate,
    } as const
    this.#update({ rate: null, progress, sentence: msg('capacity.finishing') })
  }

  #note(...notes: Message[]): void {
    if (notes.length > 0) this.#view = { ...this.#view, notes: [...(this.#view.notes ?? []), ...notes] }
  }

  #update(change: Partial<CapacityView>): void {
    this.#view = { ...this.#view, ...change }
    this.#parts.onChange(this.#view)
  }
}
