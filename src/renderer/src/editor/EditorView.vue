<script setup lang="ts">
import { computed, nextTick, onBeforeUnmount, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import { asAppError } from '../../../shared/errors.ts'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useReadRecording } from '../composables/use-read-recording.ts'
import { useStart } from '../composables/use-start.ts'
import { codeErrorInQuery, type CodeError } from '../labels/code-error.ts'
import { useTaskActions } from '../composables/use-task-actions.ts'
import { useText } from '../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import ThresholdSettings from './ThresholdSettings.vue'
import { attachFiles, isDataFile } from './data/attached-files.ts'
import { createDraft } from './draft/draft.ts'
import EditorHeader from './EditorHeader.vue'
import { provideFieldProblems } from './fields/field-problems.ts'
import VariableMenu from './fields/VariableMenu.vue'
import GapStrip from './strips/GapStrip.vue'
import IdStrip from './strips/IdStrip.vue'
import ImportStrip from './import/ImportStrip.vue'
import { useImport } from './import/use-import.ts'
import LoadSettings from './LoadSettings.vue'
import { provideRenaming } from './names/rename.ts'
import RequestPage from './RequestPage.vue'
import { showCodeError } from './show-code-error.ts'
import { namesOfCode } from './step-code/code-names.ts'
import { namesKnownAt } from './steps/step-order.ts'
import type { ScenarioForm } from './scenarios/scenario-form.ts'
import TreeAndForm from './TreeAndForm.vue'
import UndoButtons from '../components/UndoButtons.vue'
import { useTree } from './use-tree.ts'
import ScriptCard from './script/ScriptCard.vue'
import ScriptOptions from './ScriptOptions.vue'
import ScriptVariablesCard from './script/ScriptVariablesCard.vue'
import { useExportCommands } from './use-export-commands.ts'
import { usePartCommands } from './use-part-commands.ts'
import { useScript } from './use-script.ts'
import { variableNames } from './draft/task-form.ts'
import TaskPages from './TaskPages.vue'
import { useAttempt } from './try/use-attempt.ts'
import ReleaseBanner from '../components/ReleaseBanner.vue'
import SuccessorBanner from '../components/SuccessorBanner.vue'
import DocumentBanner from '../components/DocumentBanner.vue'
import BrokenFiles from '../project/BrokenFiles.vue'
import ScriptAttempt from './try/ScriptAttempt.vue'
import { createReads } from '../stores/reads.ts'
import LoadedServers from '../components/LoadedServers.vue'
import type { LoadVariant } from '../../../shared/task/load/load-variant.ts'
import RunOptions from './RunOptions.vue'
import { useEnvironments } from '../stores/environments.ts'
import type { Preview } from '../../../shared/task/preparation.ts'
import RemovalStrip from './strips/RemovalStrip.vue'
import { useUndo } from './draft/use-undo.ts'
import WarningStrip from './strips/WarningStrip.vue'

/** The task editor: a script, or steps and the settings that they share. Changes are saved automatically. */
const props = defineProps<{ id: string | null }>()
/** Number of Vue ticks to wait for a field to appear in a newly opened tab. */
const TICKS_TO_OPEN = 4
const [tasks, notices, route, router, { start }] = [useTasks(), useNotices(), useRoute(), useRouter(), useStart()]
const text = useText()
const { t } = text
const draft = createDraft()
provideFieldProblems(draft)
provideRenaming(draft.form)
const script = useScript(draft)
const imports = useImport(
  draft,
  () => draft.state === 'new',
  (imported, wasNew) => {
    const undo = draft.fill(imported, wasNew)
    script.restart()
    return undo
  },
)
const { attempt, trying, tryOnce, forgetAttempt } = useAttempt()
/** The scenario that was tried last. Its responses are hidden while another scenario is selected. */
const tried = shallowRef<ScenarioForm>()
const shownAttempt = computed(() => (tried.value?.name === draft.scenario?.name ? attempt.value : null))
const { tree, triedRows, expectPath, revealRow } = useTree(draft, attempt)
const history = useUndo(draft, tree)
const notes = useTemplateRef<{ focus: () => void }>('notes')
const preview = shallowRef<Preview | null>(null)
const readRecording = useReadRecording()
const { handOver } = useTaskActions()
const starting = ref(false)
const environments = useEnvironments()
const isChoosingLoad = ref(false)
/** Why the task cannot be opened. */
const missing = ref<string | null>(null)
const root = useTemplateRef<HTMLElement>('root')
const broken = computed(() => tasks.project.broken.filter(({ id }) => id === draft.id))
const reads = createReads()
let opened = Promise.resolve()

