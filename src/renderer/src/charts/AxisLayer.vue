<script setup lang="ts">
import { elapsed } from '../../../shared/format.ts'
import type { PlotBox } from '../../../shared/charts/plot-box.ts'

/** Grid lines and labels for charts that uPlot does not draw, in the same style. */
defineProps<{
  box: PlotBox
  height: number
  width: number
  times: number[]
  xOf: (ms: number) => number
  /** For a horizontal axis that does not show the time of the run. */
  xLabel?: (value: number) => string
  levels: { y: number; label: string }[]
}>()
</script>

<template>
  <svg :width="width" :height="height" aria-hidden="true">
    <line v-for="ms in times" :key="`x${ms}`" :x1="xOf(ms)" :x2="xOf(ms)" :y1="box.top" :y2="box.top + box.height" />
    <line
      v-for="level in levels"
      :key="`y${level.label}`"
      :x1="box.left"
      :x2="box.left + box.width"
      :y1="level.y"
      :y2="level.y"
    />
    <text
      v-for="ms in times"
      :key="`tx${ms}`"
      :x="xOf(ms)"
      :y="box.top + box.height + 15"
      :text-anchor="xOf(ms) > width - 18 ? 'end' : 'middle'"
    >
      {{ (xLabel ?? elapsed)(ms) }}
    </text>
    <text v-for="level in levels" :key="`ty${level.label}`" :x="box.left - 8" :y="level.y + 4" text-anchor="end">
      {{ level.label }}
    </text>
  </svg>
</template>

<style scoped>
svg {
  position: absolute;
  inset: 0;
  overflow: visible;
}
line {
  stroke: var(--grid);
  shape-rendering: crispEdges;
}
text {
  font-size: 11px;
  fill: var(--text-3);
}
</style>
