<script setup lang="ts">
import { computed, useId } from 'vue'
import { shadedBands, type OverviewChart } from '../../../shared/charts/overview-chart.ts'
import type { PlotBox } from '../../../shared/charts/plot-box.ts'
import { timeTicks } from '../../../shared/ticks.ts'
import { elapsed } from '../../../shared/format.ts'
import { useText } from '../locales/use-text.ts'
import ChartSurface from './ChartSurface.vue'
import { LANES_INSET, linePaths, placeLanes, type PlacedLane } from './overview-chart.ts'

/** Draws load, response time and errors as lanes above each other, on one time axis. */
const props = defineProps<{ chart: OverviewChart }>()
const { t, sentences } = useText()
const clip = useId()
const MIN_TICK_GAP_PX = 13

const shaded = computed(() => shadedBands(props.chart))
const lanesIn = (box: PlotBox): PlacedLane[] => placeLanes(props.chart.lanes, box)
const linesOf = (lane: PlacedLane, xOf: (ms: number) => number) =>
  lane.lines.map((line) => ({ ...line, paths: linePaths(line, xOf, lane) }))

/** Leaves out labels that would overlap in a low lane, but keeps the highest. */
function ticksOf({ scale, yOf }: PlacedLane): number[] {
  const kept: number[] = []
  for (const tick of scale.ticks.toReversed())
    if (kept.length === 0 || yOf(tick) - yOf(kept.at(-1)!) >= MIN_TICK_GAP_PX) kept.push(tick)
  return kept
}
</script>

<template>
  <ChartSurface
    :inset="LANES_INSET"
    :label="sentences([chart.label, t('overview.keys')])"
    :reading-at="chart.readingAt"
    flags
    calm
    data-testid="chart-overview"
  >
    <template #default="{ width, height, box, xOf }">
      <svg :width="width" :height="height" aria-hidden="true">
        <clipPath :id="clip"><rect :x="box.left" y="0" :width="box.width" :height="height" /></clipPath>
        <g v-for="lane in lanesIn(box)" :key="lane.key" :data-lane="lane.key">
          <template v-for="tick in ticksOf(lane)" :key="tick">
            <path class="grid" :d="`M${box.left} ${lane.yOf(tick)}h${box.width}`" />
            <text :x="box.left - 8" :y="lane.yOf(tick) + 4" text-anchor="end">{{ lane.tickLabel(tick) }}</text>
          </template>
          <g :clip-path="`url(#${clip})`">
            <rect
              v-for="{ kind, fromMs, toMs } in shaded"
              :key="`${kind}${fromMs}`"
              :class="kind"
              :x="xOf(fromMs)"
              :y="lane.top"
              :width="xOf(toMs) - xOf(fromMs)"
              :height="lane.bottom - lane.top"
            />
            <g
              v-for="({ colour, style, paths }, i) in linesOf(lane, xOf)"
              :key="i"
              :class="{ none: colour === 'target' }"
              :style="{ color: `var(--${colour})` }"
            >
              <path v-if="style === 'area'" class="area" :d="paths.area" />
              <path class="line" :class="{ dashed: style === 'dashed' }" :d="paths.line" />
            </g>
          </g>
          <path v-if="lane.goal" class="goal" :d="`M${box.left} ${lane.yOf(lane.goal.value)}h${box.width}`" />
        </g>
        <text
          v-for="ms in timeTicks(chart.range.fromMs, chart.range.toMs)"
          :key="ms"
          :x="xOf(ms)"
          :y="box.top + box.height + 16"
          text-anchor="middle"
        >
          {{ elapsed(ms) }}
        </text>
      </svg>
    </template>
    <template #labels="{ box }">
      <p v-for="lane in lanesIn(box)" :key="lane.key" :style="{ top: `${lane.top - 22}px` }">
        <span><b>{{ lane.title }}</b> <span class="sub">{{ lane.sub }}</span></span>
        <template v-for="{ name, colour, style } in lane.lines" :key="name">
          <span v-if="name"><i :class="style" :style="{ color: `var(--${colour})` }" />{{ name }}</span>
        </template>
        <span v-if="lane.key === 'errors' && chart.warmup"><i class="warmup" />{{ chart.warmup.name }}</span>
        <span v-if="lane.goal"><i class="goal" />{{ lane.goal.label }}</span>
        <span v-if="lane.key === 'time' && chart.stalls.length > 0"><i class="stall" />{{ chart.stallName }}</span>
      </p>
    </template>
  </ChartSurface>
</template>

<style scoped>
svg {
  position: absolute;
  inset: 0;
}
text {
  font-size: 11px;
  fill: var(--text-3);
}
path {
  fill: none;
}
.grid {
  stroke: var(--grid);
  shape-rendering: crispEdges;
}
path.line {
  stroke: currentColor;
  stroke-width: 1.75;
  stroke-linejoin: round;
  stroke-linecap: round;
}
path.dashed {
  stroke-width: 1.25;
  stroke-dasharray: 5 4;
}
/* A line of no errors is only the floor of its lane. */
[data-lane='errors'] .none path.line {
  stroke: var(--control);
  stroke-width: 1;
}
path.area {
  fill: currentColor;
  fill-opacity: 0.14;
}
path.goal {
  stroke: var(--bad);
  stroke-width: 1.25;
  stroke-dasharray: 2 3;
}
.warmup {
  fill: color-mix(in srgb, var(--text-3) 20%, transparent);
}
.stall {
  fill: color-mix(in srgb, var(--bad) 14%, transparent);
}
p {
  position: absolute;
  left: 14px;
  right: 14px;
  display: flex;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
  white-space: nowrap;
  overflow: hidden;
  pointer-events: none;
}
/* Covers the marks that run through all lanes. */
p > span {
  padding-right: 14px;
  background: var(--surface);
}
b {
  margin-right: 3px;
  font-weight: 600;
  color: var(--text);
}
i {
  display: inline-block;
  width: 14px;
  margin-right: 5px;
  border-top: 2px solid;
  vertical-align: 3px;
}
i.dashed {
  border-top-style: dashed;
}
i.goal {
  border-top: 2px dotted var(--bad);
}
i.warmup,
i.stall {
  height: 10px;
  border: 0;
  background: color-mix(in srgb, var(--bad) 14%, transparent);
  vertical-align: -1px;
}
i.warmup {
  background: color-mix(in srgb, var(--text-3) 20%, transparent);
}
@media (max-width: 640px) {
  span:not(:only-child) > .sub {
    display: none;
  }
  p > span {
    padding-right: 8px;
    overflow: hidden;
    font-size: 11px;
    text-overflow: ellipsis;
  }
  i {
    width: 9px;
    margin-right: 3px;
  }
}
</style>