watch(
  () => props.id,
  (id) => {
    if (id === null || id !== draft.id || draft.isLoading) opened = open(id)
  },
  { immediate: true },
)
// When a new task is first saved, puts its id into the route, unless the user has moved on to another task.
watch(
  () => draft.id,
  (id, former) => {
    const isLeft = former === null && props.id !== null
    if (id !== null && id !== props.id && !isLeft) void router.replace({ name: 'task', params: { id } })
  },
)
// The user asked for another new task. The current one is saved first, or stays open if it is incomplete.
watch(
  () => route.query.again,
  async (again) => {
    if (again !== undefined && (await imports.leaveForNew()) === null) await jumpTo(draft.taskPath('request.url'))
  },
)
// Imports what is pasted or dropped outside the editor while a new task, or the task to update, is open.
watch(
  () => tasks.pasted,
  async (pasted) => {
    if (pasted === null || draft.isLoading || props.id !== draft.id || draft.id !== (pasted.updates ?? null)) return
    if (draft.id !== null || draft.state === 'new') importPasted()
    // What the new task has so far is saved, or else set aside.
    else if ((await imports.leaveForNew()) === null) opened = open(null)
  },
)
onBeforeUnmount(() => void draft.leave())
useCommands({
  run: () => void whenOpen(run),
  'try-once': () => void whenOpen(sendOnce),
  'run-as': () => void whenOpen(chooseLoad),
  'hand-over': () => void whenOpen(() => whenSaved(handOver)),
  stop: { run: stopStarting, when: () => starting.value },
  'edit-url': () => void whenOpen(() => jumpTo(draft.taskPath('request.url'))),
})
usePartCommands(draft, tree, jumpTo)
useExportCommands(draft, whenSaved)

/** A key can be pressed before the task has arrived. */
async function whenOpen(action: () => Promise<void>): Promise<void> {
  const { id } = props
  if (draft.isLoading) await opened.then(() => nextTick())
  if (id === props.id && root.value !== null) await action()
}

async function open(id: string | null): Promise<void> {
  imports.forget()
  forgetAttempt()
  reads.outdate()
  const isOpen = await reads.read(
    draft.open(id, tasks.pasted !== null),
    () => (missing.value = null),
    (error) => (missing.value = text.fieldText(asAppError(error), 'message')),
  )
  if (!isOpen) return
  script.restart()
  if (route.query.focus === 'thresholds') draft.page = 'load'
  else if (!importPasted() && draft.form.script === null && draft.request.url === '')
    void jumpTo(draft.taskPath('request.url'))
  const codeError = codeErrorInQuery(route.query)
  if (codeError !== null) {
    showCode(codeError)
    await router.replace({ query: {} })
  }
  if (route.query.try !== '1') return
  // Removes the query, so that Reload and Back do not send the request again.
  await router.replace({ query: {} })
  await sendOnce()
}

/** Returns false if nothing was pasted. */
function importPasted(): boolean {
  const { pasted } = tasks
  if (pasted === null) return false
  tasks.pasted = null
  imports.accept(pasted)
  return true
}

/** Opens an imported HAR file on the recording screen. The task saved there replaces the imported task. */
async function findValues(file: File): Promise<void> {
  const id = await draft.flush().catch(() => null)
  await readRecording(file, imports.intoNewTask() ? id : null)
}

function run(variant: LoadVariant = {}): Promise<void> {
  return whenSaved((id) =>
    start(id, draft.workload.steps[0]?.request.url ?? '', { ...environments.choice, ...variant }),
  )
}

function chooseLoad(): Promise<void> {
  return whenSaved(() => (isChoosingLoad.value = true))
}

