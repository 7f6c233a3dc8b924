<script setup lang="ts">
import { computed, nextTick, shallowRef, toRef, useTemplateRef } from 'vue'
import { useRoute } from 'vue-router'
import type { RunView } from '../../../shared/results/run.ts'
import { latencyScale, type LatencyScale } from '../../../shared/charts/latency-scale.ts'
import { DEMO_NAME } from '../../../shared/task/demo-task.ts'
import StripesLegend from '../charts/StripesLegend.vue'
import { provideRunCharts } from '../charts/run-charts.ts'
import EmptyState from '../components/EmptyState.vue'
import CurveCard from './findings/CurveCard.vue'
import { evidenceIn, type Evidence } from './findings/evidence.ts'
import FindingsCard from './findings/FindingsCard.vue'
import { failedToStart, gotNoResponse } from '../labels/run-state.ts'
import { useShortcuts } from '../composables/use-keys.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { reuseEqual } from '../stores/reuse-equal.ts'
import type { PointSeries } from '../stores/point-series.ts'
import { useTasks } from '../stores/tasks.ts'
import ChecksCard from './ChecksCard.vue'
import ErrorsCard from './ErrorsCard.vue'
import FiguresCard from './FiguresCard.vue'
import GeneratorsCard from './GeneratorsCard.vue'
import MetricsCard from './MetricsCard.vue'
import NoResponseCard from './NoResponseCard.vue'
import { generatorRows, type GeneratorRow } from './generators.ts'
import RunBanners from './RunBanners.vue'
import RunHints from './RunHints.vue'
import RunHeader from './RunHeader.vue'
import RunTiles from './RunTiles.vue'
import { viewOfScenario } from '../labels/scenario-view.ts'
import ScenariosCard from './scenarios/ScenariosCard.vue'
import SecondCard from './SecondCard.vue'
import StatusCodesCard from './StatusCodesCard.vue'
import StepsCard from './StepsCard.vue'
import StreamCard from './StreamCard.vue'
import TargetCard from './target/TargetCard.vue'
import TimeCharts from './TimeCharts.vue'
import VerdictLine from './VerdictLine.vue'
import { latencyThresholds } from '../../../shared/results/views/labels.ts'
import { stepRowsOfView } from '../../../shared/results/views/step-rows.ts'
import LogCard from './LogCard.vue'
import TracingCards from './TracingCards.vue'

/**
 * The run screen, most important first: header, verdict, six key figures, then charts and details. With scenarios, the
 * figures and everything below them show the selected one.
 */
const props = defineProps<{ view: RunView; series: PointSeries }>()
const [cluster, tasks] = [useCluster(), useTasks()]
const { t } = useText()
const charts = provideRunCharts(props.series.points, toRef(props, 'view'))
const scenario = computed(() => charts.scenario.value)
/** The selected scenario, or the whole run. */
const shown = computed(() => (scenario.value === null ? props.view : viewOfScenario(props.view, scenario.value)))
/**
 * The latency thresholds of the selected step or scenario, or else of the whole run. An equal result reuses the old
 * array, so that the charts are redrawn only when a limit changes.
 */
const thresholds = computed<ReturnType<typeof latencyThresholds>>((before) =>
  reuseEqual(before, [
    ...latencyThresholds(props.view.thresholds, t, charts.part.value.step ?? charts.part.value.scenario),
    ...latencyThresholds(scenario.value?.thresholds ?? [], t, charts.part.value.step),
  ]),
)
const scale = computed<LatencyScale>((before) =>
  reuseEqual(
    before,
    latencyScale(
      charts.points.value,
      charts.scale.value,
      thresholds.value.map(({ ms }) => ms),
    ),
  ),
)
const generators = computed<GeneratorRow[]>((before) =>
  reuseEqual(before, generatorRows(props.view, props.series.newest.value, cluster.nodes, [...props.series.nodeIds])),
)
const steps = computed(() => stepRowsOfView(props.view))
/** The table of steps divides the screen into the main charts and cards above it, and the details below. */
const sections = computed(() =>
  steps.value.length === 0
    ? [{ main: true, details: true }]
    : [
        { main: true, details: false },
        { main: false, details: true },
      ],
)
const screen = useTemplateRef<HTMLElement>('screen')

async function showLatencyChart(): Promise<void> {
  await nextTick()
  screen.value?.querySelector('.latency')?.scrollIntoView({ block: 'nearest' })
}

