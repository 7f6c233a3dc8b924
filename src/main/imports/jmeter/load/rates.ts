import { MIN_RATE, writtenRate } from '../../../../shared/task/load/rate-text.ts'
import { usedLimits } from '../../../../shared/task/steps/rate-limits.ts'
import type { RateLimit, TaskSpec } from '../../../../shared/task/task.ts'
import type { PlanNotes } from '../document/plan-notes.ts'
import { rounded } from '../../common/rounding.ts'
import type { PlanElement } from '../document/plan.ts'
import { RATE_TIMERS } from './timers.ts'
import { rateStagesOf } from '../elements/user-stages.ts'
import type { PlanValues } from '../variables/values.ts'

/** The modes of the Constant Throughput Timer, by their number. Plans can also name them. */
const MODES: [name: string, limit: Pick<RateLimit, 'per' | 'mode'>][] = [
  ['this thread only', { per: 'user' }],
  ['all active threads', { mode: 'equal-parts' }],
  ['all active threads in current thread group', { per: 'scenario', mode: 'equal-parts' }],
  ['all active threads (shared)', { mode: 'lenient' }],
  ['all active threads in current thread group (shared)', { per: 'scenario', mode: 'lenient' }],
]

/** Turns the throughput timers of a plan into rate limits. */
export class PlanLimits {
  readonly all: Record<string, RateLimit> = {}
  readonly #values: PlanValues
  readonly #notes: PlanNotes
  /** Null for a timer without a rate. */
  readonly #names = new Map<PlanElement, string | null>()

  constructor(values: PlanValues, notes: PlanNotes) {
    this.#values = values
    this.#notes = notes
  }

  /** The limits of a sampler. @param scope the elements that apply to it. */
  of(scope: readonly PlanElement[]): { rateLimit: string | string[] } | null {
    const names = scope.flatMap((one) => (RATE_TIMERS.test(one.type) ? (this.#nameOf(one) ?? []) : []))
    return names.length === 0 ? null : { rateLimit: names.length === 1 ? names[0]! : names }
  }

  /** Reads the timers with the variables of a thread group. Those of the whole plan are read for each, as any may compute a rate. */
  read(scope: readonly PlanElement[]): void {
    for (const timer of new Set(scope)) if (RATE_TIMERS.test(timer.type)) this.#limitOf(timer)
    this.of(scope)
  }

  usedBy(tasks: readonly Pick<TaskSpec, 'steps' | 'flow'>[]): Record<string, RateLimit> {
    const used = tasks.flatMap((task) => usedLimits({ ...task, rateLimits: this.all }))
    return Object.fromEntries(Object.entries(this.all).filter(([name]) => used.includes(name)))
  }

  #nameOf(timer: PlanElement): string | null {
    return this.#names.getOrInsertComputed(timer, () => this.#add(timer))
  }

  /** In JMeter, all timers with the same shared mode have one schedule, and so have the precise ones of a group. */
  #add(timer: PlanElement): string | null {
    const limit = this.#limitOf(timer)
    if (limit === null) return null
    const isShared = limit.mode === 'lenient' || limit.mode === 'catch-up'
    const siblings = [...this.#names].filter(([other, name]) => {
      const { per, mode } = this.all[name ?? ''] ?? {}
      const meet = per !== 'scenario' || (groupOf(other) ?? groupOf(timer)) === (groupOf(timer) ?? groupOf(other))
      return isShared && per === limit.per && mode === limit.mode && meet
    })
    const [, twin] = siblings.find(([, name]) => this.all[name!]!.rate === limit.rate) ?? []
    if (twin !== undefined) return twin
    if (siblings.length > 0) this.#notes.skip(timer.place, 'one-schedule')
    const stem =
      timer.name
        .toLowerCase()
        .match(/[a-z][a-z\d]*/g)
        ?.join('-')
        .slice(0, 56) ?? 'limit'
    let name = stem
    for (let n = 2; Object.hasOwn(this.all, name); n++) name = `${stem}-${n}`
    this.all[name] = limit
    return name
  }

  #limitOf(timer: PlanElement): RateLimit | null {
    const [{ type, properties }, values] = [timer, this.#values]
    if (type === 'VariableThroughputTimer') {
      const stages = rateStagesOf(properties.rows('load_profile'), values)
      return stages.some(({ target }) => target > 0) ? { stages } : null
    }
    const throughput = values.loadNumber(properties.text('throughput'))
    if (throughput <= 0) return null
    if (type === 'PreciseThroughputTimer') {
      const seconds = Math.max(1, values.loadNumber(properties.text('throughputPeriod'), 3600))
      // It plans a whole number of turns for each period of its duration, and has no use for these two settings.
      properties.ignore('exactLimit', 'allowedThroughputSurplus')
      const planned = values.loadNumber(properties.text('duration'))
      const perSecond = planned > 0 ? Math.ceil((throughput / seconds) * planned) / planned : throughput / seconds
      return { rate: this.#rateOf(timer, perSecond), per: 'scenario', mode: 'catch-up' }
    }
    const written = properties.text('calcMode').trim().toLowerCase()
    const [, mode] = MODES.find(([name], i) => [name, String(i), `calcmode.${i + 1}`].includes(written)) ?? MODES[0]!
    return { rate: this.#rateOf(timer, throughput / 60), ...mode }
  }

  #rateOf(timer: PlanElement, perSecond: number): string | number {
    if (perSecond >= 1 && rounded(perSecond) === perSecond) return perSecond
    if (perSecond < MIN_RATE) this.#notes.skip(timer.place, 'least-rate', { least: writtenRate(MIN_RATE, 'h') })
    return writtenRate(Math.max(MIN_RATE, perSecond), perSecond * 60 >= 1 ? 'm' : 'h')
  }
}

/** Null for an element at the top of the plan. */
function groupOf(element: PlanElement | null): PlanElement | null {
  return element === null || element.type.endsWith('ThreadGroup') ? element : groupOf(element.parent)
}
