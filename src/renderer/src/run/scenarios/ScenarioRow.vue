<script setup lang="ts">
import { computed } from 'vue'
import { elapsed, rate } from '../../../../shared/format.ts'
import { shareOfTarget, SHORT_OF_TARGET } from '../../../../shared/results/counting/figures/iterations.ts'
import type { RunTotals, RunView, ScenarioView } from '../../../../shared/results/run.ts'
import { usersText } from '../../../../shared/overview/load.ts'
import { goalOf } from '../../../../shared/overview/overview.ts'
import { unitOfView } from '../../../../shared/results/views/rate-units.ts'
import type { Column } from '../../../../shared/tables/table.ts'
import StateMark from '../../components/StateMark.vue'
import { runState, viewState, type StateLabel } from '../../labels/run-state.ts'
import { useText } from '../../locales/use-text.ts'
import LoadSlider from '../rates/LoadSlider.vue'
import { ratePlan } from '../rates/rate-plan.ts'
import { awaitedNow, beginsAt, hasEnded, usersOf, viewOfScenario } from '../../labels/scenario-view.ts'
import { loadSettingsOf } from '../../../../shared/results/views/load-settings.ts'

/** The table row for one scenario or for the whole run: its adjustable load and its main results. */
const props = defineProps<{
  view: RunView
  scenario?: ScenarioView
  chosen: boolean
  columns: readonly Column<RunTotals>[]
}>()
defineEmits<{ choose: [] }>()
const { t } = useText()

const shown = computed(() => (props.scenario === undefined ? props.view : viewOfScenario(props.view, props.scenario)))
const live = computed(() => props.view.run.endedAt === null)
const name = computed(() => props.scenario?.name ?? t('scenarios.all'))
const figures = computed(() => (live.value ? shown.value.recent : shown.value.totals))
const state = computed<StateLabel>(() => {
  if (waitsUntil.value !== null || awaited.value.length > 0)
    return { shape: '○', tone: 'plain', key: 'scenarios.waits' }
  return live.value ? viewState(shown.value) : runState(shown.value.run)
})
const waitsUntil = computed(() => (live.value ? beginsAt(shown.value) : null))
const awaited = computed(() => (live.value ? awaitedNow(props.view, props.scenario?.name) : []))
const note = computed(() => {
  if (awaited.value.length > 0) return t('scenarios.waitsFor', { names: awaited.value.join(', ') })
  if (waitsUntil.value !== null) return t('scenarios.from', { time: elapsed(waitsUntil.value) })
  return live.value && hasEnded(shown.value.run.status)
    ? t('scenarios.until', { time: elapsed(shown.value.elapsedMs) })
    : ''
})
const plan = computed(() => ratePlan(shown.value))
const setting = computed(() => loadSettingsOf(props.view, props.scenario?.name)[0])
const highest = computed(() => Math.max(...plan.value.map(([, rate]) => rate)))
const isSlow = computed(() => {
  const { achievedRate: achieved, targetRate: target, planned } = figures.value
  return waitsUntil.value === null && (shareOfTarget({ achieved, target }, planned) ?? 1) < SHORT_OF_TARGET
})
const inUnit = (perSecond: number | null): string => rate(perSecond, unitOfView(shown.value))
/** A rate is in the unit of its target. Users have none, so theirs is that of their requests. */
const achieved = computed(() => {
  const { completed, achievedRate, requestRate } = figures.value
  if (plan.value.length === 0 && requestRate) return rate(requestRate)
  return completed === 0 && achievedRate === 0 ? '–' : inUnit(achievedRate)
})
const goals = computed(() => shown.value.thresholds.map((result) => goalOf(result, live.value, t)))
/** The goal that is shown: one that is not met, or the first. */
const goal = computed(() => goals.value.find((each) => each.state === 'fails') ?? goals.value[0])
</script>

<template>
  <tr
    :class="{ chosen, ended: hasEnded(shown.run.status) && live }"
    data-testid="scenario-row"
    @click="$emit('choose')"
  >
    <td class="name">
      <StateMark :shape="state.shape" :tone="state.tone" :label="t(state.key, state.params)" />
      <button type="button" class="truncate" :aria-pressed="chosen" :title="name" @click.stop="$emit('choose')">
        {{ name }}
      </button>
      <small v-if="note">{{ note }}</small>
    </td>
    <td class="target" @click.stop>
      <LoadSlider
        v-if="live && setting && waitsUntil === null && !hasEnded(shown.run.status)"
        :view="view"
        :scenario="scenario"
        :key="setting"
        :setting="setting"
        :label="t(setting === 'rate' ? 'scenarios.rateOf' : 'scenarios.usersOf', { name })"
      />
      <span v-else-if="plan.length === 0" class="dim">{{ usersText(usersOf(shown), t) }}</span>
      <span v-else-if="waitsUntil !== null" class="dim">{{ inUnit(highest) }}</span>
      <template v-else>{{ inUnit(figures.targetRate) }}</template>
    </td>
    <td class="achieved" :class="{ warn: isSlow }" data-testid="scenario-achieved">
      {{ achieved }}
    </td>
    <td v-for="[head, cell] in columns" :key="head" :class="[head, cell(figures).tone]">{{ cell(figures).text }}</td>
    <td class="thresholds" :title="goals.map(({ mark, label, value }) => `${mark} ${label}: ${value}`).join('\n')">
      <span v-if="goal" :class="goal.state">
        <i :aria-label="goal.stateText" role="img">{{ goal.mark }}</i>
        <span class="label truncate">{{ goal.label }}</span> <b class="truncate">{{ goal.value }}</b>
      </span>
      <small v-if="goals.length > 1"> +{{ goals.length - 1 }}</small>
    </td>
  </tr>
</template>

<style scoped>
tr {
  cursor: default;
}
tr:hover td {
  background: color-mix(in srgb, var(--raised) 45%, transparent);
}
tr.chosen td {
  background: var(--raised);
}
tr.chosen td:first-child {
  box-shadow: inset 2px 0 var(--accent);
}
/* Wide enough for every figure, so that the sliders stay in place during a run. */
td {
  width: 6.4%;
  height: 32px;
}
.name {
  width: 17%;
  min-width: 135px;
  max-width: 0;
}
.name > * {
  vertical-align: middle;
}
button {
  max-width: calc(100% - 20px);
  margin-left: 6px;
  border-radius: 3px;
  font-weight: 550;
}
.chosen button {
  font-weight: 650;
}
small {
  font-size: 11px;
  color: var(--text-3);
}
.name small {
  margin-left: 8px;
}
.target {
  width: 22%;
  min-width: 170px;
}
.achieved {
  width: 10%;
  font-weight: 600;
}
.ended td:not(.name) {
  color: var(--text-2);
}
.thresholds {
  width: 19%;
  color: var(--text-2);
}
/* The names of recorded steps are long, and would take the room of the other columns. */
.thresholds .truncate {
  display: inline-block;
  max-width: 12vw;
  vertical-align: bottom;
}
.thresholds i {
  margin-right: 5px;
  font-style: normal;
  font-weight: 700;
  color: var(--text-3);
}
.thresholds b {
  font-weight: 600;
  color: var(--text);
}
.holds i {
  color: var(--ok);
}
.partly i {
  color: var(--warn);
}
.fails :is(i, b) {
  color: var(--bad);
}
</style>
