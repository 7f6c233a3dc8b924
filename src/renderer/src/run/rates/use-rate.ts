import { computed, ref, watch, type ComputedRef } from 'vue'
import { targetAt } from '../../../../shared/charts/plan-line.ts'
import type { RunView, ScenarioView } from '../../../../shared/results/run.ts'
import { planBorders, type LoadProfile } from '../../../../shared/task/load/load.ts'
import { sumOfProfiles } from '../../../../shared/task/load/whole-load.ts'
import { useNotices } from '../../stores/notices.ts'
import { useTasks } from '../../stores/tasks.ts'
import { PERIOD_SECONDS, type RatePeriod } from '../../../../shared/format.ts'
import { MIN_RATE } from '../../../../shared/task/load/rate-text.ts'

/** The target rate of a run or of one of its scenarios, in iterations per second. */
export interface RateControl {
  /** The planned rate at this moment. Before the start, the highest planned rate. */
  current: ComputedRef<number>
  /** A requested rate that is not in effect yet; otherwise null. */
  wanted: ComputedRef<number | null>
  pending: ComputedRef<RunView['pending']>
  disabled: ComputedRef<boolean>
  /** The period in which the rate is shown, typed and rounded. */
  period: ComputedRef<RatePeriod>
  change: (rate: number) => Promise<void>
}

/** @param scenario returns the scenario to control, or undefined to control the rate of the whole run. */
export function useRate(run: () => RunView, scenario: () => ScenarioView | undefined = () => undefined): RateControl {
  const [tasks, notices] = [useTasks(), useNotices()]
  /** A rate that has been sent but does not appear in the run's view yet. */
  const sent = ref<number | null>(null)
  const part = computed(() => scenario() ?? run())
  const period = computed(() => part.value.totals.shownPer ?? 's')
  const current = computed(() => plannedNow(part.value))
  const pending = computed(() => (part.value.pending?.order === 'rate' ? part.value.pending : null))
  const disabled = computed(() => run().run.status !== 'running' || (scenario()?.status ?? 'running') !== 'running')

  watch(
    () => [pending.value, part.value.plan],
    () => {
      if (pending.value === null) sent.value = null
    },
  )

  async function change(rate: number): Promise<void> {
    if (!(rate > 0) || disabled.value) return
    const seconds = PERIOD_SECONDS[period.value]
    const amount = rate * seconds
    const rounded = Math.max(MIN_RATE, (amount >= 10 ? Math.round(amount) : Number(amount.toPrecision(2))) / seconds)
    sent.value = rounded
    try {
      await tasks.setRate(run().run.taskId, rounded, scenario()?.name)
    } catch (error) {
      sent.value = null
      notices.showError(error)
    }
  }

  return { current, wanted: computed(() => pending.value?.toRate ?? sent.value), pending, disabled, period, change }
}

/** Changes a rate by a fraction, such as -0.1, but by enough that the change is not lost in rounding. */
export function steppedRate(rate: number, share: number, period: RatePeriod = 's'): number {
  const seconds = PERIOD_SECONDS[period]
  const digit = Math.min(10 ** (Math.floor(Math.log10(rate * seconds)) - 1), 1) / seconds
  return rate + Math.sign(share) * Math.max(rate * Math.abs(share), digit)
}

type Planned = Pick<RunView, 'plan' | 'scenarios'>

/** Returns the planned rate over time. If only some scenarios of a run have a rate, returns the sum of those rates. */
export function ratePlan({ plan, scenarios = [] }: Planned): RunView['plan'] {
  const rates = scenarios.flatMap((scenario) => (scenario.plan.length === 0 ? [] : [profileOf(scenario.plan)]))
  return plan.length > 0 || rates.length === 0 ? plan : planBorders(sumOfProfiles(rates))
}

function profileOf(plan: RunView['plan']): LoadProfile {
  return {
    startRate: plan[0]?.[1] ?? 0,
    pieces: plan.slice(1).map(([ms, target], i) => ({ durationMs: ms - (plan[i]?.[0] ?? 0), target })),
  }
}

/** The planned rate at this moment. Before the start, the highest planned rate. */
export function plannedNow(view: Planned & Pick<RunView, 'elapsedMs'>): number {
  const plan = ratePlan(view)
  const { elapsedMs } = view
  const highest = Math.max(0, ...plan.map(([, rate]) => rate))
  return elapsedMs === 0 ? highest : (targetAt(plan, elapsedMs) ?? highest)
}
