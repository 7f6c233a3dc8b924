<script setup lang="ts">
import { computed } from 'vue'
import { formatDuration } from '../../../../shared/duration.ts'
import { elapsed } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import type { KeyFigure } from '../../../../shared/overview/figures.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import { useText } from '../../locales/use-text.ts'
import RunTile from '../common/RunTile.vue'
import TileRow from '../common/TileRow.vue'
import { stretchFigures } from './stretch-figures.ts'

/** The load, the response time and the errors of the run or the selected scenario, or of the zoomed time range. */
const props = defineProps<{ view: RunView; figures: readonly KeyFigure[] }>()
const { stretch, users, scenario } = useRunCharts()
const { t } = useText()
const shown = computed(() =>
  stretch.value === null ? props.figures : stretchFigures(props.view, stretch.value, users.value, t),
)

/** What a figure covers, unless that is the whole run. */
function spanOf({ key }: KeyFigure): string | undefined {
  if (stretch.value !== null) return `${elapsed(stretch.value.fromMs)} – ${elapsed(stretch.value.toMs)}`
  if (props.view.run.endedAt !== null || key === 'users' || key === 'transactions') return scenario.value?.name
  const { rateSeconds } = props.view.recent
  return key === 'rate' && rateSeconds !== undefined
    ? t('tile.last', { time: formatDuration(rateSeconds * 1000) })
    : t('tile.recent')
}
</script>

<template>
  <TileRow :title="stretch ? t('tile.stretch') : undefined" :data-testid="stretch ? 'stretch-tiles' : 'key-figures'">
    <RunTile
      v-for="figure in shown"
      :key="figure.key"
      :name="figure.label"
      :figure="figure.value"
      :span="spanOf(figure)"
      :tone="figure.tone"
      :data-testid="`tile-${figure.key}`"
    >
      {{ figure.note }}
    </RunTile>
  </TileRow>
</template>