async function whenSaved(action: (id: string) => unknown): Promise<void> {
  if (!(await applyText()) || starting.value || !isComplete()) return
  if (draft.removals.undecided.length > 0) return notes.value?.focus()
  starting.value = true
  await script.settled()
  if (script.problems.length > 0) {
    starting.value = false
    return void jumpTo('script')
  }
  try {
    const id = await draft.flush()
    if (id === null) notices.show({ level: 'warn', text: t('editor.chooseFirst') }, UNDO_MS)
    else await action(id)
  } catch (error) {
    notices.showError(error)
    const [refused] = draft.saveError?.problems ?? []
    if (refused !== undefined) void jumpTo(refused.path)
  }
  starting.value = false
}

/** Applies what was typed in the YAML view. If that is not possible, shows it and returns false. */
async function applyText(): Promise<boolean> {
  if (draft.form.typed !== null) await draft.flush().catch(() => null)
  if (draft.form.typed !== null) draft.page = 'yaml'
  return draft.form.typed === null
}

/** Stops a task during its setup, when it has no run to show yet. */
function stopStarting(): void {
  if (starting.value && draft.id !== null) void tasks.stop(draft.id).catch(notices.showError)
}

/** Sends one test iteration. */
async function sendOnce(): Promise<void> {
  await script.settled()
  if (script.problems.length > 0) return jumpTo('script')
  // A saved script of a project can open all files of its folder, and masks get the saved secrets. The header shows a save that fails.
  const isAhead = draft.form.script !== null || draft.form.masksOf !== draft.document?.base.version
  if (isAhead && draft.id !== null) await draft.flush().catch(() => null)
  if (!(await applyText()) || trying.value || !isComplete() || draft.spec === null) return
  draft.page = 'request'
  if (tried.value !== draft.scenario) attempt.value = null
  tried.value = draft.scenario
  expectPath(draft.spec)
  await tryOnce(draft.spec, draft.id, draft.scenario?.name)
}

/** Returns whether the task is valid. If it is not, shows all problems and jumps to the first. */
function isComplete(): boolean {
  if (draft.spec !== null) return true
  draft.showAll = true
  void jumpTo(draft.problems[0]?.path ?? '')
  return false
}

/**
 * Focuses the field for a path in the task, or else the field for a parent path. In a name field the text is selected,
 * so that typing replaces it.
 */
async function jumpTo(taskPath: string): Promise<void> {
  const path = draft.reveal(taskPath)
  revealRow(path)
  const fields = (): HTMLElement[] => [...(root.value?.querySelectorAll<HTMLElement>('[data-path]') ?? [])]
  let field: HTMLElement | undefined
  // The fields of a newly opened tab appear a few ticks later.
  for (let tick = 0; tick < TICKS_TO_OPEN && field === undefined; tick++) {
    await nextTick()
    field = fields().find(({ dataset }) => dataset.path === path)
  }
  field ??= fields().find(({ dataset }) => dataset.path && path.startsWith(dataset.path))
  field?.focus()
  field?.scrollIntoView({ block: 'nearest' })
  if (field instanceof HTMLInputElement && path.endsWith('.name')) field.select()
}

function showCode(error: CodeError): void {
  if (!showCodeError(draft, error)) return void notices.show({ level: 'warn', text: t('stepCode.gone') })
  const block = tree.rows.value.find(({ node }) => node === draft.markedLine?.holder)
  if (block !== undefined) tree.select(block.key)
  else if (draft.page === 'request') tree.showStep()
}

/** Attaches data files that are dropped outside the Data tab, and files that the script imports or opens. */
async function drop(event: DragEvent): Promise<void> {
  const files = [...(event.dataTransfer?.files ?? [])]
  if (event.defaultPrevented || files.length === 0) return
  if (draft.form.script !== null) {
    if (script.names(files)) {
      event.preventDefault()
      await script.addFiles(files).catch(notices.showError)
    }
    return
  }
  if (!files.every(isDataFile)) return
  event.preventDefault()
  draft.page = 'data'
  for (const refusal of await attachFiles(draft.form.data, files, text))
    notices.show({ level: 'bad', text: `${refusal.file}: ${refusal.text}` })
}
</script>

