import { computed, type ComputedRef } from 'vue'
import { overviewChart, type OverviewChart, type OverviewInput } from '../../../shared/charts/overview-chart.ts'
import { unitPer } from '../../../shared/format.ts'
import { rateUnit } from '../../../shared/task/workload/steps.ts'
import { useText } from '../locales/use-text.ts'
import { reuseEqual } from '../stores/reuse-equal.ts'
import type { RunCharts } from './run-charts.ts'

/** The lanes of load, response time and errors, for the run or its selected part. */
export function useOverviewChart(charts: RunCharts): ComputedRef<OverviewChart> {
  const { t } = useText()
  // The view is replaced every second, but a long run is drawn less often. These change only with their values.
  const endMs = computed(() => (charts.live.value ? null : charts.view.value.elapsedMs))
  const isStep = computed(() => charts.place.value?.step !== undefined)
  const unit = computed(() =>
    unitPer(isStep.value ? 'req/s' : rateUnit(charts.view.value.run.spec), charts.period.value),
  )
  const plan = computed<[number, number][]>((before) => reuseEqual(before, charts.planned.value.plan))
  const thresholds = computed<OverviewInput['thresholds']>((before) => {
    const own = isStep.value ? [] : (charts.scenario.value ?? charts.view.value).thresholds
    return reuseEqual(
      before,
      own.map(({ expression, ok }) => ({ expression, ok })),
    )
  })
  return computed(() =>
    overviewChart(
      {
        points: charts.points.value,
        range: { fromMs: charts.fromMs.value, toMs: charts.toMs.value },
        endMs: endMs.value,
        users: charts.users.value,
        plan: plan.value,
        unit: unit.value,
        thresholds: thresholds.value,
      },
      t,
    ),
  )
}
