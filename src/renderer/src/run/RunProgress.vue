<script setup lang="ts">
import { computed } from 'vue'
import { elapsed } from '../../../shared/format.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { awaitedAtEnd } from '../../../shared/results/views/last-iterations.ts'
import { SEARCH_TAG } from '../../../shared/task/workload/task-load.ts'
import { useText } from '../locales/use-text.ts'
import { useNow } from '../composables/use-now.ts'

/** Elapsed, planned and remaining time. The clock also advances between the reported seconds. */
const props = defineProps<{ view: RunView }>()
const { t } = useText()
const BAR_PX = 168
/** Updates arrive every second. The timer is slightly slower, so that it only acts when an update is late. */
const now = useNow(
  1100,
  () => props.view.run.endedAt === null,
  () => props.view,
)
/** The run of a search is extended level by level, so its planned end means nothing. */
const plannedMs = computed(() => (SEARCH_TAG in props.view.run.tags ? null : props.view.plannedMs))
const elapsedMs = computed(() => {
  const { run, elapsedMs: known } = props.view
  if (run.status === 'starting') return 0
  const ms = Math.min(Math.max(now.value - run.startedAt, known), known + 5000)
  return plannedMs.value === null ? ms : Math.min(ms, Math.max(plannedMs.value, known))
})
/** Rounded to whole pixels of the bar, so that smaller changes cause no redraw. */
const part = computed(() =>
  plannedMs.value === null ? 0 : Math.round(BAR_PX * Math.min(elapsedMs.value / plannedMs.value, 1)) / BAR_PX,
)
const awaited = computed(() => awaitedAtEnd(props.view))
const passed = computed(() => elapsed(elapsedMs.value))
const left = computed(() => (plannedMs.value === null ? '' : elapsed(Math.max(plannedMs.value - elapsedMs.value, 0))))
</script>

<template>
  <div class="progress">
    <span>
      <b>{{ passed }}</b>
      <template v-if="plannedMs !== null && awaited === null">{{ ` ${t('run.of')} ${elapsed(plannedMs)}` }}</template>
    </span>
    <span v-if="awaited" class="left">{{ t(`result.awaited.${awaited}`) }}</span>
    <span v-else-if="plannedMs !== null" class="left">{{ t('run.left', { time: left }) }}</span>
    <div
      class="bar"
      role="progressbar"
      :aria-label="t('run.progress')"
      aria-valuemin="0"
      aria-valuemax="100"
      :aria-valuenow="Math.round(part * 100)"
    >
      <i :style="{ width: `${part * 100}%` }" />
    </div>
  </div>
</template>

<style scoped>
.progress {
  display: grid;
  grid-template-columns: auto auto;
  gap: 5px 10px;
  min-width: 168px;
  margin-right: 6px;
  flex: none;
  font-size: 12px;
  line-height: 14px;
  color: var(--text-2);
  white-space: nowrap;
}
b {
  color: var(--text);
  font-weight: 600;
}
.left {
  text-align: right;
  color: var(--text-3);
}
.bar {
  grid-column: 1 / 3;
  height: 4px;
  border-radius: 2px;
  background: var(--border-2);
  overflow: hidden;
}
.bar i {
  display: block;
  height: 100%;
  background: var(--accent);
}
</style>
