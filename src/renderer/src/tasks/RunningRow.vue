<script setup lang="ts">
import { computed } from 'vue'
import { elapsed, rate, rateNumber, rateWithPeriod } from '../../../shared/format.ts'
import type { TaskRow } from '../../../shared/contract/contract.ts'
import StateMark from '../components/StateMark.vue'
import { taskState } from '../labels/run-state.ts'
import { taskText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import { useRuns } from '../stores/runs.ts'
import LoadStepper from '../run/rates/LoadStepper.vue'
import StopButton from '../run/StopButton.vue'
import { unitOfView } from '../../../shared/results/views/rate-units.ts'

/** A running task in the list: achieved and target rate, progress, and controls for rate and stop. */
const props = defineProps<{ row: TaskRow }>()
const runs = useRuns()
const { t } = useText()
const task = computed(() => props.row.task)
const state = computed(() => taskState(task.value.status, undefined))
const view = computed(() => (task.value.runId === null ? undefined : runs.views.get(task.value.runId)))
/** Where the row links to: the run, or the task while the run is not known yet. */
const place = computed(() => {
  const { id, runId } = task.value
  return runId === null ? { name: 'task', params: { id } } : { name: 'run', params: { id: runId } }
})
const part = computed(() => {
  const planned = view.value?.plannedMs ?? 0
  return planned === 0 ? 0 : Math.min((view.value?.elapsedMs ?? 0) / planned, 1)
})
</script>

<template>
  <div class="row" data-testid="task-row">
    <StateMark :shape="state.shape" :tone="state.tone" :label="t(state.key)" />
    <RouterLink class="name" :to="place">
      <b class="truncate">{{ task.spec.name }}</b>
      <span class="truncate mono dim">{{ taskText(task.spec, t) }}</span>
    </RouterLink>
    <template v-if="view">
      <span class="rate">
        <b>{{
          (view.recent.targetRate === null ? rateWithPeriod : rateNumber)(
            view.recent.achievedRate,
            view.recent.shownPer,
          )
        }}</b>{{ ' ' }}
        <span v-if="view.recent.targetRate !== null" class="dim"
          >/ {{ rate(view.recent.targetRate, unitOfView(view)) }}</span
        >
      </span>
      <span class="time">
        {{ elapsed(view.elapsedMs) }}
        <i aria-hidden="true"><u :style="{ width: `${part * 100}%` }" /></i>
      </span>
      <LoadStepper :view="view" />
      <StopButton :view="view" />
    </template>
    <span v-else class="dim">{{ t(state.key) }}</span>
  </div>
</template>

<style scoped>
.row {
  display: flex;
  align-items: center;
  gap: 14px;
  min-height: 56px;
  padding: 0 12px;
}
.row + .row {
  border-top: 1px solid var(--border);
}
.name {
  flex: 1;
  min-width: 0;
  color: var(--text);
}
.name b,
.name span {
  display: block;
}
.name b {
  font-weight: 550;
}
.rate b {
  font-weight: 600;
}
.time {
  display: grid;
  gap: 5px;
  width: 96px;
  font-size: 12px;
  line-height: 14px;
  color: var(--text-2);
}
.time i {
  height: 4px;
  border-radius: 2px;
  background: var(--border-2);
  overflow: hidden;
}
.time u {
  display: block;
  height: 100%;
  background: var(--accent);
}
@media (max-width: 900px) {
  .row {
    flex-wrap: wrap;
    row-gap: 6px;
    padding-block: 8px 16px;
  }
  .name {
    flex-basis: 80%;
  }
}
</style>
