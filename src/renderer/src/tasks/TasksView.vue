<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import type { CommandId } from '../../../shared/app-commands.ts'
import type { TaskRow } from '../../../shared/contract/contract.ts'
import type { ListedTask } from '../../../shared/task/lists/listed-task.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem, Submenu } from '../composables/menu-item.ts'
import { useExamples } from '../composables/use-examples.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import SearchField from '../components/SearchField.vue'
import {
  commandKeys,
  runCommand,
  useCommandItem,
  useCommandItems,
  useCommands,
  type Offer,
} from '../composables/use-commands.ts'
import { useRowsAsSeen } from '../composables/use-rows-as-seen.ts'
import { useSelection } from '../composables/use-selection.ts'
import { useStart } from '../composables/use-start.ts'
import { useTaskActions } from '../composables/use-task-actions.ts'
import { useText } from '../locales/use-text.ts'
import { useTasks } from '../stores/tasks.ts'
import BinLink from './BinLink.vue'
import FirstRun from './FirstRun.vue'
import FolderDialog from './FolderDialog.vue'
import FolderRow from './FolderRow.vue'
import { folderEntries, folderOf } from './folders.ts'
import RunningRow from './RunningRow.vue'
import TaskTableRow from './TaskTableRow.vue'
import { useFolders } from './use-folders.ts'
import { useTaskMenu } from './use-task-menu.ts'
import ReleaseBanner from '../components/ReleaseBanner.vue'
import SuccessorBanner from '../components/SuccessorBanner.vue'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'
import ProjectBar from '../project/ProjectBar.vue'
import { useProjectActions } from '../project/use-project.ts'

/** The task list: running tasks first, then all others grouped by folder. */
const tasks = useTasks()
const actions = useTaskActions()
const { startTogether } = useStart()
const project = useProjectActions()
const router = useRouter()
const { t } = useText()
const filter = ref('')
const examples = useExamples()
const command = useCommandItem()
const taskMenu = useTaskMenu()
const menuOf = (row: TaskRow): (MenuItem | Submenu)[] => taskMenu.menuOf(row, () => askFolder([row.task]))
function newItems(): (MenuItem | Submenu)[] {
  const { recent, canChoose } = tasks.project
  const paths = (recent ?? []).map((path) => ({ label: path, run: () => project.openRecent(path) }))
  return [
    ...(['new-task', 'record', 'new-from-clipboard'] as const).map(command),
    { label: t('first.examples'), items: examples.value },
    ...(canChoose ? [command('open-folder')] : []),
    ...(paths.length > 0 ? [{ label: t('folder.recent'), items: paths }] : []),
  ]
}
const search = useTemplateRef<{ focus: () => void }>('search')

const shown = computed(() => {
  const text = filter.value.trim().toLowerCase()
  if (text === '') return tasks.resting
  return tasks.resting.filter(({ task }) =>
    `${task.spec.name} ${task.file?.path ?? ''} ${folderOf(task.spec)} ${task.spec.mainRequest.method} ${task.spec.mainRequest.url}`
      .toLowerCase()
      .includes(text),
  )
})
const folders = useFolders()
/** While the list is filtered, all folders are open. */
const entries = computed(() => folderEntries(shown.value, filter.value === '' ? folders.closed.value : new Set()))
const { seen, more } = useRowsAsSeen(() => entries.value)
const { selected, isSelected, select, clear } = useSelection(
  () => entries.value.flatMap(({ row }) => row ?? []),
  ({ task }) => task.id,
)
const lastRuns = computed(() => selected.value.flatMap(({ recent }) => recent[0]?.runId ?? []))

async function runTogether(): Promise<void> {
  const chosen = selected.value.map(({ task }) => ({ id: task.id, url: task.spec.request.url }))
  clear()
  await startTogether(chosen)
}

/** The tasks to move while the dialog asks for their folder. */
const moved = ref<readonly ListedTask[]>([])
const isMoving = ref(false)
function askFolder(chosen: readonly ListedTask[]): void {
  moved.value = chosen
  isMoving.value = true
}
async function moveTo(folder: string): Promise<void> {
  await folders.move(moved.value, folder)
  clear()
}
const canCompare = (): boolean => lastRuns.value.length >= 2 && lastRuns.value.length <= 4
const compare = (): unknown => router.push({ name: 'compare', params: { ids: lastRuns.value.join(',') } })
/** The menu of the selected task, if it is the only one. */
const selectedItems = computed((): MenuItem[] => {
  const [row, ...others] = selected.value
  if (row === undefined || others.length > 0) return []
  return menuOf(row).flatMap((item) => ('items' in item ? (item.disabled ? [] : item.items) : item))
})
function ofSelected(id: CommandId): Offer {
  const item = (): MenuItem | undefined => selectedItems.value.find((one) => one.command === id)
  return { run: () => item()?.run(), when: () => item() !== undefined }
}
useCommands({
  find: { run: () => search.value?.focus(), when: () => search.value !== null },
  compare: { run: compare, when: canCompare },
  'try-once': ofSelected('try-once'),
  'hand-over': ofSelected('hand-over'),
  capacity: ofSelected('capacity'),
})
useCommandItems(() => selectedItems.value)
</script>

