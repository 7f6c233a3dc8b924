<script setup lang="ts">
import { computed } from 'vue'
import { targetAt } from '../../../shared/charts/plan-line.ts'
import { count, countShort, elapsed, latency, latencyAbout, percent, rate, rateNumber } from '../../../shared/format.ts'
import { shareOfTarget, SHORT_OF_TARGET } from '../../../shared/results/counting/iterations.ts'
import type { RunTotals, RunView } from '../../../shared/results/run.ts'
import type { Stretch } from '../../../shared/results/views/stretch.ts'
import { OVERLOAD } from '../labels/overload.ts'
import { useText } from '../locales/use-text.ts'
import { useBaseline, type TileMetric } from './baseline.ts'
import { plannedNow, ratePlan } from './rates/rate-plan.ts'
import RunTile from './RunTile.vue'
import { usersOf } from '../labels/scenario-view.ts'
import { unitOfView } from '../../../shared/results/views/rate-units.ts'
import { formatDuration } from '../../../shared/duration.ts'
import { failedShare } from '../../../shared/results/failed-requests.ts'

/**
 * The key figures. They cover the last 5 s during a run, the whole run afterwards, or the zoomed time range (`stretch`)
 * if there is one. A rate is always shown with its target, and a response time with its percentile.
 * `scenario`: the name of the scenario, if the view covers only one.
 */
const props = defineProps<{ view: RunView; stretch: Stretch | null; scenario: string | null }>()
const { t } = useText()
const { changeOf, name: base } = useBaseline(
  () => props.view,
  () => props.scenario,
)

const unit = computed(() => unitOfView(props.view))
const inUnit = (perSecond: number | null): string => rateNumber(perSecond, props.view.totals.shownPer)
const hasPlan = computed(() => props.view.plan.length > 0)
/** Only some scenarios have a target rate. */
const isMixed = computed(() => !hasPlan.value && ratePlan(props.view).length > 0)
const figures = computed(() => (props.stretch === null ? ofRun(props.view) : ofStretch(props.stretch)))
const ofTarget = computed(() => figures.value.ofTarget)
const isShort = computed(() => ofTarget.value !== null && ofTarget.value < SHORT_OF_TARGET)
/**
 * Requests per second, if an iteration can send several. While the target rate is met, this replaces the percentage of
 * the target.
 */
const requests = computed(() =>
  unit.value.startsWith('req') || figures.value.requests === undefined ? null : rate(figures.value.requests),
)
const failedRequests = computed(() => {
  const { endedRequests } = figures.value.counts
  return endedRequests === undefined ? null : (failedShare(endedRequests) ?? 0)
})
/** Returns the props that compare a tile with the baseline. A zoomed time range is not compared. */
const comparedTo = (metric: TileMetric) =>
  props.stretch === null ? { change: changeOf(metric), base: base.value } : {}

function ofRun(view: RunView) {
  const live = view.run.endedAt === null
  const now = live ? view.recent : view.totals
  const span = t(live ? 'tile.recent' : 'tile.whole')
  return {
    title: span,
    span: now.rateSeconds === undefined ? span : t('tile.last', { time: formatDuration(now.rateSeconds * 1000) }),
    achieved: inUnit(now.completed === 0 && now.achievedRate === 0 ? null : now.achievedRate),
    ofTarget: shareOfTarget({ achieved: now.achievedRate, target: now.targetRate }, now.planned),
    requests: now.requestRate,
    // Before the first second is complete, the target comes from the plan.
    target: inUnit(
      now.planned === 0 && now.rateSeconds === undefined ? targetAt(view.plan, view.elapsedMs) : now.targetRate,
    ),
    p50: latency(now.p50),
    p90: latency(now.p90),
    p95: latency(now.p95),
    p99: latency(now.p99),
    max: latency(now.max),
    serviceP50: latency(now.serviceP50),
    serviceP99: latency(now.serviceP99),
    errorRate: now.errorRate,
    counts: now as Pick<RunTotals, 'completed' | 'failed' | 'dropped' | 'begun' | 'endedRequests'>,
    inFlight: count(live ? now.inFlight : 0),
    lag: latency(now.lagP99),
    isLate: (now.lagP99 ?? 0) > OVERLOAD.scheduleLagMs,
  }
}

