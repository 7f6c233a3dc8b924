<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import { metricName } from '../../../shared/compare/change-text.ts'
import { unitOf } from '../../../shared/compare/metrics.ts'
import { distinctPartChanges, trendChangeText, undecidedTexts } from '../../../shared/compare/trend-text.ts'
import {
  hasComparableRuns,
  TREND_METRICS,
  type Trend,
  type TrendMetric,
  type TrendRun,
} from '../../../shared/compare/trend.ts'
import type { RunFilter } from '../../../shared/results/views/run-filter.ts'
import CardBox from '../components/CardBox.vue'
import SegmentedControl from '../components/SegmentedControl.vue'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { useTasks } from '../stores/tasks.ts'
import TrendChart from './TrendChart.vue'
import { useKeptChoice } from './use-kept-choice.ts'
import { createReads } from '../stores/reads.ts'
import { variantName, type LoadVariant } from '../../../shared/task/load/load-variant.ts'
import ChoiceSelect from '../components/ChoiceSelect.vue'

/** The trend of one figure over the runs of a task, and the runs at which it became worse or better. */
const props = defineProps<{ task: Pick<RunFilter, 'taskId' | 'taskName' | 'environment'> }>()
const [bridge, notices, runs, tasks] = [useBridge(), useNotices(), useRuns(), useTasks()]
const { t, language, sentenceText } = useText()
/** Number of changes that are described in words, for the run and for its parts. */
const MAX_SENTENCES = 3
const trend = shallowRef<Trend | null>(null)
const metric = useKeptChoice<TrendMetric>('metric', 'p95')
/** The profile and factor that the user has chosen, as JSON. */
const chosen = useKeptChoice<string | null>('variant', null)
const wanted = computed(() => ({
  ...props.task,
  ...(chosen.value && { variant: JSON.parse(chosen.value) as LoadVariant }),
}))
const variants = computed(() =>
  (trend.value?.variants ?? []).map((one) => ({ value: JSON.stringify(one), label: sentenceText(variantName(one)) })),
)
watch(
  () => JSON.stringify(props.task),
  () => (chosen.value = null),
)
const reads = createReads()

/** The newest finished runs. When one ends, the trend is read again. */
const newest = computed(() =>
  tasks.rows
    .filter(({ task }) => task.id === props.task.taskId || task.spec.name === props.task.taskName)
    .flatMap(({ recent }) => recent.filter(({ p99 }) => p99 !== null).map(({ runId }) => runId))
    .join(),
)
/** The newest finished run in the history list. Watching it reloads the trend even if the task was deleted. */
const newestListed = computed(
  () => runs.list.find(({ taskName, endedAt }) => taskName === props.task.taskName && endedAt !== null)?.id,
)
watch(
  [() => JSON.stringify(wanted.value), newest, newestListed],
  async (_is, _was, onCleanup) => {
    onCleanup(reads.outdate)
    await reads.read(bridge.invoke('run.trend', wanted.value), (found) => (trend.value = found), notices.showError)
  },
  { immediate: true },
)

const dateOf = (run: TrendRun): string => moment(Date.parse(run.startedAt), language.value)
const options = computed(() => TREND_METRICS.map((value) => ({ value, label: metricName(value, t) })))
/** The changes of the run, then those of its steps and scenarios; the newest first. Errors are always included. */
const changes = computed(() => {
  const found = trend.value
  if (found === null) return []
  return [
    found.changes.filter((change) => [metric.value, 'errors'].includes(change.metric)),
    distinctPartChanges(found, metric.value).filter(
      (change) => change.metric === 'errors' || unitOf(change.metric) === unitOf(metric.value),
    ),
  ]
    .flatMap((list) => list.toReversed().slice(0, MAX_SENTENCES))
    .map((change) => ({ ...change, text: trendChangeText(change, found, dateOf, t) }))
})
const undecided = computed(() => (trend.value === null ? [] : undecidedTexts(trend.value, [metric.value], t)))
</script>

<template>
  <CardBox
    v-if="trend && (trend.runs.length > 1 || variants.length > 1)"
    class="trend"
    :title="t('history.trend')"
    :sub="[t('history.trendSub', { count: trend.runs.length }), trend.environment ?? []].flat().join(' · ')"
    data-testid="trend"
  >
    <template #right>
      <ChoiceSelect
        v-if="variants.length > 0"
        :model-value="JSON.stringify(trend.variant)"
        :options="variants"
        :label="t('runAs.kind')"
        @update:model-value="chosen = $event"
      />
      <SegmentedControl v-model="metric" :options="options" :label="t('compare.figure')" />
    </template>
    <ul v-if="changes.length + undecided.length > 0" data-testid="trend-changes">
      <li v-for="(change, i) in changes" :key="i" :class="change.verdict === 'worse' ? 'bad' : 'ok'">
        <span aria-hidden="true">{{ change.verdict === 'worse' ? '✕' : '✓' }}</span> {{ change.text }}
        <RouterLink class="link" :to="{ name: 'compare', params: { ids: `${change.before},${change.since}` } }">{{
          t('run.compare')
        }}</RouterLink>
      </li>
      <li v-for="text in undecided" :key="text" class="warn"><span aria-hidden="true">?</span> {{ text }}</li>
    </ul>
    <p v-else data-testid="trend-changes">
      {{ hasComparableRuns(trend) ? t('trend.steady', { metric: metricName(metric, t) }) : t('trend.single') }}
    </p>
    <TrendChart v-if="trend.runs.length > 1" :trend="trend" :metric="metric" />
  </CardBox>
</template>

<style scoped>
.trend {
  flex: none;
  margin-bottom: 12px;
}
ul,
p {
  padding: 0 14px;
}
p {
  color: var(--text-2);
}
li {
  font-weight: 550;
}
.link {
  margin-left: 6px;
  font-weight: 400;
}
</style>
