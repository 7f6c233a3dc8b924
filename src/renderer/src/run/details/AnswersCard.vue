<script setup lang="ts">
import { computed } from 'vue'
import { answerCharts, asAnswerLines } from '../../../../shared/charts/answer-charts.ts'
import { elapsed } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import type { ChartPoint } from '../../../../shared/results/summary.ts'
import { isInMoreSteps, stepIn } from '../../../../shared/results/views/step-seconds.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import SeriesChart from '../target/SeriesChart.vue'

/** The answers of a language model over time: those of the selected step if it has any, or else of `view`. */
const props = defineProps<{ view: RunView }>()
const { cursorPoint, place, part, seconds } = useRunCharts()
const { t } = useText()
/** The seconds have no answers of the steps in `moreSteps`. */
const shown = computed(() => {
  const { scenario, step } = place.value ?? {}
  if (scenario !== undefined) return { name: part.value.scenario, place: { scenario } }
  const hasOwn = step !== undefined && !isInMoreSteps({ step }) && props.view.steps[step]?.stream?.firstText
  return hasOwn ? { name: part.value.step, place: { step } } : null
})
// Results of earlier releases have totals, but no seconds.
const charts = computed(() => (seconds.value.some(({ answers }) => answers) ? answerCharts(props.view.stream, t) : []))
const read = computed(() => {
  const of = shown.value?.place
  return (point: ChartPoint) => asAnswerLines(point.atMs, (of ? stepIn(point, of) : point)?.answers)
})
const sub = computed(() =>
  [shown.value?.name, cursorPoint.value && elapsed(cursorPoint.value.atMs)].filter(Boolean).join(' · '),
)
</script>

<template>
  <CardBox
    v-if="charts.length > 0"
    class="answers"
    :title="t('metrics.overTime')"
    :sub="sub"
    data-testid="answer-charts"
  >
    <SeriesChart v-for="chart in charts" :key="chart.key" :chart="chart" :marked="null" :read="read" />
  </CardBox>
</template>

<style scoped>
.answers {
  flex: none;
}
</style>
