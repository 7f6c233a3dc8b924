import { computed, ref, watch, type ComputedRef } from 'vue'
import { PERIOD_SECONDS, plainNumber, rateNumber, type RatePeriod } from '../../../../shared/format.ts'
import type { RunView, ScenarioView } from '../../../../shared/results/run.ts'
import type { LoadSetting } from '../../../../shared/results/views/load-settings.ts'
import { MIN_RATE, perSecondOf } from '../../../../shared/task/load/rate-text.ts'
import { scaleOf } from '../../../../shared/task/load/scaled-load.ts'
import { workloadsIn } from '../../../../shared/task/scenarios/scenarios.ts'
import { MIN_SCALE, readScale } from '../../../../shared/task/schema/variant-fields.ts'
import { amountAt } from '../../../../shared/task/workload/changed-load.ts'
import { taskLoad } from '../../../../shared/task/workload/task-load.ts'
import { useText } from '../../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import { useTasks } from '../../stores/tasks.ts'
import { usersOf, viewOfScenario } from '../../labels/scenario-view.ts'
import { plannedNow, ratePlan, steppedRate } from './rate-plan.ts'

/** The target rate (per second), the virtual users or the factor of a run or of one of its scenarios. */
export interface LoadControl {
  current: ComputedRef<number>
  /** A requested value that is not in effect yet; otherwise null. */
  wanted: ComputedRef<number | null>
  pending: ComputedRef<RunView['pending']>
  disabled: ComputedRef<boolean>
  /** The period in which a rate is shown, typed and rounded. */
  period: ComputedRef<RatePeriod>
  format: (value: number) => string
  change: (value: number) => Promise<void>
  /** Applies a typed value, or says what is wrong with it. */
  enter: (text: string) => Promise<void>
  /** Changes the value by a fraction, such as -0.1. */
  step: (share: number) => Promise<void>
}

const CURRENT: Record<LoadSetting, (view: RunView) => number> = { rate: plannedNow, users: usersOf, scale: scaleNow }

/** @param scenario returns the scenario to control, or undefined to control the whole run. */
export function useLoad(
  run: () => RunView,
  setting: () => LoadSetting,
  scenario: () => ScenarioView | undefined = () => undefined,
): LoadControl {
  const [tasks, notices, { t }] = [useTasks(), useNotices(), useText()]
  /** A value that has been sent but does not appear in the run's view yet. */
  const sent = ref<number | null>(null)
  const part = computed(() => (scenario() === undefined ? run() : viewOfScenario(run(), scenario()!)))
  const period = computed(() => (setting() === 'rate' ? (part.value.totals.shownPer ?? 's') : 's'))
  const current = computed(() => CURRENT[setting()](part.value))
  const pending = computed(() => (part.value.pending?.order === 'rate' ? part.value.pending : null))
  const wanted = computed(
    () => ({ rate: pending.value?.toRate, users: pending.value?.toUsers, scale: null })[setting()] ?? sent.value,
  )
  const disabled = computed(() => run().run.status !== 'running' || part.value.run.status !== 'running')

  watch([part, setting], ([, is], [, was]) => {
    if (pending.value === null || is !== was) sent.value = null
  })

  const isValid = (value: number): boolean => (setting() === 'users' ? value >= 0 : value > 0)

  async function change(value: number): Promise<void> {
    if (!isValid(value) || disabled.value) return
    const [id, name] = [run().run.taskId, scenario()?.name]
    sent.value = rounded(value, setting(), period.value)
    try {
      if (setting() === 'rate') await tasks.setRate(id, sent.value, name)
      else await tasks.setLoad({ id, [setting()]: sent.value, ...(name !== undefined && { scenario: name }) })
    } catch (error) {
      sent.value = null
      notices.showError(error)
    }
  }

  return {
    current,
    wanted,
    pending,
    disabled,
    period,
    change,
    format: (value) => (setting() === 'scale' ? plainNumber(value) : rateNumber(value, period.value)),
    async enter(text) {
      const value = (setting() === 'scale' ? readScale(text, () => undefined) : perSecondOf(text, period.value)) ?? NaN
      if (isValid(value)) await change(value)
      else if (text.trim() !== '')
        notices.show({ level: 'warn', text: t(`run.invalid.${setting()}`, { text }) }, UNDO_MS)
    },
    step(share) {
      const from = wanted.value ?? current.value
      if (setting() === 'rate') return change(steppedRate(from, share, period.value))
      return change(from + Math.sign(share) * Math.max(from * Math.abs(share), setting() === 'users' ? 1 : 0.01))
    },
  }
}

function rounded(value: number, setting: LoadSetting, period: RatePeriod): number {
  if (setting === 'users') return Math.round(value)
  if (setting === 'scale') return Math.max(MIN_SCALE, Number(value.toPrecision(3)))
  const amount = value * PERIOD_SECONDS[period]
  return Math.max(
    MIN_RATE,
    (amount >= 10 ? Math.round(amount) : Number(amount.toPrecision(2))) / PERIOD_SECONDS[period],
  )
}

/** The load as a multiple of the task's own, also after the users or the rate were set directly. */
function scaleNow(view: RunView): number {
  const { run, scale, events, elapsedMs } = view
  const isChanged = events.some(({ kind }) => kind === 'users-changed' || kind === 'rate-changed')
  if (scale !== undefined || !isChanged) return scale ?? scaleOf(run.spec)
  const hasRate = ratePlan(view).length > 0
  const planned = workloadsIn(run.spec)
    .map(({ spec }) => taskLoad(spec).load)
    .filter((load) => (load.model === 'open' ? hasRate : !hasRate && elapsedMs < (load.durationMs ?? Infinity)))
    .reduce((sum, load) => sum + amountAt(load, elapsedMs), 0)
  const ratio = planned === 0 ? 1 : (hasRate ? plannedNow(view) : usersOf(view)) / planned
  return Number((scaleOf(run.spec) * ratio).toPrecision(3))
}
