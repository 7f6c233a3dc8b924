<script setup lang="ts">
import { computed } from 'vue'
import { plannedUsersAt } from '../../../../shared/charts/plan-line.ts'
import { formatDuration } from '../../../../shared/duration.ts'
import { elapsed, latencyAbout } from '../../../../shared/format.ts'
import type { OverviewWords } from '../../../../shared/locales/overview.ts'
import { factsOfView } from '../../../../shared/overview/facts.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { keyFigures, type KeyFigure } from '../../../../shared/overview/figures.ts'
import type { Stretch } from '../../../../shared/results/views/stretch.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import { useText } from '../../locales/use-text.ts'
import RunTile from '../common/RunTile.vue'
import TileRow from '../common/TileRow.vue'

/** The load, the response time and the errors of the run or the selected scenario, or of the zoomed time range. */
const props = defineProps<{ view: RunView; figures: readonly KeyFigure[]; answers: readonly KeyFigure[] }>()
const { stretch, users, scenario } = useRunCharts()
const { t } = useText()
const shown = computed(() =>
  stretch.value === null ? props.figures : stretchFigures(props.view, stretch.value, users.value, t),
)

/** What a figure covers, unless that is the whole run. */
function spanOf({ key }: KeyFigure): string | undefined {
  if (stretch.value !== null) return `${elapsed(stretch.value.fromMs)} – ${elapsed(stretch.value.toMs)}`
  if (props.view.run.endedAt !== null || key === 'users' || key === 'transactions' || key === 'held')
    return scenario.value?.name
  const { rateSeconds } = props.view.recent
  return key === 'rate' && rateSeconds !== undefined
    ? t('tile.last', { time: formatDuration(rateSeconds * 1000) })
    : t('tile.recent')
}

/** Seconds have too little of a language model's answers to give the percentiles of a zoomed range. */
function spanOfAnswers({ key }: KeyFigure): string | undefined {
  if (props.view.run.endedAt === null) return t(key === 'goodput' ? 'tile.whole' : 'tile.recent')
  return stretch.value === null ? scenario.value?.name : t('tile.whole')
}

/**
 * The key figures of a zoomed time range. Its seconds count iterations instead of transactions and failed requests, and
 * its percentiles are estimates.
 */
function stretchFigures(
  view: RunView,
  stretch: Stretch,
  users: readonly [number, number][],
  words: OverviewWords,
): KeyFigure[] {
  const facts = factsOfView(view)
  const { fromMs, toMs, targetRate } = stretch
  const { endedRequests, held: _, ...totals } = facts.totals
  const shown = { ...totals, ...stretch, planned: (targetRate * (toMs - fromMs)) / 1000 }
  const instants = [fromMs, toMs - 1, ...users.map(([ms]) => ms).filter((ms) => ms > fromMs && ms < toMs)]
  const amounts = users.length === 0 ? [] : instants.map((ms) => plannedUsersAt(users, ms))
  const load = {
    users: amounts.length === 0 ? null : { amount: Math.max(...amounts), varies: new Set(amounts).size > 1 },
    rate: facts.load.rate,
  }
  return keyFigures({ ...facts, totals, shown, load, steps: [] }, words).map((figure) => {
    if (figure.key === 'time' && !stretch.exact) return { ...figure, value: latencyAbout(stretch.p95) }
    return figure.key === 'errors' && endedRequests ? { ...figure, label: words('tile.failedIterations') } : figure
  })
}
</script>

<template>
  <TileRow :title="stretch ? t('tile.stretch') : undefined" :data-testid="stretch ? 'stretch-tiles' : 'key-figures'">
    <RunTile
      v-for="figure in shown"
      :key="figure.key"
      :name="figure.label"
      :figure="figure.value"
      :span="spanOf(figure)"
      :tone="figure.tone"
      :data-testid="`tile-${figure.key}`"
    >
      {{ figure.note }}
    </RunTile>
  </TileRow>
  <TileRow v-if="answers.length > 0" data-testid="answer-figures">
    <RunTile
      v-for="figure in answers"
      :key="figure.key"
      :name="figure.label"
      :figure="figure.value"
      :span="spanOfAnswers(figure)"
      :data-testid="`tile-${figure.key}`"
    >
      {{ figure.note }}
    </RunTile>
  </TileRow>
</template>
