<script setup lang="ts">
import { computed } from 'vue'
import { metricsIn } from '../../../../shared/charts/metric-charts.ts'
import { isOfK6 } from '../../../../shared/task/thresholds/k6-metrics.ts'
import { bytes, count } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { kneeText } from '../../../../shared/results/views/knee-text.ts'
import type { Overview } from '../../../../shared/overview/overview.ts'
import { stepRowsOfView } from '../../../../shared/results/views/step-rows.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import { gotNoResponse, noResponsesKey } from '../../labels/run-state.ts'
import { useText } from '../../locales/use-text.ts'
import AnswersCard from './AnswersCard.vue'
import ErrorsCard from './ErrorsCard.vue'
import CurveCard from '../findings/CurveCard.vue'
import type { Evidence } from '../findings/evidence.ts'
import type { GeneratorRow } from '../common/generators.ts'
import GeneratorsCard from './GeneratorsCard.vue'
import MetricsCard from './MetricsCard.vue'
import LogCard from './LogCard.vue'
import VerdictCard from '../overview/VerdictCard.vue'
import ScenariosCard from '../scenarios/ScenariosCard.vue'
import StepsCard from './StepsCard.vue'
import TargetCard from '../target/TargetCard.vue'
import TableCards from './TableCards.vue'
import type { Folds } from './folds.ts'
import FoldSection from './FoldSection.vue'
import LatencyCard from './LatencyCard.vue'
import RateCards from './RateCards.vue'
import TimeTiles from './TimeTiles.vue'

/** Everything below the first screen of a run. `shown` is the selected scenario, or else the whole run. */
const props = defineProps<{
  view: RunView
  shown: RunView
  overview: Overview
  shownOverview: Overview
  generators: readonly GeneratorRow[]
  evidence: Evidence | null
  folds: Folds
}>()
defineEmits<{ charted: [] }>()
const { scenario, seconds } = useRunCharts()
const { t } = useText()
const steps = computed(() => stepRowsOfView(props.view))
const curve = computed(() => props.view.diagnosis?.curve)
const isAnswered = computed(() => !gotNoResponse(props.shown))
const isScript = computed(() => props.view.run.spec.script !== undefined)
const charted = computed(() => metricsIn(seconds.value))
/** Without custom metrics, the table has only the duration of iterations, which stands beside the other times. */
const hasMetrics = computed(
  () => charted.value.length > 0 || (props.shown.metrics ?? []).some(({ name }) => !isOfK6(name)),
)
const errors = computed(() => {
  const n = props.shown.errors.reduce((sum, group) => sum + group.count, 0)
  if (n > 0) return { summary: t('fold.errorCount', { n, count: count(n) }), tone: 'bad' }
  return { summary: t(Object.keys(props.shown.statusCodes).length > 0 ? 'run.noErrors' : noResponsesKey(props.shown)) }
})
const traffic = computed(() => {
  const { received = null, sent = null } = props.shown.figures?.bytes ?? {}
  return t('times.bytes', { received: bytes(received), sent: bytes(sent) })
})
const target = computed(() => {
  const { monitoring } = props.view
  const title = t(monitoring === undefined ? 'curve.title' : curve.value ? 'fold.target' : 'monitored.title')
  const unread = monitoring?.monitors.find(({ problem }) => problem !== undefined)
  if (unread !== undefined) return { title, summary: t('fold.monitorProblem', { name: unread.name }), tone: 'warn' }
  return { title, summary: curve.value && kneeText(curve.value, t) }
})
</script>

