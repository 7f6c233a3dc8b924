<script setup lang="ts">
import { contentsOfTask } from '../../../shared/task/lists/listed-task.ts'
import { computed, ref } from 'vue'
import { useRouter } from 'vue-router'
import { elapsed, latency, percent } from '../../../shared/format.ts'
import type { Run } from '../../../shared/results/run.ts'
import { listedLoadText } from '../../../shared/overview/listed-load.ts'
import { searchIdOf } from '../../../shared/results/views/history-entries.ts'
import NameCell from '../components/NameCell.vue'
import PickCell from '../components/PickCell.vue'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import StateMark from '../components/StateMark.vue'
import { moment } from '../labels/time-text.ts'
import { runState } from '../labels/run-state.ts'
import { tagTexts } from '../labels/task-text.ts'
import { useCommandItems } from '../composables/use-commands.ts'
import { canRestoreTask, useRestoreTask } from '../composables/use-restore-task.ts'
import { useReport } from '../composables/use-run-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import NoteEditor from './NoteEditor.vue'
import { isOwnLoad, tagsWith, variantName, variantOf } from '../../../shared/task/load/load-variant.ts'
import { headlineFailureRate } from '../../../shared/results/failed-requests.ts'

/** `hasCommands`: the palette lists its menu. */
const props = defineProps<{ run: Run; selected: boolean; hasCommands: boolean }>()
const emit = defineEmits<{ select: [on: boolean]; remove: []; share: [] }>()
const [runs, notices, router] = [useRuns(), useNotices(), useRouter()]
const { t, sentenceText, language } = useText()
const [save, restoreTask] = [useReport(), useRestoreTask()]
const state = computed(() => runState(props.run))
const noting = ref(false)
const ended = computed(() => props.run.endedAt !== null)
const open = (): unknown => router.push({ name: 'run', params: { id: props.run.id } })
const reportErrors = (change: Promise<void>): void => void change.catch(notices.showError)
const SEARCH_TAGS = /^capacity(?:_search)?=/
const isLevel = computed(() => searchIdOf(props.run) !== undefined)
const load = computed(() => listedLoadText(props.run, t))
const time = computed(() => props.run.headline?.time)
const tags = computed(() => {
  const variant = variantOf(props.run.spec)
  const own = tagTexts({ tags: tagsWith(props.run.tags, {}) }).filter((tag) => !isLevel.value || !SEARCH_TAGS.test(tag))
  return isOwnLoad(variant) ? own : [sentenceText(variantName(variant)), ...own]
})
const menu = computed<MenuItem[]>(() => [
  { label: t('tasks.open'), run: () => void open() },
  { label: t('history.report'), command: 'report', disabled: !ended.value, run: () => void save([props.run.id]) },
  { label: t('share.menu'), command: 'share', focuses: true, disabled: !ended.value, run: () => emit('share') },
  {
    label: t(props.run.baseline === true ? 'history.unsetBaseline' : 'history.setBaseline'),
    command: 'baseline',
    disabled: !ended.value,
    run: () => reportErrors(runs.setBaseline(props.run, props.run.baseline !== true)),
  },
  {
    label: t(props.run.pinned === true ? 'history.unpin' : 'history.pin'),
    run: () => reportErrors(runs.annotate(props.run.id, { pinned: props.run.pinned !== true })),
  },
  {
    label: t('restore.command'),
    command: 'restore-task',
    disabled: !canRestoreTask(props.run),
    run: () => void restoreTask(props.run),
  },
  { label: t('history.note'), focuses: true, run: () => (noting.value = true) },
  { label: t('history.delete'), danger: true, disabled: !ended.value, run: () => emit('remove') },
])
useCommandItems(() => (props.hasCommands ? menu.value : []))
</script>

<template>
  <tr
    :data-testid="isLevel ? 'level-row' : 'history-row'"
    :class="{ level: isLevel }"
    :title="run.sentence ? sentenceText(run.sentence) : undefined"
    @click="open"
  >
    <PickCell
      :selected="selected"
      :label="t('history.select', { time: moment(run.startedAt, language) })"
      @select="(on) => emit('select', on)"
    />
    <td>
      <StateMark :shape="state.shape" :tone="state.tone" :label="t(state.key)" />{{ ' ' }}
      <span :class="state.tone">{{ t(state.key) }}</span>
    </td>
    <NameCell
      class="name"
      :name="isLevel && load ? load : run.taskName"
      :to="{ name: 'run', params: { id: run.id } }"
      :contents="contentsOfTask(run.spec)"
    >
      <span v-if="run.baseline || run.environment || run.pinned || run.note || tags.length > 0" class="truncate marks"
        ><b v-if="run.baseline">★ {{ t('history.baseline') }}</b><b v-if="run.pinned">⚑ {{ t('history.pinned') }}</b
        ><i v-if="run.environment">{{ t('environments.named', { name: run.environment }) }}</i
        ><i v-for="tag in tags" :key="tag">{{ tag }}</i>{{ run.note }}</span
      >
    </NameCell>
    <td>{{ moment(run.startedAt, language) }}</td>
    <td class="number" :data-label="t('history.duration')">{{ elapsed(run.headline?.durationMs ?? null) }}</td>
    <td class="number" :title="load.includes(' / ') ? t('history.achieved') : undefined">{{ load || '–' }}</td>
    <td class="number">
      <span v-if="time && time.ms !== null" class="dim">{{ `p${time.percentile} ` }}</span
      >{{ latency(time?.ms ?? null) }}
    </td>
    <td class="number" :data-label="t('tile.failedIterations')">
      {{ percent(run.headline && headlineFailureRate(run.headline)) }}
    </td>
    <td class="menu"><ActionMenu :label="t('history.more')" :items="() => menu" /></td>
  </tr>
  <tr v-if="noting">
    <td colspan="9"><NoteEditor :run="run" @done="noting = false" /></td>
  </tr>
</template>

<style scoped>
tr:hover {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
td {
  height: 46px;
  padding-block: 5px;
}
.name {
  width: 34%;
}
.level {
  background: color-mix(in srgb, var(--raised) 40%, transparent);
}
.level .name {
  padding-left: 32px;
}
.menu {
  width: 1%;
  padding-right: 8px;
}
.marks {
  display: block;
  line-height: 16px;
  color: var(--text-2);
  font-size: 12px;
}
.marks b {
  margin-right: 8px;
  font-weight: 600;
}
.marks i {
  margin-right: 6px;
  padding: 0 5px;
  border-radius: 3px;
  background: var(--raised);
  font-style: normal;
}
</style>
