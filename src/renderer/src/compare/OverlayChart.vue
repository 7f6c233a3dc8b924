<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { plotBox, spread, TIME_INSET } from '../../../shared/charts/plot-box.ts'
import { elapsed } from '../../../shared/format.ts'
import { timeTicks } from '../../../shared/ticks.ts'
import AxisLayer from '../charts/AxisLayer.vue'
import { useElementSize } from '../composables/use-drawing.ts'
import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import type { Overlay } from './overlays.ts'

/** One figure of all runs over time, aligned at their start. Each line ends with the letter of its run. */
const props = defineProps<{ overlay: Overlay; label: string }>()
/** The end of the second under the crosshair. */
const cursorMs = defineModel<number | null>({ required: true })
const surface = useTemplateRef<HTMLElement>('surface')
const size = useElementSize(surface)
const box = computed(() => plotBox(size.width.value, size.height.value, TIME_INSET))
const toMs = computed(() => props.overlay.toMs)
const axis = computed(() => props.overlay.axis)
const xOf = (ms: number): number => box.value.left + (ms / toMs.value) * box.value.width
const yOf = (value: number): number => box.value.top + box.value.height * (1 - axis.value.heightOf(value))
const levels = computed(() => axis.value.ticks.map((tick) => ({ y: yOf(tick), label: axis.value.label(tick) })))
const lines = computed(() => props.overlay.lines.map(pathOf))
const names = computed(() =>
  spread(
    props.overlay.lines.flatMap(({ x, values }, i) => {
      const last = values.findLastIndex((value) => value !== null)
      const [letter = '', colour = ''] = [RUN_LETTERS[i], RUN_COLOURS[i]]
      return last < 0 ? [] : { letter, colour, x: xOf(x[last] ?? 0) + 5, y: yOf(values[last] ?? 0) }
    }),
    13,
    box.value.top + 4,
    box.value.top + box.value.height - 4,
  ),
)

function pathOf({ x, values }: Overlay['lines'][number]): string {
  return values
    .map((value, i) =>
      value === null ? '' : `${values[i - 1] == null ? 'M' : 'L'}${xOf(x[i] ?? 0).toFixed(1)} ${yOf(value).toFixed(1)}`,
    )
    .join('')
}

function point({ offsetX }: PointerEvent): void {
  const share = (offsetX - box.value.left) / box.value.width
  cursorMs.value = share > 0 && share <= 1 ? Math.ceil((share * toMs.value) / 1000) * 1000 : null
}
</script>

<template>
  <div
    ref="surface"
    class="overlay"
    role="img"
    :aria-label="label"
    @pointermove="point"
    @pointerleave="cursorMs = null"
  >
    <template v-if="size.width.value > 0">
      <AxisLayer
        :box="box"
        :width="size.width.value"
        :height="size.height.value"
        :times="timeTicks(0, toMs)"
        :x-of="xOf"
        :levels="levels"
      />
      <svg :width="size.width.value" :height="size.height.value" aria-hidden="true">
        <path v-for="(line, i) in lines" :key="i" :d="line" :style="{ stroke: `var(--${RUN_COLOURS[i]})` }" />
        <text
          v-for="name in names"
          :key="name.letter"
          :x="name.x"
          :y="name.y + 4"
          :style="{ fill: `color-mix(in srgb, var(--${name.colour}) var(--word), var(--text))` }"
        >
          {{ name.letter }}
        </text>
      </svg>
      <div
        v-if="cursorMs !== null"
        class="cursor"
        :style="{ left: `${xOf(cursorMs - 500)}px`, top: `${box.top}px`, height: `${box.height}px` }"
      >
        <div class="card">
          <b>{{ elapsed(cursorMs) }}</b>
          <p v-for="(line, i) in overlay.lines" :key="i"><b>{{ RUN_LETTERS[i] }}</b> {{ line.textAt(cursorMs) }}</p>
        </div>
      </div>
    </template>
  </div>
</template>

<style scoped>
.overlay {
  position: relative;
  height: 200px;
}
.overlay > * {
  pointer-events: none;
}
.cursor {
  position: absolute;
  border-left: 1px solid var(--text-2);
}
.card {
  margin-left: 6px;
  padding: 4px 8px;
  font-size: 11px;
  line-height: 16px;
  white-space: nowrap;
}
svg {
  position: absolute;
  inset: 0;
}
path {
  fill: none;
  stroke-width: 1.5;
  stroke-linejoin: round;
}
text {
  font-size: 11px;
  font-weight: 600;
}
</style>
