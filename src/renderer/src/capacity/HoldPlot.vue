<script setup lang="ts">
import { computed } from 'vue'
import type { CapacityHold } from '../../../shared/results/capacity.ts'
import { linearTicks } from '../../../shared/charts/ticks.ts'
import { latency, rate, rateShort, type RateUnit } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import { holdMark } from './hold-marks.ts'

/**
 * Plots the rates of a capacity search: as bars in the order tested, or as points that show latency against rate. A
 * symbol marks the result of each rate.
 */
const props = defineProps<{
  points: readonly { hold: CapacityHold; x: number; y: number }[]
  bars?: boolean
  unit: RateUnit | 'ms'
  label: string
  /** Whether the search still runs. */
  live: boolean
}>()
const { t } = useText()
const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [560, 200, 56, 16, 14, 26]

const top = computed(() => Math.max(1, ...props.points.map(({ y }) => y)) * 1.15)
const widest = computed(() =>
  props.bars === true ? Math.max(6, props.points.length) + 0.5 : Math.max(1, ...props.points.map(({ x }) => x)) * 1.05,
)
const lowest = computed(() => (props.bars === true ? 0.5 : 0))
const xOf = (x: number): number => LEFT + ((x - lowest.value) / (widest.value - lowest.value)) * (WIDTH - LEFT - RIGHT)
const yOf = (y: number): number => HEIGHT - BOTTOM - (y / top.value) * (HEIGHT - TOP - BOTTOM)
const format = (value: number): string => (props.unit === 'ms' ? latency(value) : rateShort(value))
const xTicks = computed(() => (props.bars === true ? props.points.map(({ x }) => x) : linearTicks(widest.value, 5)))
const step = computed(() => Math.min(44, xOf(lowest.value + 1) - xOf(lowest.value) - 4))
const marks = computed(() =>
  props.points.map(({ hold, x, y }) => ({
    ...holdMark(hold, props.live),
    cx: xOf(x),
    cy: yOf(y),
    title: `${rate(hold.rate, '/s')} · ${t(holdMark(hold, props.live).key)}${hold.p99 === null ? '' : ` · p99 ${latency(hold.p99)}`}`,
  })),
)
</script>

<template>
  <svg :viewBox="`0 0 ${String(WIDTH)} ${String(HEIGHT)}`" role="img" :aria-label="label">
    <g v-for="tick in linearTicks(top)" :key="`y${String(tick)}`">
      <line class="grid" :x1="LEFT" :x2="WIDTH - RIGHT" :y1="yOf(tick)" :y2="yOf(tick)" />
      <text class="axis" :x="LEFT - 8" :y="yOf(tick) + 4" text-anchor="end">{{ format(tick) }}</text>
    </g>
    <text
      v-for="tick in xTicks"
      :key="`x${String(tick)}`"
      class="axis"
      :x="xOf(tick)"
      :y="HEIGHT - 8"
      text-anchor="middle"
    >
      {{ bars ? tick : rateShort(tick) }}
    </text>
    <g v-for="(mark, i) in marks" :key="i" :class="mark.tone">
      <title>{{ mark.title }}</title>
      <rect
        v-if="bars"
        class="bar"
        :x="mark.cx - step / 2"
        :y="mark.cy"
        :width="step"
        :height="HEIGHT - BOTTOM - mark.cy"
      />
      <text class="mark" :x="mark.cx" :y="bars ? mark.cy - 4 : mark.cy + 4" text-anchor="middle">{{ mark.shape }}</text>
    </g>
  </svg>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  height: auto;
  padding: 4px 0;
}
.grid {
  stroke: var(--grid);
}
.axis {
  font-size: 11px;
  fill: var(--text-3);
}
.mark {
  font-size: 12px;
  fill: currentcolor;
}
.bar {
  fill: currentcolor;
  opacity: 0.28;
  stroke: currentcolor;
  stroke-width: 1;
}
.pending {
  color: var(--accent);
}
</style>
