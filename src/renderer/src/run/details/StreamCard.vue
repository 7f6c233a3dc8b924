<script setup lang="ts">
import { computed } from 'vue'
import type { RunView } from '../../../../shared/results/run.ts'
import { countShort, latency } from '../../../../shared/format.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'
import { tokensText } from '../../../../shared/results/views/token-speed.ts'

/** For streamed responses: the time to the first chunk, and between chunks. For language models also their tokens. */
const props = defineProps<{ stream: NonNullable<RunView['stream']> }>()
const { t } = useText()
/** The figures always cover the whole run. During a zoom, the subtitle points this out. */
const charts = useRunCharts()
const rows = computed(() => [
  { name: t('run.firstChunk'), figures: props.stream.firstChunk },
  { name: t('run.gap'), figures: props.stream.gap },
  ...(props.stream.firstText ? [{ name: t('stream.firstText'), figures: props.stream.firstText }] : []),
])
</script>

<template>
  <CardBox
    class="stream"
    :title="t('run.stream')"
    :sub="charts.stretch.value ? t('tile.whole') : undefined"
    data-testid="stream-card"
  >
    <template #right>{{ t('run.pieces', { count: countShort(stream.chunks) }) }}</template>
    <ScrolledTable :label="t('run.stream')">
      <thead>
        <tr>
          <th scope="col">
            <span class="sr-only">{{ t('run.stream') }}</span>
          </th>
          <th scope="col">p50</th>
          <th scope="col">p95</th>
          <th scope="col">p99</th>
          <th scope="col">max</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ name, figures } in rows" :key="name">
          <td>{{ name }}</td>
          <td>{{ latency(figures.p50) }}</td>
          <td>{{ latency(figures.p95) }}</td>
          <td>{{ latency(figures.p99) }}</td>
          <td>{{ latency(figures.max) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <p v-if="stream.tokens !== undefined" class="tokens">{{ tokensText(stream, t).join(' · ') }}</p>
  </CardBox>
</template>

<style scoped>
.stream {
  flex: none;
}
.tokens {
  margin: 4px 14px 10px;
}
</style>