<template>
  <EmptyState v-if="missing" :title="t('editor.missing')" :text="missing">
    <AppButton @click="router.push({ name: 'tasks' })">{{ t('history.toTasks') }}</AppButton>
  </EmptyState>
  <div v-else-if="!draft.isLoading" ref="root" class="editor" @drop="drop">
    <EditorHeader
      :draft="draft"
      :trying="trying"
      :starting="starting"
      @try="sendOnce"
      @run="run()"
      @run-as="chooseLoad"
      @stop="stopStarting"
      ><UndoButtons :history="history"
    /></EditorHeader>
    <LoadedServers
      :id="script.problems.length > 0 ? null : draft.id"
      class="servers"
      :is-shown="imports.notes.include"
      @read="preview = $event"
    />
    <RunOptions v-if="isChoosingLoad && draft.id" :id="draft.id" @run="run" @close="isChoosingLoad = false" />
    <ReleaseBanner />
    <SuccessorBanner />
    <DocumentBanner
      v-if="draft.document"
      :edited="draft.document"
      :name="draft.changedPath ?? (draft.form.name || t('editor.task'))"
      :is-unreadable="broken.length > 0"
    />
    <BrokenFiles :files="broken" />
    <ImportStrip
      v-if="imports.reported.value"
      :imported="imports.reported.value"
      :can-undo="imports.canUndo.value"
      :notes="imports.notes"
      :kept-thresholds="imports.keptThresholds.value"
      :lost-settings="imports.lostSettings.value"
      @replace="imports.replace"
      @undo="imports.undo"
      @close="imports.close"
      @find-values="findValues"
    />
    <GapStrip :draft="draft" />
    <IdStrip :draft="draft" />
    <div v-if="draft.form.script !== null" class="columns">
      <div class="column source">
        <ScriptCard :script="draft.form.script" :problems="script.problems" />
        <ScriptAttempt
          v-if="attempt && tried === draft.scenario"
          :attempt="attempt"
          :trying="trying"
          @close="forgetAttempt"
        />
      </div>
      <div class="column">
        <TreeAndForm v-if="draft.scenario" :draft="draft" :tree="tree" />
        <LoadSettings :draft="draft" />
        <ThresholdSettings :draft="draft" />
        <ScriptVariablesCard :script="draft.form.script" />
        <ScriptOptions :draft="draft" />
      </div>
    </div>
    <template v-else>
      <TaskPages :draft="draft">
        <TreeAndForm
          :draft="draft"
          :tree="tree"
          :tried="trying ? undefined : triedRows"
          :result="shownAttempt?.result"
          @jump="jumpTo"
        >
          <RequestPage
            :draft="draft"
            :attempt="shownAttempt"
            :trying="trying"
            @import="imports.paste"
            @try="sendOnce"
            @jump="jumpTo"
            @show-code="showCode"
          /> </TreeAndForm
      ></TaskPages>
      <VariableMenu
        :names="variableNames(draft.form, draft.scenario)"
        :extracted="namesKnownAt(draft.workload, tree.current.value?.node ?? null)"
        :of-code="
          () => ({ names: namesOfCode(draft.form, draft.scenario), isPostman: draft.step.postman !== undefined })
        "
      />
    </template>
    <div class="notes">
      <RemovalStrip ref="notes" :draft="draft" :history="history" />
      <WarningStrip :draft="draft" :preview="preview" :tried="shownAttempt?.result" @jump="jumpTo" />
    </div>
  </div>
</template>

<style scoped>
.editor {
  display: flex;
  flex: 1 0 auto;
  flex-direction: column;
  padding-bottom: 14px;
}
/* In the free space at the bottom of the header. */
.servers {
  margin: -18px 0 10px;
}
/* Below the fields, so that these do not move when a note comes or goes. */
.notes {
  position: sticky;
  bottom: 0;
  z-index: 1;
  flex: none;
  background: var(--bg);
}
.notes:has(section) {
  margin-bottom: -6px;
  padding-bottom: 6px;
}
.columns {
  flex: 1;
  display: grid;
  grid-template-columns: minmax(0, 1fr) 420px;
  gap: var(--gap);
}
.column {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  min-width: 0;
}
.source {
  max-height: max(480px, 100vh - 130px);
}
@media (max-width: 1240px) {
  .columns {
    grid-template-columns: minmax(0, 1fr) 360px;
  }
}
@media (max-width: 1000px) {
  .columns {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