<template>
  <FirstRun v-if="tasks.loaded && tasks.rows.length === 0 && tasks.project.folder === null" />
  <template v-else>
    <PageHeader :title="t('shell.tasks')">
      <EnvironmentSelect />
      <template v-if="selected.length > 0">
        <CommandButton
          data-testid="delete-tasks"
          :in-menu="selected.length === 1"
          :label="t('tasks.deleteSelected', { count: selected.length })"
          @click="actions.remove(selected.map(({ task }) => task))"
        />
        <CommandButton
          data-testid="move-tasks"
          :label="t('folders.moveTo')"
          @click="askFolder(selected.map(({ task }) => task))"
        />
        <AppButton
          :disabled="!canCompare()"
          :title="t('tasks.compareHint')"
          data-testid="compare-tasks"
          @click="compare"
        >
          {{ t('tasks.compareLast') }}
        </AppButton>
        <CommandButton
          kind="go"
          data-testid="run-together"
          :label="t('tasks.runSelected', { n: selected.length })"
          @click="runTogether"
        />
      </template>
      <template v-else>
        <SearchField ref="search" v-model="filter" :label="t('tasks.filter')" :keys="commandKeys('find')" />
        <template v-if="tasks.loaded">
          <AppButton data-testid="import" @click="runCommand('import')">{{ command('import').label }}</AppButton>
          <div data-testid="new-menu"><ActionMenu opener="go" :label="t('tasks.new')" :items="newItems" /></div>
        </template>
      </template>
    </PageHeader>
    <ReleaseBanner />
    <SuccessorBanner />
    <ProjectBar />
    <div
      v-if="!tasks.loaded && tasks.rows.length === 0"
      class="skeleton"
      role="status"
      :aria-label="t('shell.loading')"
    >
      <i v-for="n in 6" :key="n" />
    </div>
    <div v-else class="list">
      <section v-if="tasks.running.length > 0" class="card" :aria-label="t('shell.running')">
        <RunningRow v-for="row in tasks.running" :key="row.task.id" :row="row" />
      </section>
      <table v-if="shown.length > 0" class="card list-table stacking">
        <thead>
          <tr>
            <th scope="col">
              <span class="sr-only">{{ t('tasks.selection') }}</span>
            </th>
            <th scope="col">
              <span class="sr-only">{{ t('nodes.state') }}</span>
            </th>
            <th scope="col">{{ t('tasks.name') }}</th>
            <th scope="col">{{ t('tasks.load') }}</th>
            <th scope="col">{{ t('tasks.result') }}</th>
            <th scope="col">{{ t('tasks.when') }}</th>
            <th scope="col">{{ t('history.trend') }}</th>
            <th scope="col">
              <span class="sr-only">{{ t('tasks.run') }}</span>
            </th>
          </tr>
        </thead>
        <tbody>
          <template v-for="entry in seen" :key="entry.row?.task.id ?? `folder ${entry.folder}`">
            <FolderRow
              v-if="entry.row === null"
              :name="entry.folder"
              :count="entry.count"
              :is-open="entry.isOpen"
              @toggle="folders.toggle(entry.folder)"
            />
            <TaskTableRow
              v-else
              :row="entry.row"
              :menu-of="menuOf"
              :selected="isSelected(entry.row.task.id)"
              @select="(on) => select(entry.row.task.id, on)"
            />
          </template>
        </tbody>
      </table>
      <div v-if="more" ref="rest" />
      <EmptyState v-if="shown.length === 0 && filter !== ''" :title="t('tasks.none', { text: filter })">
        <AppButton @click="filter = ''">{{ t('tasks.clearFilter') }}</AppButton>
      </EmptyState>
      <EmptyState
        v-else-if="tasks.rows.length + tasks.project.broken.length === 0"
        :title="t('folder.empty')"
        :text="t('folder.emptyText')"
      />
      <BinLink />
    </div>
    <FolderDialog
      v-model:open="isMoving"
      :folders="folders.names.value"
      :current="moved[0] ? folderOf(moved[0].spec) : ''"
      @choose="moveTo"
    />
  </template>
</template>

<style scoped>
.list {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  flex: 1;
  padding-bottom: 16px;
}
.skeleton {
  border: 1px solid var(--border);
  border-radius: var(--radius-card);
  background: var(--surface);
  opacity: 0;
  animation: appear 0s 150ms forwards;
}
i {
  display: block;
  height: 46px;
  border-top: 1px solid var(--border);
  background: linear-gradient(var(--raised), var(--raised)) 14px 50% / 42% 10px no-repeat;
}
i:first-child {
  border-top: 0;
}
@keyframes appear {
  to {
    opacity: 1;
  }
}
</style>
