<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { listedTimeText } from '../../../shared/results/views/listed-time.ts'
import type { TaskRow } from '../../../shared/contract/contract.ts'
import AppButton from '../components/AppButton.vue'
import NameCell from '../components/NameCell.vue'
import PickCell from '../components/PickCell.vue'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem, Submenu } from '../composables/menu-item.ts'
import StateMark from '../components/StateMark.vue'
import TrendLine from './TrendLine.vue'
import { scenariosText } from '../labels/scenario-load.ts'
import { taskLoadText } from '../labels/task-text.ts'
import { ago, moment } from '../labels/time-text.ts'
import { taskState } from '../labels/run-state.ts'
import { useNow } from '../composables/use-now.ts'
import { useStart } from '../composables/use-start.ts'
import { useText } from '../locales/use-text.ts'
import { useTasks } from '../stores/tasks.ts'
import { isSameVariant } from '../../../shared/task/load/load-variant.ts'
import { writtenIterations } from '../../../shared/task/load/load.ts'

const props = defineProps<{ row: TaskRow; selected: boolean; menuOf: (row: TaskRow) => (MenuItem | Submenu)[] }>()
defineEmits<{ select: [on: boolean] }>()
const router = useRouter()
const { start } = useStart()
const tasks = useTasks()
const now = useNow(30_000)
const { t, fieldText, language } = useText()

const task = computed(() => props.row.task)
const canMove = computed(() => tasks.project.folder !== null && task.value.file === undefined)
const last = computed(() => props.row.recent[0])
const state = computed(() => taskState(task.value.status, last.value))
/** Of the newest run that has one. */
const time = computed(() => props.row.recent.flatMap((run) => run.time ?? []).find(({ ms }) => ms !== null))
const trend = computed(() =>
  props.row.recent
    .filter(
      (run, _, [newest]) =>
        run.environment === newest!.environment && isSameVariant(run.variant ?? {}, newest!.variant ?? {}),
    )
    .flatMap((run) => run.time ?? [])
    .filter(({ percentile }) => percentile === time.value?.percentile)
    .map(({ ms }) => ms)
    .reverse(),
)
const open = (): unknown => router.push({ name: 'task', params: { id: task.value.id } })
const load = computed(() => {
  const { spec, file } = task.value
  // The list executes no script, so it does not know its options.
  if (spec.script !== undefined && writtenIterations(spec.load) === 1) {
    if (file !== undefined) return t('folder.ofScript')
    if (!spec.script.hasOptions && spec.joinedLoad === undefined) return t('load.ofScript')
  }
  return spec.joinedLoad ? scenariosText(spec.joinedLoad, spec.unit, t) : taskLoadText(spec.load, spec.unit, t)
})
</script>

<template>
  <tr data-testid="task-row" @click="open">
    <PickCell
      :selected="selected"
      :label="t('tasks.select', { name: task.spec.name })"
      @select="(on) => $emit('select', on)"
    />
    <td class="state"><StateMark :shape="state.shape" :tone="state.tone" :label="t(state.key)" /></td>
    <NameCell
      class="name"
      :name="task.spec.name"
      :to="{ name: 'task', params: { id: task.id } }"
      :contents="task.spec"
      :place="canMove ? t('folder.notInFolder') : task.file?.path"
    />
    <td class="load truncate" :title="load">{{ load }}</td>
    <td class="result truncate" :title="task.reason === null ? undefined : fieldText(task, 'reason')">
      <template v-if="last">
        <span :class="state.tone">{{ t(state.key) }}</span>
        <span v-if="last.time && last.p99 !== null" class="dim"> · {{ listedTimeText(last.time) }}</span>
      </template>
      <span v-else class="dim">{{ t('tasks.notRun') }}</span>
    </td>
    <td class="dim" :title="last ? moment(last.startedAt, language) : undefined">
      {{ last ? ago(last.startedAt, now, language) : '' }}
    </td>
    <td>
      <TrendLine v-if="time && trend.length > 1" :values="trend" :label="t('tasks.trend', { stat: time.percentile })" />
    </td>
    <td class="actions">
      <AppButton small @click.stop="start(task.id, task.spec.request.url)">{{ t('tasks.run') }}</AppButton>
      <ActionMenu :label="t('tasks.more', { name: task.spec.name })" :items="() => menuOf(row)" />
    </td>
  </tr>
</template>

<style scoped>
tr:hover {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
td {
  height: 46px;
}
.state {
  width: 30px;
  padding-right: 0;
}
.name {
  width: 32%;
}
/* In a small window, these columns shrink together with the name column. */
.load,
.result {
  width: 28%;
  max-width: 0;
}
.actions {
  width: 1%;
  padding-right: 8px;
  text-align: right;
}
.actions > * {
  vertical-align: middle;
}
</style>
