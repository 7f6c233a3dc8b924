import { computed } from 'vue'
import type { StepPlace } from '../../../../shared/results/more-steps.ts'
import { isInMoreSteps } from '../../../../shared/results/views/step-seconds.ts'
import { useRunCharts } from '../../charts/run-charts.ts'

/** Whether the run has the seconds of a step. A stored run can lack those of some steps, or of all. */
export function useCanChart(): (place: StepPlace | null) => boolean {
  const { seconds } = useRunCharts()
  const hasSteps = computed(() => seconds.value.some(({ steps }) => steps !== undefined))
  const hasMoreSteps = computed(() => seconds.value.some(({ moreSteps }) => moreSteps !== undefined))
  return (place) => place !== null && (isInMoreSteps(place) ? hasMoreSteps : hasSteps).value
}
