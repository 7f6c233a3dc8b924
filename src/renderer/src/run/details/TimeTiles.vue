<script setup lang="ts">
import { computed } from 'vue'
import { count, elapsed, latency, latencyAbout } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import type { Matters } from '../../../../shared/overview/generator.ts'
import type { Stretch } from '../../../../shared/results/views/stretch.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import { useText } from '../../locales/use-text.ts'
import RunTile from '../common/RunTile.vue'
import TileRow from '../common/TileRow.vue'

/** The percentiles of the last 5 s during a run, of the whole run afterwards, or of the zoomed time range. */
const props = defineProps<{ view: RunView; matters: Matters }>()
const { stretch, scenario } = useRunCharts()
const { t } = useText()
const STATS = ['p50', 'p90', 'p95', 'p99', 'max'] as const

interface Figures {
  span: string
  time: (stat: (typeof STATS)[number]) => string
  service: Partial<Record<(typeof STATS)[number], string>>
  inFlight: string | null
  lag: string
}
const figures = computed(() => (stretch.value === null ? ofRun(props.view) : ofStretch(stretch.value)))

function ofRun({ run, recent, totals }: RunView): Figures {
  const live = run.endedAt === null
  const now = live ? recent : totals
  return {
    span: t(live ? 'tile.recent' : 'tile.whole'),
    time: (stat) => latency(now[stat]),
    service: { p50: latency(now.serviceP50), p99: latency(now.serviceP99) },
    inFlight: live ? count(now.inFlight) : null,
    lag: latency(now.lagP99),
  }
}

/** Percentiles over several seconds are estimates and marked as such; `≤` marks an upper bound. */
function ofStretch(part: Stretch): Figures {
  // A single second and a value of 0 are exact.
  const upperBound = (value: number | null, format: (n: number | null) => string): string =>
    part.exact || !value ? format(value) : `≤ ${format(value)}`
  return {
    span: `${elapsed(part.fromMs)} – ${elapsed(part.toMs)}`,
    time: (stat) => (part.exact || stat === 'max' ? latency(part[stat]) : latencyAbout(part[stat])),
    service: { p99: upperBound(part.maxServiceP99, latency) },
    inFlight: scenario.value === null ? upperBound(part.maxInFlight, count) : null,
    lag: upperBound(part.maxLagP99, latency),
  }
}
</script>

<template>
  <TileRow>
    <RunTile v-for="stat in STATS" :key="stat" :name="stat" :figure="figures.time(stat)" :data-testid="`tile-${stat}`">
      {{
        matters.serviceTime && figures.service[stat] ? `${t('tile.service')} ${figures.service[stat]}` : figures.span
      }}
    </RunTile>
    <RunTile v-if="figures.inFlight !== null" :name="t('tile.inFlight')" :figure="figures.inFlight" />
    <RunTile v-if="matters.lag" :name="t('chart.lagP99')" :figure="figures.lag" data-testid="tile-lag" />
  </TileRow>
</template>
