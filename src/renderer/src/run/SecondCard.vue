<script setup lang="ts">
import { shallowRef, watch } from 'vue'
import { count, elapsed, latency } from '../../../shared/format.ts'
import { explainSecond, unusualSeries, type Finding } from '../../../shared/results/views/explain-second.ts'
import { errorLabel } from '../../../shared/results/views/labels.ts'
import { seriesName, seriesSource, seriesValue } from '../../../shared/results/views/series-text.ts'
import type { RunView } from '../../../shared/results/run.ts'
import type { Point } from '../../../shared/results/summary.ts'
import { useRunCharts } from '../charts/run-charts.ts'
import CardBox from '../components/CardBox.vue'
import ScrolledTable from '../components/ScrolledTable.vue'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import { partName } from '../../../shared/compare/change-text.ts'
import { partAt } from '../charts/chart-selection.ts'
import { createReads } from '../stores/reads.ts'

/** Explains how the second that the user clicked in a chart differs from the rest of the run. */
const props = defineProps<{ view: RunView }>()
const [bridge, charts, cluster, notices] = [useBridge(), useRunCharts(), useCluster(), useNotices()]
const { t, fieldText, language } = useText()
/** The selected second with the figures of each node, which the points of the charts lack. */
const second = shallowRef<Point | null>(null)
/** Computed once when a second is selected, not on every update of a live run. */
const findings = shallowRef<Finding[]>([])
const reads = createReads()

watch(
  charts.second,
  async (atMs, _, onCleanup) => {
    if (atMs === null) return
    onCleanup(reads.outdate)
    const answer = bridge.invoke('run.points', { id: props.view.run.id, afterMs: atMs - 1, limit: 1 })
    await reads.read(answer, ({ points }) => show(points[0] ?? null), notices.showError)
  },
  { immediate: true },
)

function show(point: Point | null): void {
  second.value = point
  findings.value =
    point === null
      ? []
      : [
          ...explainSecond(point, charts.seconds.value, props.view.scenarios !== undefined),
          ...unusualSeries(point, charts.seconds.value, props.view.monitoring?.series ?? []),
        ]
}

function nameOf({ what }: Finding): string {
  switch (what.kind) {
    case 'step':
      return t('second.step', { name: partName(partAt(props.view, what.place), t) })
    case 'node':
      return t('second.node', { name: cluster.nameOf(what.id) })
    case 'series':
      return `${seriesName(what.series, language.value)} · ${seriesSource(what.series)}`
    case 'error':
      return errorLabel(what.error, fieldText(what.error, 'message'), t)
    default:
      return t(`second.${what.kind}`)
  }
}

function textOf({ what }: Finding, value: number): string {
  const { kind } = what
  if (kind === 'series') return seriesValue(value, what.series.unit, language.value)
  return kind === 'error' || kind === 'inFlight' || kind === 'rate' ? count(value) : latency(value)
}
</script>

<template>
  <CardBox v-if="second" class="second" :title="elapsed(second.atMs)" :sub="t('second.sub')" data-testid="second">
    <template #right>
      <button type="button" class="link" @click="charts.second.value = null">{{ t('shell.close') }}</button>
    </template>
    <ScrolledTable :label="t('second.sub')">
      <thead>
        <tr>
          <th scope="col">{{ t('second.what') }}</th>
          <th scope="col">{{ t('second.here') }}</th>
          <th scope="col">{{ t('second.usual') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(finding, i) in findings" :key="i">
          <td class="name">{{ nameOf(finding) }}</td>
          <td>{{ textOf(finding, finding.value) }}</td>
          <td class="dim">{{ textOf(finding, finding.usual) }}</td>
        </tr>
        <tr v-if="findings.length === 1">
          <td colspan="3" class="dim">{{ t('second.nothing') }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
/* Floats, because the chart that was clicked can be anywhere on the page. */
.card.second {
  position: fixed;
  right: 24px;
  bottom: 16px;
  z-index: 6;
  width: min(384px, 100vw - 48px);
  max-height: 45vh;
  border-color: var(--border-2);
  box-shadow: var(--pop-shadow);
}
.name {
  white-space: normal;
  overflow-wrap: anywhere;
}
</style>
