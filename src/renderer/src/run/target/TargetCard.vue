<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { seriesCharts, type SeriesChart as Chart } from '../../../../shared/charts/series-charts.ts'
import { elapsed } from '../../../../shared/format.ts'
import type { Monitoring } from '../../../../shared/results/monitoring.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import SearchField from '../../components/SearchField.vue'
import { matchesSeries } from '../../labels/series-filter.ts'
import { useText } from '../../locales/use-text.ts'
import type { Evidence } from '../findings/evidence.ts'
import MonitorStates from './MonitorStates.vue'
import SeriesChart from './SeriesChart.vue'

/** The target's own metrics. The charts scroll inside the card, so that the response times stay in sight. */
const props = defineProps<{
  monitoring: Monitoring
  /** The finding whose link the user has followed. */
  chosen: Evidence | null
}>()
const FIRST_CHARTS = 3
const { view, live, cursorPoint } = useRunCharts()
const { t, language } = useText()
const [filter, showsAll] = [ref(''), ref(false)]
const list = useTemplateRef<HTMLElement>('list')

const series = computed(() => props.monitoring.series)
const all = computed(() => seriesCharts(series.value, language.value))
const evidence = computed(() => props.chosen ?? view.value.diagnosis?.findings[0] ?? null)
const marked = computed(
  () =>
    new Set(
      evidence.value?.series.flatMap((index) =>
        all.value.filter(({ lines }) => lines.some((line) => line.index === index)),
      ),
    ),
)
const fewest = computed(() => Math.max(FIRST_CHARTS, marked.value.size))
const shown = computed(() => {
  const ordered = [...new Set([...marked.value, ...all.value])]
  return showsAll.value || filter.value !== '' ? ordered.filter(matches) : ordered.slice(0, fewest.value)
})

function matches({ title, lines }: Chart): boolean {
  return lines
    .flatMap(({ index }) => series.value[index] ?? [])
    .some((info) => matchesSeries(filter.value, info, language.value, title))
}

watch(
  () => props.chosen,
  async (chosen) => {
    if (chosen === null) return
    filter.value = ''
    await nextTick()
    list.value?.scrollTo(0, 0)
    list.value?.scrollIntoView({ block: 'nearest' })
    list.value?.querySelector<HTMLElement>('[tabindex]')?.focus({ preventScroll: true })
  },
  { immediate: true },
)
</script>

<template>
  <CardBox class="target" :title="t('monitored.title')" :sub="cursorPoint ? elapsed(cursorPoint.atMs) : undefined">
    <template v-if="all.length > fewest" #right>
      <button v-if="filter === ''" type="button" class="link" :aria-expanded="showsAll" @click="showsAll = !showsAll">
        {{ showsAll ? t('monitored.fewer') : t('monitored.all', { count: all.length }) }}
      </button>
      <SearchField v-model="filter" class="filter" :label="t('monitored.filter')" />
    </template>
    <MonitorStates :monitoring="monitoring" :live="live" />
    <div ref="list" class="list">
      <SeriesChart
        v-for="chart in shown"
        :key="chart.key"
        class="series"
        :chart="chart"
        :marked="marked.has(chart) ? evidence : null"
      />
      <p v-if="shown.length === 0 && filter !== ''" class="dim" role="status">{{ t('monitored.noMatch') }}</p>
    </div>
  </CardBox>
</template>

<style scoped>
.target {
  flex: none;
  container-type: inline-size;
}
.target .filter {
  width: 170px;
  height: 26px;
}
.list {
  max-height: max(420px, 100vh - 350px);
  overflow: hidden auto;
  scroll-margin: 70px 0 14px;
}
/* As wide as the card even beside a scrollbar, so that the time axis lines up with that of the response times. */
.series {
  width: 100cqw;
}
p {
  padding: 0 14px 12px;
}
</style>
