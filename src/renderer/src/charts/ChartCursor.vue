<script setup lang="ts">
import { computed } from 'vue'
import type { OverviewChart } from '../../../shared/charts/overview-chart.ts'
import { plannedUsersAt } from '../../../shared/charts/plan-line.ts'
import type { PlotBox } from '../../../shared/charts/plot-box.ts'
import { count, elapsed, latency, percent, rateWithPeriod } from '../../../shared/format.ts'
import type { ChartPoint } from '../../../shared/results/summary.ts'
import { handledIn, responsesIn } from '../../../shared/results/counting/series/second-counts.ts'
import { useText } from '../locales/use-text.ts'
import { useRunCharts } from './run-charts.ts'
import { failureRate } from '../../../shared/results/failed-requests.ts'

/**
 * The crosshair of one chart, with a tooltip that lists the figures of that second for the run or the selected step.
 * Screen readers announce them when the crosshair moves. This is a separate component so that pointer moves do not
 * re-render the chart.
 */
const props = defineProps<{
  box: PlotBox
  width: number
  xOf: (ms: number) => number
  tooltip: boolean
  readingAt?: OverviewChart['readingAt'] | undefined
}>()
const charts = useRunCharts()
const { t } = useText()
const TOOLTIP_PX = 236

const point = computed(() => {
  const found = charts.cursorPoint.value
  return found !== null && found.atMs - 500 >= charts.fromMs.value && found.atMs - 500 <= charts.toMs.value
    ? found
    : null
})
const x = computed(() => (point.value === null ? 0 : props.xOf(point.value.atMs - 500)))
/** The tooltip is on the right of the crosshair, or on the left if there is no room. */
const tooltipStyle = computed(() => ({
  left: `${x.value + TOOLTIP_PX + 14 > props.width ? x.value - TOOLTIP_PX - 10 : x.value + 10}px`,
  width: `${TOOLTIP_PX}px`,
}))

const tip = computed(() => {
  if (point.value === null || !props.tooltip) return null
  const reading = props.readingAt?.(point.value.atMs - 500) ?? null
  if (reading === null) return { title: elapsed(point.value.atMs), figures: figuresOf(point.value) }
  return { title: reading.title, figures: reading.rows.map(({ name, value, colour }) => [name, value, colour]) }
})

/** Name, value and colour of each figure. */
function figuresOf(second: ChartPoint): [string, string, string?][] {
  const [{ plan }, users] = [charts.planned.value, charts.users.value]
  const isPart = charts.step.value !== null
  const achieved = count(handledIn(second))
  const errorRate = percent(failureRate(second))
  const figures: [string, string, string?][] = [
    [
      t('chart.achieved'),
      isPart && plan.length === 0 ? achieved : `${achieved} / ${rateWithPeriod(second.target, charts.period.value)}`,
      'accent',
    ],
    ['p50', latency(second.p50), 'p50'],
    ['p90', latency(second.p90)],
    ['p95', latency(second.p95), 'p95'],
    ['p99', latency(second.p99), 'p99'],
    ['p99.9', latency(second.p999)],
    ['max', latency(second.max)],
    [t('chart.serviceP99'), latency(second.serviceP99)],
    [t('chart.errors'), `${count(second.failed)} · ${errorRate}`, 'bad'],
  ]
  if (charts.showsRequests.value) figures.splice(1, 0, [t('chart.responses'), count(responsesIn(second))])
  if (users.length > 0) figures.push([t('chart.users'), count(plannedUsersAt(users, second.atMs - 1))])
  if (isPart) return figures
  return [...figures, [t('chart.inFlight'), count(second.inFlight)], [t('chart.lagP99'), latency(second.lagP99)]]
}
</script>

<template>
  <template v-if="point">
    <div class="cursor" :style="{ transform: `translateX(${x}px)`, top: `${box.top}px`, height: `${box.height}px` }" />
    <div v-if="tip" class="tip" role="status" aria-live="polite" :style="tooltipStyle">
      <p>{{ tip.title }} <span v-if="point.warmup" class="dim">{{ t('chart.warmup') }}</span></p>
      <dl>
        <template v-for="[name, value, colour] in tip.figures" :key="name">
          <dt><i :style="colour ? { background: `var(--${colour})` } : {}" />{{ name }}</dt>
          <dd>{{ value }}</dd>
        </template>
      </dl>
    </div>
  </template>
</template>

<style scoped>
.cursor {
  position: absolute;
  left: 0;
  width: 0;
  border-left: 1px solid var(--text-2);
  pointer-events: none;
}
.tip {
  position: absolute;
  top: 6px;
  z-index: 5;
  padding: 7px 10px 8px;
  border: 1px solid var(--border-2);
  border-radius: 8px;
  background: var(--surface);
  box-shadow: var(--pop-shadow);
  font-size: 11px;
  line-height: 16px;
  pointer-events: none;
}
p {
  font-weight: 600;
  margin-bottom: 2px;
}
dl {
  display: grid;
  grid-template-columns: 1fr auto;
  gap: 0 8px;
  margin: 0;
}
dt {
  color: var(--text-2);
  white-space: nowrap;
}
dd {
  margin: 0;
  text-align: right;
  font-weight: 500;
  white-space: nowrap;
}
i {
  display: inline-block;
  width: 8px;
  height: 3px;
  margin-right: 6px;
  border-radius: 2px;
  vertical-align: 3px;
}
</style>