const evidence = shallowRef(evidenceIn(useRoute().query))

function showEvidence(finding: Evidence): void {
  charts.zoom.value = null
  charts.span.value = 'whole'
  // A copy, so that a second click scrolls there again.
  if (finding.series.length > 0) evidence.value = { ...finding }
  else screen.value?.querySelector<HTMLElement>('.curve')?.focus()
}

useShortcuts({
  l: () => (charts.scale.value = charts.scale.value === 'log' ? 'linear' : 'log'),
  w: () => {
    charts.zoom.value = null
    charts.span.value = charts.span.value === 'whole' ? 'recent' : 'whole'
  },
  Escape: () => {
    if (charts.second.value !== null) charts.second.value = null
    else if (charts.zoom.value === null) charts.step.value = null
    else charts.zoom.value = null
  },
})
</script>

<template>
  <div ref="screen" class="screen">
    <RunHeader :view="view" />
    <RunBanners :view="view" :rows="generators" :newest="series.newest.value" />
    <VerdictLine :view="view" />
    <FindingsCard v-if="view.diagnosis" class="part" :diagnosis="view.diagnosis" @show="showEvidence" />
    <ScenariosCard v-if="view.scenarios" :view="view" />
    <VerdictLine v-if="scenario" class="part" :view="shown" />
    <EmptyState v-if="failedToStart(view)" :title="t('run.notStarted')" :text="t('run.notStartedAdvice')" />
    <template v-else>
      <RunTiles :view="shown" :stretch="charts.stretch.value" :scenario="scenario?.name ?? null" />
      <RunHints v-if="view.run.endedAt !== null && tasks.rows.length < 2" :is-demo="view.run.spec.name === DEMO_NAME" />
      <StripesLegend />
      <template v-for="({ main, details }, i) in sections" :key="i">
        <StepsCard v-if="!main" class="steps" :rows="steps" @charted="showLatencyChart" />
        <div class="grid" :class="{ only: main && details }">
          <div class="column">
            <TimeCharts
              v-if="!gotNoResponse(shown)"
              v-bind="{ scale, thresholds, main, details }"
              :is-loading="series.isLoading.value"
            >
              <TargetCard v-if="main && view.monitoring" :monitoring="view.monitoring" :chosen="evidence" />
            </TimeCharts>
            <template v-else-if="main">
              <NoResponseCard :view="shown" />
              <TargetCard v-if="view.monitoring" :monitoring="view.monitoring" :chosen="evidence" />
            </template>
          </div>
          <div class="column">
            <template v-if="main">
              <SecondCard v-if="charts.second.value !== null" class="whole" :view="view" />
              <CurveCard v-if="view.diagnosis?.curve" :curve="view.diagnosis.curve" />
              <StreamCard v-if="shown.stream" :stream="shown.stream" />
              <ErrorsCard :view="shown" />
              <StatusCodesCard class="whole" :view="shown" />
            </template>
            <template v-if="details">
              <ChecksCard v-if="shown.checks.length > 0 && (scenario || view.run.spec.script)" :checks="shown.checks" />
              <MetricsCard v-if="shown.metrics" :metrics="shown.metrics" />
              <FiguresCard v-if="shown.figures" class="whole" :figures="shown.figures" />
            </template>
            <GeneratorsCard v-if="main" class="whole" :view="view" :rows="generators" />
          </div></div
      ></template>
    </template>
    <TracingCards />
    <LogCard :view="view" />
  </div>
</template>

<style scoped>
.screen {
  display: flex;
  flex-direction: column;
  min-height: 100%;
  padding-bottom: 14px;
}
.part {
  margin-top: 12px;
}
.grid {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 384px;
  gap: var(--gap);
}
.only {
  flex: 1;
}
.grid:has(.enlarged, > .column:empty) {
  grid-template-columns: minmax(0, 1fr);
}
.column:empty {
  display: none;
}
.column {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  min-width: 0;
  min-height: 0;
}
/* The target's charts make the first column much longer than the second. */
.column:has(> .target) + .column > * {
  flex: none;
}
.steps {
  flex: none;
  margin: var(--gap) 0;
}
.whole {
  flex: none;
}
@media (max-width: 1240px) {
  .grid {
    grid-template-columns: minmax(0, 1fr) 340px;
  }
}
@media (max-width: 1000px) {
  .grid {
    grid-template-columns: minmax(0, 1fr);
  }
  .column {
    min-height: auto;
  }
}
</style>
