<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { seriesCharts } from '../../../shared/charts/series-charts.ts'
import { RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import type { ComparedSeries } from '../../../shared/compare/series.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { seriesName, seriesSource, seriesValue } from '../../../shared/results/views/series-text.ts'
import CardBox from '../components/CardBox.vue'
import ScrolledTable from '../components/ScrolledTable.vue'
import SearchField from '../components/SearchField.vue'
import { matchesSeries } from '../labels/series-filter.ts'
import { useText } from '../locales/use-text.ts'
import OverlayChart from './OverlayChart.vue'
import { latencyOverlay, seriesOverlay } from './overlays.ts'

/** The compared runs over time, with one crosshair: response times, and a series of the target chosen in a table. */
const props = defineProps<{ runs: readonly (readonly Point[])[]; series: readonly ComparedSeries[] }>()
const { t, language } = useText()
const cursorMs = ref<number | null>(null)
const filter = ref('')
const clicked = shallowRef<ComparedSeries>()

const times = computed(() =>
  (['p50', 'p99'] as const).map((stat) => ({ stat, overlay: latencyOverlay(props.runs, stat) })),
)
const rows = computed(() =>
  seriesCharts(props.series, language.value).flatMap(({ title, lines }) =>
    lines
      .flatMap(({ index }) => props.series[index] ?? [])
      .filter((row) => matchesSeries(filter.value, row, language.value, title)),
  ),
)
const chosen = computed(() => rows.value.find((row) => row === clicked.value) ?? rows.value[0])
const charted = computed(() => chosen.value && seriesOverlay(props.runs, chosen.value, language.value))
const nameOf = (row: ComparedSeries): string => `${seriesName(row, language.value)} · ${seriesSource(row)}`
</script>

<template>
  <CardBox v-for="{ stat, overlay } in times" :key="stat" :title="stat" :sub="t('compare.overlay', { stat })">
    <OverlayChart v-model="cursorMs" :overlay="overlay" :label="t('compare.overlay', { stat })" />
  </CardBox>
  <CardBox v-if="series.length > 0" :title="t('monitored.title')" :sub="chosen && nameOf(chosen)">
    <template #right><SearchField v-model="filter" :label="t('monitored.filter')" /></template>
    <template v-if="chosen && charted">
      <OverlayChart v-model="cursorMs" :overlay="charted" :label="nameOf(chosen)" />
      <ScrolledTable class="rows" :label="t('monitored.title')">
        <thead>
          <tr>
            <th scope="col">{{ t('monitored.metric') }} · {{ t('monitored.meanAndMax') }}</th>
            <th v-for="letter in RUN_LETTERS.slice(0, chosen.runs.length)" :key="letter" scope="col" colspan="2">
              {{ letter }}
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="(row, i) in rows" :key="i" :class="{ chosen: row === chosen }" data-testid="compared-series">
            <td>
              <button type="button" class="link" :aria-pressed="row === chosen" @click="clicked = row">
                {{ nameOf(row) }}
              </button>
            </td>
            <template v-for="(figures, run) in row.runs" :key="run">
              <td>{{ seriesValue(figures?.mean, row.unit, language) }}</td>
              <td class="dim max">
                {{ figures && t('monitored.max', { value: seriesValue(figures.max, row.unit, language) }) }}
              </td>
            </template>
          </tr>
        </tbody>
      </ScrolledTable>
    </template>
    <p v-else class="dim" role="status">{{ t('monitored.noMatch') }}</p>
  </CardBox>
</template>

<style scoped>
.rows {
  max-height: 244px;
}
.chosen {
  background: var(--raised);
}
.rows th[colspan] {
  padding-right: 120px;
}
.rows .max {
  text-align: left;
  width: 120px;
}
button {
  min-height: 24px;
  white-space: normal;
  overflow-wrap: anywhere;
}
p {
  padding: 6px 14px 12px;
}
</style>
