<script setup lang="ts">
import type { CurvePanel } from '../../../shared/charts/capacity-curve.ts'

defineProps<{ panel: CurvePanel }>()
</script>

<template>
  <svg :viewBox="panel.viewBox" role="img" :aria-label="panel.name">
    <path v-for="{ kind, d } in panel.paths" :key="kind" :class="kind" :d="d" />
    <text
      v-for="({ kind, x, y, anchor, text }, i) in panel.labels"
      :key="i"
      :class="kind"
      :x="x"
      :y="y"
      :text-anchor="anchor"
    >
      {{ text }}
    </text>
    <path v-for="({ tone, d, title }, i) in panel.marks" :key="i" class="level" :class="tone" :d="d">
      <title>{{ title }}</title>
    </path>
  </svg>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  max-height: 300px;
  padding: 4px 0;
  fill: none;
}
text {
  font-size: 11px;
  fill: var(--text-3);
  paint-order: stroke;
  stroke: var(--surface);
  stroke-width: 3px;
}
.strong {
  font-weight: 600;
  fill: var(--text);
}
.grid {
  stroke: var(--grid);
}
.line {
  stroke: var(--accent);
  stroke-width: 1.5;
}
.knee {
  stroke: var(--text-2);
  stroke-dasharray: 5 4;
}
.event {
  stroke: var(--control);
  stroke-dasharray: 2 3;
}
.threshold {
  stroke: var(--bad);
  stroke-dasharray: 2 3;
}
.threshold-name {
  fill: var(--bad);
}
.level {
  fill: currentcolor;
  stroke: currentcolor;
  stroke-width: 2;
}
</style>
