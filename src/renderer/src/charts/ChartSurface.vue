<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useElementSize } from '../composables/use-drawing.ts'
import { shownBands, STRIP_PX } from '../../../shared/charts/bands.ts'
import { flagMarks, flagsWithin } from '../../../shared/charts/flag-marks.ts'
import type { OverviewChart } from '../../../shared/charts/overview-chart.ts'
import { plotBox, type Inset } from '../../../shared/charts/plot-box.ts'
import { isStriped, useRunCharts } from './run-charts.ts'
import { useCrosshair } from './use-crosshair.ts'
import ChartCursor from './ChartCursor.vue'

/**
 * The frame around every time chart. It provides the size, the shared crosshair (pointer and arrow keys), drag to zoom,
 * striped time ranges, event marks and a line at the current time. The `default` slot, which holds the chart, is drawn
 * below all of these, and the `labels` slot on top.
 */
const props = defineProps<{
  inset: Inset
  label: string
  flags?: boolean
  plain?: boolean
  noTooltip?: boolean
  /** Shows late load generators only as a strip above the plot. */
  calm?: boolean
  /** Replaces the figures of the second in the tooltip. */
  readingAt?: OverviewChart['readingAt']
}>()
const surface = useTemplateRef<HTMLElement>('surface')
const size = useElementSize(surface)
const charts = useRunCharts()
const box = computed(() => plotBox(size.width.value, size.height.value, props.inset))

function xOf(ms: number): number {
  const { left, width } = box.value
  return left + ((ms - charts.fromMs.value) / (charts.toMs.value - charts.fromMs.value)) * width
}
const within = (ms: number): boolean => ms >= charts.fromMs.value && ms <= charts.toMs.value
const plotStyle = computed(() => ({
  left: `${box.value.left}px`,
  top: `${box.value.top}px`,
  width: `${box.value.width}px`,
  height: `${box.value.height}px`,
}))
const lineStyle = (ms: number) => ({
  transform: `translateX(${xOf(ms)}px)`,
  top: `${box.value.top}px`,
  height: `${box.value.height}px`,
})
const range = computed(() => ({ fromMs: charts.fromMs.value, toMs: charts.toMs.value }))
const bands = computed(() =>
  shownBands(charts.bands.value, range.value)
    .map(({ fromMs, toMs, count }) => ({
      top: box.value.top - (props.calm ? STRIP_PX + 4 : 0),
      height: count === undefined && !props.calm ? box.value.height : STRIP_PX,
      from: Math.max(xOf(fromMs), box.value.left),
      to: Math.min(xOf(toMs), box.value.left + box.value.width),
    }))
    .filter(({ from, to }) => to > from),
)
const marks = computed(() => {
  const flags = charts.flags.value.filter(({ event }) => !props.calm || !isStriped(event))
  return flagMarks(flagsWithin(flags, range.value), xOf)
})
const cursor = useCrosshair(surface, box, charts)
</script>

<template>
  <div
    ref="surface"
    class="surface"
    tabindex="0"
    role="application"
    :aria-label="label"
    @pointermove="cursor.move"
    @pointerleave="cursor.leave"
    @pointerdown="cursor.press"
    @pointerup="cursor.release"
    @keydown="cursor.key"
    @blur="cursor.leave"
  >
    <template v-if="size.width.value > 0 && size.height.value > 0">
      <slot :width="size.width.value" :height="size.height.value" :box="box" :x-of="xOf" />
      <div
        v-for="(band, i) in bands"
        :key="i"
        class="band stripes"
        :class="{ calm }"
        :style="{
          left: `${band.from}px`,
          width: `${band.to - band.from}px`,
          top: `${band.top}px`,
          height: `${band.height}px`,
        }"
      />
      <template v-if="plain !== true">
        <div
          v-for="({ label: text, atMs, kinds, repeats }, i) in marks"
          :key="i"
          class="line event"
          :class="{ repeated: repeats }"
          :style="[lineStyle(atMs), repeats && { width: `${xOf(repeats.toMs) - xOf(atMs)}px` }]"
        >
          <b v-if="flags && text" data-testid="event-flag" :data-kind="kinds.join(' ')">{{ text }}</b>
        </div>
      </template>
      <div
        v-if="charts.live.value && charts.nowMs.value > 0 && within(charts.nowMs.value)"
        class="line now"
        :style="lineStyle(charts.nowMs.value)"
      />
      <slot name="labels" :box="box" :x-of="xOf" />
      <div
        v-if="cursor.band.value"
        class="chosen"
        :style="{
          left: `${cursor.band.value.from}px`,
          width: `${cursor.band.value.to - cursor.band.value.from}px`,
          top: plotStyle.top,
          height: plotStyle.height,
        }"
      />
      <ChartCursor
        :box="box"
        :width="size.width.value"
        :x-of="xOf"
        :reading-at="readingAt"
        :tooltip="cursor.here.value && !noTooltip"
      />
    </template>
  </div>
</template>

<style scoped>
.surface {
  position: relative;
  flex: 1;
  min-height: 0;
  min-width: 0;
  border-radius: 8px;
  touch-action: pan-y;
}
.surface:focus-visible {
  outline-offset: -2px;
}
.line {
  position: absolute;
  left: 0;
  width: 0;
  border-left: 1px dashed var(--control);
  pointer-events: none;
}
.repeated {
  border-left: none;
  border-top: 2px solid var(--control);
}
.event b {
  position: absolute;
  top: -14px;
  min-width: 14px;
  padding: 0 2px;
  transform: translateX(-50%);
  white-space: nowrap;
  font-size: 10px;
  line-height: 13px;
  text-align: center;
  border-radius: 3px;
  background: var(--border-2);
  color: var(--text);
}
.now {
  border-left: 1px solid color-mix(in srgb, var(--accent) 55%, transparent);
}
.band {
  position: absolute;
  pointer-events: none;
}
.band.calm {
  border-radius: 2px;
  background-color: color-mix(in srgb, var(--warn) 30%, transparent);
}
.chosen {
  position: absolute;
  background: color-mix(in srgb, var(--accent) 16%, transparent);
  pointer-events: none;
}
</style>