<template>
  <div class="details">
    <FoldSection
      v-if="view.scenarios"
      :folds="folds"
      name="scenarios"
      :title="t('scenarios.title')"
      :summary="view.scenarios.map(({ name }) => name).join(', ')"
    >
      <ScenariosCard :view="view" />
      <TableCards :view="view" :topics="['scenarios']" />
      <VerdictCard v-if="scenario" :view="shown" :overview="shownOverview" :label="scenario.name" />
    </FoldSection>
    <FoldSection v-if="shown.stream?.firstText" :folds="folds" name="answers" :title="t('answers.title')">
      <div class="columns">
        <div><AnswersCard :view="shown" /></div>
        <div><TableCards :view="shown" :topics="['answers']" except="answer-parts" /></div>
      </div>
      <TableCards :view="shown" :topics="['answers']" only="answer-parts" />
    </FoldSection>
    <FoldSection :folds="folds" name="errors" :title="t('fold.errors')" v-bind="errors">
      <div class="columns">
        <div>
          <ErrorsCard :view="shown" /><TableCards :view="shown" :topics="['errors', 'checks']" except="errors" />
        </div>
        <div><TableCards :view="shown" :topics="['statuses', 'requests']" /></div>
      </div>
    </FoldSection>
    <FoldSection v-if="steps.length > 0" :folds="folds" name="steps" :title="t('stepTable.title')">
      <StepsCard class="untitled" :rows="steps" @charted="$emit('charted')" />
    </FoldSection>
    <FoldSection
      v-if="isAnswered"
      :folds="folds"
      name="times"
      :title="t('fold.times')"
      :summary="overview.waiting || t('fold.timesHold')"
    >
      <TimeTiles :view="shown" :matters="overview.matters" />
      <div class="columns">
        <div><LatencyCard :with-service="overview.matters.serviceTime" with-heat /><RateCards /></div>
        <div>
          <TableCards :view="shown" :topics="['streams', 'times']">
            <template #percentiles>{{ traffic }}</template>
          </TableCards>
        </div>
      </div>
      <TableCards :view="shown" :topics="isScript || hasMetrics ? ['tracing'] : ['metrics', 'tracing']" />
    </FoldSection>
    <FoldSection v-if="hasMetrics && !isScript" :folds="folds" name="metrics" :title="t('fold.metrics')">
      <TableCards :view="shown" :topics="['metrics']" />
      <MetricsCard v-if="charted.length > 0" :metrics="charted" />
    </FoldSection>
    <FoldSection v-if="view.monitoring || curve" :folds="folds" name="target" v-bind="target">
      <div class="columns">
        <div v-if="view.monitoring">
          <!-- The target's metrics are read against the response times. -->
          <LatencyCard v-if="isAnswered && !folds.isOpen('times')" :with-service="overview.matters.serviceTime" />
          <TargetCard :monitoring="view.monitoring" :chosen="evidence" />
        </div>
        <div v-if="curve"><CurveCard :curve="curve" /></div>
      </div>
    </FoldSection>
    <FoldSection
      v-if="(isScript && (shown.metrics || hasMetrics)) || view.scriptLog"
      :folds="folds"
      name="script"
      :title="t(isScript ? 'fold.script' : 'editor.code')"
    >
      <TableCards v-if="isScript" :view="shown" :topics="['metrics']" />
      <MetricsCard v-if="isScript && charted.length > 0" :metrics="charted" />
      <LogCard :view="view" />
    </FoldSection>
    <FoldSection
      :folds="folds"
      name="generators"
      :title="t('run.generators')"
      :summary="overview.generator.text"
      :tone="overview.matters.generator ? 'warn' : undefined"
    >
      <GeneratorsCard class="untitled" :view="view" :rows="generators" />
      <TableCards :view="view" :topics="['generators']" />
    </FoldSection>
  </div>
</template>

<style scoped>
.details {
  flex: none;
  margin-top: 6px;
}
.columns {
  display: grid;
  grid-auto-flow: column;
  grid-template-columns: minmax(0, 1fr);
  grid-auto-columns: 440px;
  gap: var(--gap);
}
.columns > div {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  min-width: 0;
}
.columns > div:empty {
  display: none;
}
@media (max-width: 1100px) {
  .columns {
    grid-auto-flow: row;
  }
}
.columns:has(.enlarged) {
  grid-auto-flow: row;
}
</style>
