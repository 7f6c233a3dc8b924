<script setup lang="ts">
import { computed, nextTick, shallowRef, toRef, useTemplateRef } from 'vue'
import { useRoute } from 'vue-router'
import type { RunView } from '../../../shared/results/run.ts'
import { isUnopened } from '../../../shared/results/views/run-placement.ts'
import { DEMO_NAME } from '../../../shared/task/demo-task.ts'
import { rateUnit } from '../../../shared/task/steps/steps.ts'
import { provideRunCharts } from '../charts/run-charts.ts'
import ClusterBanner from '../components/ClusterBanner.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useShortcuts } from '../composables/use-keys.ts'
import { failedToStart, gotNoResponse } from '../labels/run-state.ts'
import { viewOfScenario } from '../labels/scenario-view.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCluster } from '../stores/cluster.ts'
import type { PointSeries } from '../stores/point-series.ts'
import { reuseEqual } from '../../../shared/reuse-equal.ts'
import { useTasks } from '../stores/tasks.ts'
import { matteringFolds, useFolds } from './details/folds.ts'
import RunDetails from './details/RunDetails.vue'
import { evidenceIn, type Evidence } from './findings/evidence.ts'
import FindingsCard from './findings/FindingsCard.vue'
import { generatorRows, type GeneratorRow } from './common/generators.ts'
import LogCard from './details/LogCard.vue'
import NoResponseCard from './overview/NoResponseCard.vue'
import KeyFigures from './overview/KeyFigures.vue'
import OverviewCard from './overview/OverviewCard.vue'
import SlowestCard from './overview/SlowestCard.vue'
import { followBaseline, useOverview } from './overview/use-overview.ts'
import VerdictCard from './overview/VerdictCard.vue'
import NotStarted from './NotStarted.vue'
import RunBanners from './RunBanners.vue'
import RunHeader from './RunHeader.vue'
import RunHints from './RunHints.vue'
import SecondCard from './SecondCard.vue'
import WaitBanner from './WaitBanner.vue'

/**
 * The run screen. Its first screen says whether the run held, what was slow, and why; the rest is folded below. Key
 * figures, charts and details show the selected scenario, if there is one.
 */
const props = defineProps<{ view: RunView; series: PointSeries }>()
const [cluster, tasks] = [useCluster(), useTasks()]
const { t } = useText()
const charts = provideRunCharts(props.series.points, toRef(props, 'view'))
const { scenario, live } = charts
const shown = computed(() => (scenario.value === null ? props.view : viewOfScenario(props.view, scenario.value)))
const baseline = followBaseline(useBridge(), () => props.view)
const overview = useOverview(
  () => props.view,
  () => baseline.value,
)
const ofScenario = useOverview(() => shown.value)
const shownOverview = computed(() => (scenario.value === null ? overview : ofScenario).value)
/** A live run has the card before its first response, so that the chart keeps its width. */
const showsSlowest = computed(
  () =>
    overview.value.slowest.rows.length > 0 ||
    (live.value && props.view.totals.completed === 0 && rateUnit(props.view.run.spec) === 'iter/s'),
)
const generators = computed<GeneratorRow[]>((before) =>
  reuseEqual(before, generatorRows(props.view, props.series.newest.value, cluster.nodes, [...props.series.nodeIds])),
)
const folds = useFolds(() => matteringFolds(props.view, overview.value.matters))
const screen = useTemplateRef<HTMLElement>('screen')
const evidence = shallowRef(evidenceIn(useRoute().query))
if (evidence.value !== null) folds.reveal('target')

async function scrollTo(selector: string, block: ScrollLogicalPosition = 'nearest'): Promise<HTMLElement | null> {
  await nextTick()
  const element = screen.value?.querySelector<HTMLElement>(selector) ?? null
  element?.scrollIntoView({ block })
  return element
}

async function showSteps(): Promise<void> {
  folds.reveal('steps')
  ;(await scrollTo('[data-fold="steps"]'))?.querySelector('button')?.focus({ preventScroll: true })
}

async function showEvidence(finding: Evidence): Promise<void> {
  charts.zoom.value = null
  charts.span.value = 'whole'
  folds.reveal('target')
  // A copy, so that a second click scrolls there again.
  if (finding.series.length > 0) evidence.value = { ...finding }
  else (await scrollTo('.curve'))?.focus()
}

useCommands({
  scale: () => {
    charts.scale.value = charts.scale.value === 'log' ? 'linear' : 'log'
    if (screen.value?.querySelector('.latency') === null) folds.reveal('times')
    void scrollTo('.latency')
  },
  span: () => {
    charts.zoom.value = null
    charts.span.value = charts.span.value === 'whole' ? 'recent' : 'whole'
  },
})
useShortcuts({
  Escape: () => {
    if (charts.second.value !== null) charts.second.value = null
    else if (charts.zoom.value === null) charts.step.value = null
    else charts.zoom.value = null
  },
})
</script>

<template>
  <div ref="screen" class="screen">
    <div class="first" data-testid="first-screen">
      <RunHeader :view="view" />
      <ClusterBanner v-if="live" :live="!isUnopened(view)" />
      <WaitBanner v-if="isUnopened(view)" :run="view.run" />
      <VerdictCard :view="view" :overview="overview" :label="t('run.verdict')" />
      <template v-if="failedToStart(view)">
        <NotStarted :run="view.run" />
        <LogCard :view="view" />
      </template>
      <template v-else>
        <KeyFigures :view="shown" :figures="shownOverview.figures" :answers="shownOverview.answers" />
        <div class="middle">
          <NoResponseCard v-if="gotNoResponse(shown)" :view="shown" />
          <OverviewCard v-else :is-loading="series.isLoading.value" :generator="overview.generator" />
          <SlowestCard v-if="showsSlowest" class="slowest" :slowest="overview.slowest" @all="showSteps" />
        </div>
        <FindingsCard
          :diagnosis="view.diagnosis"
          :change="overview.change"
          :compared="baseline?.runs.map(({ id }) => id).join() ?? ''"
          @show="showEvidence"
        />
        <RunBanners :view="view" :rows="generators" :newest="series.newest.value" />
        <RunHints v-if="!live && tasks.rows.length < 2" :is-demo="view.run.spec.name === DEMO_NAME" />
      </template>
    </div>
    <RunDetails
      v-if="!failedToStart(view)"
      v-bind="{ view, shown, overview, shownOverview, generators, evidence, folds }"
      @charted="scrollTo('.middle')"
    />
    <SecondCard v-if="charts.second.value !== null" :view="view" />
  </div>
</template>

<style scoped>
.screen {
  flex: none;
  padding-bottom: 14px;
}
/* The chart takes the room that is left. The first sections stay in sight: during a run, the sliders of scenarios. */
.first {
  display: flex;
  flex-direction: column;
  gap: 10px;
  min-height: min(100vh - 180px, 720px);
}
.first:has(> .findings) {
  min-height: min(100vh - 46px, 860px);
}
.first > :deep(.banner) {
  margin: 0;
}
.middle {
  display: grid;
  grid-auto-flow: column;
  grid-template-columns: minmax(0, 1fr);
  grid-auto-columns: 310px;
  gap: 10px;
  flex: 1 0 auto;
  scroll-margin: 14px;
}
.middle > :first-child {
  min-height: 320px;
}
.middle:has(.enlarged) > .slowest {
  display: none;
}
@media (max-width: 1000px) {
  .middle {
    grid-auto-flow: row;
    grid-template-rows: minmax(340px, 1fr);
  }
}
</style>