/** Percentiles over several seconds are estimates and marked as such; `≤` marks an upper bound. */
function ofStretch(stretch: Stretch): ReturnType<typeof ofRun> {
  const time = (ms: number | null): string => (stretch.exact ? latency(ms) : latencyAbout(ms))
  // A single second and a value of 0 are exact.
  const upperBound = (value: number | null, text: string): string => (stretch.exact || !value ? text : `≤ ${text}`)
  const planned = (stretch.targetRate * (stretch.toMs - stretch.fromMs)) / 1000
  return {
    title: t('tile.stretch'),
    span: `${elapsed(stretch.fromMs)} – ${elapsed(stretch.toMs)}`,
    achieved: inUnit(stretch.achievedRate),
    ofTarget: shareOfTarget({ achieved: stretch.achievedRate, target: stretch.targetRate }, planned),
    requests: stretch.requestRate,
    target: inUnit(stretch.targetRate),
    p50: time(stretch.p50),
    p90: time(stretch.p90),
    p95: time(stretch.p95),
    p99: time(stretch.p99),
    max: latency(stretch.max),
    serviceP50: '',
    serviceP99: upperBound(stretch.maxServiceP99, latency(stretch.maxServiceP99)),
    errorRate: stretch.errorRate,
    counts: stretch,
    inFlight: props.scenario === null ? upperBound(stretch.maxInFlight, count(stretch.maxInFlight)) : '–',
    lag: upperBound(stretch.maxLagP99, latency(stretch.maxLagP99)),
    isLate: false,
  }
}
</script>

<template>
  <dl class="card tiles" :title="figures.title" :data-testid="stretch ? 'stretch-tiles' : undefined">
    <RunTile
      :name="t('tile.achieved')"
      :note="figures.span"
      :figure="figures.achieved"
      :unit="unit"
      colour="accent"
      v-bind="comparedTo('rate')"
      data-testid="tile-achieved"
    >
      <template v-if="hasPlan">
        <b>{{ t('tile.target') }} {{ figures.target }}</b
        ><template v-if="ofTarget !== null && (requests === null || isShort)">
          · <span :class="{ warn: isShort }">{{ percent(ofTarget) }}</span></template
        >
      </template>
      <template v-else-if="!stretch && isMixed">
        <template v-if="view.run.endedAt === null"
          ><b>{{ t('tile.target') }} {{ inUnit(plannedNow(view)) }}</b> · </template
        >{{ t('scenarios.users', { n: usersOf(view) }) }}
      </template>
      <template v-else-if="!stretch">{{ t('tile.closed', { n: usersOf(view) }) }}</template>
      <template v-if="requests !== null"> · {{ requests }}</template>
    </RunTile>
    <RunTile name="p50" :figure="figures.p50" colour="p50" v-bind="comparedTo('p50')" data-testid="tile-p50">
      <template v-if="!stretch"> {{ t('tile.service') }} <b>{{ figures.serviceP50 }}</b> </template>
      <template v-else-if="!stretch.exact">{{ t('tile.estimate') }}</template>
    </RunTile>
    <RunTile name="p95" :figure="figures.p95" colour="p95" v-bind="comparedTo('p95')" data-testid="tile-p95">
      p90 <b>{{ figures.p90 }}</b>
    </RunTile>
    <RunTile
      name="p99"
      :note="`max ${figures.max}`"
      :figure="figures.p99"
      colour="p99"
      v-bind="comparedTo('p99')"
      data-testid="tile-p99"
    >
      {{ t('tile.service') }} <b>{{ figures.serviceP99 }}</b>
    </RunTile>
    <RunTile
      :name="t(unit.startsWith('req') ? 'tile.errors' : 'tile.failedIterations')"
      :figure="percent(figures.errorRate)"
      colour="bad"
      v-bind="comparedTo('errors')"
      data-testid="tile-errors"
    >
      <b>{{ count(figures.counts.failed) }}</b> {{ t('run.of') }}
      {{ countShort(figures.counts.begun ?? figures.counts.completed)
      }}<template v-if="figures.counts.dropped > 0">
        · <span class="warn">{{ t('tile.dropped', { count: countShort(figures.counts.dropped) }) }}</span></template
      >
      <div v-if="failedRequests !== null">{{ t('tile.failedRequests') }} <b>{{ percent(failedRequests) }}</b></div>
    </RunTile>
    <RunTile :name="t('tile.inFlight')" :figure="figures.inFlight" data-testid="tile-in-flight">
      <b :class="{ warn: figures.isLate }">{{ figures.lag }}</b> {{ t('tile.lag') }}
    </RunTile>
  </dl>
</template>

<style scoped>
.tiles {
  display: grid;
  grid-template-columns: 1.3fr repeat(2, 1fr) 1.15fr 1fr 1.2fr;
  gap: 1px;
  flex: none;
  margin: 12px 0;
  background: var(--border);
  overflow: hidden;
}
@media (max-width: 1000px) {
  .tiles {
    grid-template-columns: repeat(3, 1fr);
  }
}
</style>
