<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { metricName } from '../../../shared/compare/change-text.ts'
import { trendValue } from '../../../shared/compare/trend-text.ts'
import type { Trend, TrendMetric, TrendRun } from '../../../shared/compare/trend.ts'
import { useElementSize } from '../composables/use-drawing.ts'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { trendPlot } from './trend-marks.ts'

/** Plots one metric for each run. A click on a point opens the run; keyboard users use the list below the chart. */
const props = defineProps<{ trend: Trend; metric: TrendMetric }>()
const router = useRouter()
const { t, language } = useText()
const HEIGHT = 150
const surface = useTemplateRef<HTMLElement>('surface')
const { width } = useElementSize(surface)

const dateOf = (run: TrendRun): string => moment(Date.parse(run.startedAt), language.value)
const nameOf = (run: TrendRun): string =>
  [dateOf(run), run.release, trendValue(props.metric, run)].filter((part) => part !== null).join(' · ')
const plot = computed(() =>
  width.value === 0 ? null : trendPlot(props.trend, props.metric, { width: width.value, height: HEIGHT }, dateOf),
)
const levelText = (value: number): string =>
  trendValue(props.metric, {
    unit: 'req/s',
    ...props.trend.runs.at(-1),
    values: { [props.metric]: value } as TrendRun['values'],
  })
const spoken = computed(() => `${metricName(props.metric, t)}: ${props.trend.runs.map(nameOf).join('; ')}`)
</script>

<template>
  <div ref="surface" :style="{ height: `${HEIGHT}px` }">
    <svg v-if="plot" :width="width" :height="HEIGHT" role="img" :aria-label="spoken">
      <g v-for="level in plot.levels" :key="level.value">
        <path class="grid" :d="`M${plot.box.left} ${level.y}h${plot.box.width}`" />
        <text class="level" :x="plot.box.left - 8" :y="level.y + 4">
          {{ levelText(level.value) }}
        </text>
      </g>
      <text v-for="label in plot.labels" :key="label.x" :x="label.x" :y="HEIGHT - 6" :text-anchor="label.anchor">
        {{ label.text }}
      </text>
      <polyline v-for="(line, i) in plot.lines" :key="i" :points="line.points" :class="{ past: !line.present }" />
      <g
        v-for="{ run, x, y, change, present } in plot.marks"
        :key="run.id"
        class="mark"
        :class="[change?.verdict, { other: !present }]"
        @click="router.push({ name: 'run', params: { id: run.id } })"
      >
        <title>{{ nameOf(run) }}</title>
        <path v-if="change" :d="`M${x} ${plot.box.top}v${plot.box.height}`" />
        <circle class="target" :cx="x" :cy="y" r="10" />
        <circle :cx="x" :cy="y" :r="change ? 5 : 3.5" />
      </g>
    </svg>
  </div>
</template>

<style scoped>
svg {
  display: block;
}
text {
  font-size: 11px;
  fill: var(--text-3);
}
.level {
  text-anchor: end;
}
.grid {
  stroke: var(--grid);
}
polyline {
  fill: none;
  stroke: var(--accent);
  stroke-width: 1.75;
  stroke-linejoin: round;
}
.past {
  stroke: var(--control);
}
.mark {
  cursor: pointer;
  fill: var(--accent);
}
.mark path {
  stroke: var(--control);
  stroke-dasharray: 3 3;
}
.mark .target {
  fill: transparent;
}
.mark:hover circle:not(.target) {
  stroke: var(--text);
  stroke-width: 2;
}
.other {
  fill: var(--text-3);
}
.worse {
  fill: var(--bad);
}
.better {
  fill: var(--ok);
}
</style>
