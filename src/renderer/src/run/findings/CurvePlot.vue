<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { plotBox } from '../../../../shared/charts/plot-box.ts'
import { linearTicks } from '../../../../shared/ticks.ts'
import { PERIOD_SECONDS, shortTick } from '../../../../shared/format.ts'
import type { LoadCurve } from '../../../../shared/results/diagnosis.ts'
import AxisLayer from '../../charts/AxisLayer.vue'
import type { ValueAxis } from '../../charts/value-axis.ts'
import { useElementSize } from '../../composables/use-drawing.ts'

/** Figures of a load curve over the load. The loads from the knee on are shaded. */
const props = defineProps<{ curve: LoadCurve; figures: ('throughput' | 'p50' | 'p95')[]; axis: ValueAxis }>()
/** The level under the pointer. */
const pointed = defineModel<LoadCurve['levels'][number] | null>({ required: true })
const { width, height } = useElementSize(useTemplateRef<HTMLElement>('surface'))
const box = computed(() => plotBox(width.value, height.value, { left: 54, right: 16, top: 8, bottom: 22 }))
const period = computed(() => PERIOD_SECONDS[props.curve.shownPer ?? 's'])
const maxLoad = computed(
  () => Math.max(1 / period.value, props.curve.knee?.load ?? 0, ...props.curve.levels.map(({ load }) => load)) * 1.03,
)
const xOf = (load: number): number => box.value.left + (load / maxLoad.value) * box.value.width
const yOf = (value: number): number => box.value.top + box.value.height * (1 - props.axis.heightOf(value))
const levels = computed(() => props.axis.ticks.map((tick) => ({ y: yOf(tick), label: props.axis.label(tick) })))
const lines = computed(() =>
  props.figures.map((figure) => {
    const dots = props.curve.levels.map(({ load, [figure]: value }) =>
      value === null ? null : { cx: xOf(load), cy: yOf(value) },
    )
    return {
      color: `var(--${figure === 'throughput' ? 'accent' : figure})`,
      dots: dots.filter((dot) => dot !== null),
      path: dots.map((dot, i) => (dot === null ? '' : `${dots[i - 1] ? 'L' : 'M'}${dot.cx} ${dot.cy}`)).join(''),
    }
  }),
)
const upright = (load: number): string => `M${xOf(load)} ${box.value.top}v${box.value.height}`

function point({ offsetX }: PointerEvent): void {
  const distance = (load: number): number => Math.abs(xOf(load) - offsetX)
  pointed.value = props.curve.levels.toSorted((a, b) => distance(a.load) - distance(b.load))[0] ?? null
}
</script>

<template>
  <div ref="surface" class="plot" @pointermove="point" @pointerleave="pointed = null">
    <template v-if="width > 0">
      <AxisLayer
        v-bind="{ box, width, height, xOf, levels }"
        :times="linearTicks(maxLoad * period, 6).map((tick) => tick / period)"
        :x-label="(load: number) => shortTick(load * period)"
      />
      <svg :width="width" :height="height" aria-hidden="true">
        <g v-if="curve.knee" class="warn" data-testid="knee">
          <rect
            :x="xOf(curve.knee.load)"
            :y="box.top"
            :width="xOf(maxLoad) - xOf(curve.knee.load)"
            :height="box.height"
            opacity="0.08"
          />
          <path :d="upright(curve.knee.load)" stroke-dasharray="4 3" />
        </g>
        <path v-if="pointed" class="dim" :d="upright(pointed.load)" />
        <g v-for="{ color, dots, path } in lines" :key="color" :style="{ color }">
          <path :d="path" stroke-width="1.5" />
          <circle v-for="(dot, i) in dots" :key="i" v-bind="dot" r="2" />
        </g>
      </svg>
    </template>
  </div>
</template>

<style scoped>
.plot {
  position: relative;
  height: 136px;
}
svg {
  position: absolute;
  inset: 0;
  pointer-events: none;
}
rect,
circle {
  fill: currentcolor;
}
path {
  fill: none;
  stroke: currentcolor;
  stroke-linejoin: round;
}
</style>
