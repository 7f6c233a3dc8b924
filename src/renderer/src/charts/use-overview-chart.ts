import { computed, type ComputedRef } from 'vue'
import { overviewChart, type OverviewChart, type OverviewInput } from '../../../shared/charts/overview-chart.ts'
import { useText } from '../locales/use-text.ts'
import { reuseEqual } from '../stores/reuse-equal.ts'
import type { RunCharts } from './run-charts.ts'
import { goalsOfSelection, unitOfSelection } from './selected-part.ts'

/** The lanes of load, response time and errors, for the run or its selected part. */
export function useOverviewChart(charts: RunCharts): ComputedRef<OverviewChart> {
  const { t } = useText()
  // The view is replaced every second, but a long run is drawn less often. These change only with their values.
  const endMs = computed(() => (charts.live.value ? null : charts.view.value.elapsedMs))
  const unit = computed(() => unitOfSelection(charts).shown)
  const plan = computed<[number, number][]>((before) => reuseEqual(before, charts.planned.value.plan))
  const thresholds = computed<OverviewInput['thresholds']>((before) => reuseEqual(before, goalsOfSelection(charts)))
  const hasRates = computed(
    () =>
      charts.scenario.value === null &&
      charts.view.value.scenarios?.some(({ totals }) => totals.targetRate !== null) === true,
  )
  return computed(() =>
    overviewChart(
      {
        points: charts.points.value,
        range: { fromMs: charts.fromMs.value, toMs: charts.toMs.value },
        endMs: endMs.value,
        users: charts.users.value,
        plan: plan.value,
        hasRates: hasRates.value,
        unit: unit.value,
        thresholds: thresholds.value,
      },
      t,
    ),
  )
}
