<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import {
  count,
  elapsed,
  rateShort,
  shortTick,
  type RateUnit,
  PERIOD_SECONDS,
  type RatePeriod,
} from '../../../../shared/format.ts'
import {
  peakRate,
  planBorders,
  plannedTotal,
  profileDuration,
  type LoadPlan,
} from '../../../../shared/task/load/load.ts'
import { useElementSize } from '../../composables/use-drawing.ts'
import { useMeasuredRate } from '../../composables/use-measured-rate.ts'
import { useText } from '../../locales/use-text.ts'

/**
 * A preview of the rate or the number of virtual users over time. For a rate, it also shows the total number of
 * requests or iterations, and the rate that this machine has reached so far.
 */
const props = defineProps<{ plan: LoadPlan | null; unit: RateUnit; period: RatePeriod }>()
const [LEFT, TOP, HEIGHT, FOOT] = [34, 8, 66, 22]
const reached = useMeasuredRate()
const { t, sentences } = useText()
const box = useTemplateRef<HTMLElement>('box')
const { width } = useElementSize(box)

const course = computed(() => {
  const profile = props.plan?.model === 'open' ? props.plan.profile : props.plan?.users
  if (profile === undefined) return null
  const borders = planBorders(profile)
  const peak = Math.max(...borders.map(([, rate]) => rate))
  const endMs = Math.max(profileDuration(profile), props.plan?.model === 'closed' ? (props.plan.durationMs ?? 0) : 0)
  const last = borders.at(-1)?.[1] ?? 0
  const plotWidth = Math.max(width.value - LEFT - 2, 1)
  const corner = (ms: number, rate: number): string =>
    `${(LEFT + (ms / endMs) * plotWidth).toFixed(1)},${(TOP + HEIGHT * (1 - rate / peak)).toFixed(1)}`
  return {
    peak,
    endMs,
    line: [corner(0, 0), ...borders.map(([ms, rate]) => corner(ms, rate)), corner(endMs, last), corner(endMs, 0)].join(
      ' ',
    ),
  }
})
const measured = computed(() => reached.value.highest)
const maxRate = computed(() => reached.value.limit)
/** The plan counts iterations, and each sends at least one request. */
const tooMuch = computed(
  () => props.plan?.model === 'open' && maxRate.value !== null && peakRate(props.plan.profile) > maxRate.value * 1.05,
)
const note = computed(() => {
  if (props.plan?.model !== 'open') return t(props.plan === null ? 'editor.noPreview' : 'editor.closedNote')
  const total = t(props.unit === 'req/s' ? 'editor.total' : 'editor.totalIterations', {
    count: count(plannedTotal(props.plan.profile)),
  })
  if (tooMuch.value) return sentences([total, t('editor.beyondMeasured', { rate: rateShort(maxRate.value) })])
  return measured.value === null ? total : sentences([total, t('editor.measured', { rate: rateShort(measured.value) })])
})
</script>

<template>
  <div ref="box" class="preview">
    <svg v-if="course && width > 0" :width="width" :height="TOP + HEIGHT + FOOT" role="img" :aria-label="note">
      <line class="grid" :x1="LEFT" :x2="width - 2" :y1="TOP" :y2="TOP" />
      <line class="axis" :x1="LEFT" :x2="width - 2" :y1="TOP + HEIGHT" :y2="TOP + HEIGHT" />
      <text :x="LEFT - 7" :y="TOP + 4" text-anchor="end">{{ shortTick(course.peak * PERIOD_SECONDS[period]) }}</text>
      <text :x="LEFT - 7" :y="TOP + HEIGHT + 4" text-anchor="end">0</text>
      <text :x="LEFT" :y="TOP + HEIGHT + 17">00:00</text>
      <text :x="width - 2" :y="TOP + HEIGHT + 17" text-anchor="end">{{ elapsed(course.endMs) }}</text>
      <polygon :points="course.line" />
      <polyline :points="course.line" />
    </svg>
    <p :class="tooMuch ? 'warn' : 'note'">{{ note }}</p>
  </div>
</template>

<style scoped>
.preview {
  min-width: 0;
}
svg {
  display: block;
}
.grid {
  stroke: var(--grid);
}
.axis {
  stroke: var(--border-2);
}
text {
  font-size: 11px;
  fill: var(--text-3);
}
polygon {
  fill: var(--accent);
  fill-opacity: 0.14;
}
polyline {
  fill: none;
  stroke: var(--target);
  stroke-width: 1.3;
  stroke-dasharray: 5 4;
}
p {
  margin-top: 4px;
  font-size: 12px;
  line-height: 16px;
}
.note {
  color: var(--text-2);
}
</style>
