<script setup lang="ts">
import { computed, ref } from 'vue'
import { hasLifecycle } from '../../../shared/task/steps/steps.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import AppButton from '../components/AppButton.vue'
import AppIcon from '../components/AppIcon.vue'
import { commandKeys, useCommandItem, useCommandItems } from '../composables/use-commands.ts'
import { joinedLoad } from '../../../shared/task/lists/joined-load.ts'
import { durationLabel, durationText } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import FolderDialog from '../tasks/FolderDialog.vue'
import { folderOf, tagsIn } from '../tasks/folders.ts'
import { useFolders } from '../tasks/use-folders.ts'
import { waitingProblems } from './data/data-form.ts'
import type { Draft } from './draft/draft.ts'
import { pairsOf } from './fields/pairs.ts'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'

/** The folder and the name of the task, whether it is saved, and the buttons that try and run it. */
const props = defineProps<{ draft: Draft; trying: boolean; starting: boolean }>()
defineEmits<{ try: []; run: []; runAs: []; stop: [] }>()
const { t, fieldText } = useText()
const { names: folders } = useFolders()
const tagged = computed(() => ({
  tags: Object.fromEntries(props.draft.form.tags.map(({ name, value }) => [name, value])),
}))
const folder = computed(() => folderOf(tagged.value))
const isInSetup = computed(() => props.starting && props.draft.spec !== null && hasLifecycle(props.draft.spec))
const isMoving = ref(false)
function moveTo(name: string): void {
  props.draft.form.tags = pairsOf(tagsIn(name, tagged.value))
}
const commandItem = useCommandItem()
const moving = (): MenuItem => ({ label: t('folders.moveTo'), run: () => (isMoving.value = true) })
const actions = (): MenuItem[] => [commandItem('hand-over'), moving()]
useCommandItems(() => [moving()])
const runLabel = computed(() => {
  const { spec, load, scenario } = props.draft
  if (scenario === undefined) return load === null ? t('tasks.run') : t('editor.run', { duration: durationLabel(load) })
  const durationMs = spec === null ? null : joinedLoad(spec).durationMs
  return durationMs === null ? t('tasks.run') : t('editor.run', { duration: durationText(durationMs) })
})
/**
 * The problem that keeps the task from being saved or, after a click on Run, from running. It is shown in the header
 * because the field with the problem may be on another tab.
 */
const obstacle = computed(() => {
  const { form, showAll, problems, problemAt, saveError } = props.draft
  return waitingProblems(form)[0] ?? (showAll ? problems[0] : problemAt('name')) ?? saveError?.problems[0]
})
const saved = computed(() => {
  const { document, problems, state, removals } = props.draft
  const isHeldBack = Boolean(document?.error) || document?.lacksSecrets === true || removals.undecided.length > 0
  if (isHeldBack || state === 'conflict' || state === 'gone') return t('editor.notSaved')
  return t(problems.length > 0 && state === 'edited' ? 'editor.draft' : `editor.${state}`)
})
</script>

<template>
  <header>
    <h1 class="sr-only">{{ draft.form.name || t('editor.new') }}</h1>
    <template v-if="folder">
      <button type="button" class="folder truncate" :title="t('folders.title')" @click="isMoving = true">
        {{ folder }}
      </button>
      <span class="dim" aria-hidden="true">/</span>
    </template>
    <FolderDialog v-model:open="isMoving" :folders="folders" :current="folder" @choose="moveTo" />
    <input
      v-model="draft.form.name"
      class="name"
      :placeholder="t('editor.namePlaceholder')"
      :aria-label="t('editor.name')"
      data-path="name"
      @change="draft.touch('name')"
    />
    <span v-if="obstacle" class="obstacle" role="alert" :title="fieldText(obstacle, 'message')">
      {{ fieldText(obstacle, 'message') }}
    </span>
    <span
      v-else
      class="saved"
      role="status"
      :title="draft.saveError ? fieldText(draft.saveError, 'message') : undefined"
    >
      {{ saved }}
    </span>
    <div class="grow" />
    <slot />
    <ActionMenu :label="t('editor.actions')" :items="actions" />
    <EnvironmentSelect />
    <AppButton :keys="commandKeys('try-once')" :aria-disabled="trying" data-testid="try-button" @click="$emit('try')">
      {{ t(trying ? 'editor.trying' : 'editor.tryOnce') }}
    </AppButton>
    <AppButton v-if="isInSetup" kind="stop" :keys="commandKeys('stop')" data-testid="stop-setup" @click="$emit('stop')">
      {{ t('run.stop') }}
    </AppButton>
    <div class="run">
      <AppButton
        kind="go"
        :keys="commandKeys('run')"
        :disabled="starting"
        data-testid="run-button"
        @click="$emit('run')"
      >
        {{ runLabel }}
      </AppButton>
      <AppButton
        kind="go"
        aria-haspopup="dialog"
        :aria-label="t('runAs.open')"
        :title="t('runAs.open')"
        :disabled="isInSetup"
        data-testid="run-as"
        @click="$emit('runAs')"
      >
        <AppIcon name="chevron" :size="14" />
      </AppButton>
    </div>
  </header>
</template>

<style scoped>
header {
  display: flex;
  align-items: center;
  gap: 8px;
  flex: none;
  min-height: 66px;
}
@media (max-width: 1000px) {
  header {
    flex-wrap: wrap;
    justify-content: flex-end;
    padding: 10px 0 17px;
  }
}
.name {
  flex: 0 1 auto;
  min-width: 60px;
  max-width: min(480px, 100%);
  field-sizing: content;
  margin-left: -7px;
  padding: 3px 6px;
  border: 1px solid transparent;
  border-radius: var(--radius-control);
  background: none;
  font-size: 16px;
  line-height: 22px;
  font-weight: 600;
  letter-spacing: -0.01em;
  outline: none;
}
.name:hover {
  border-color: var(--border-2);
}
.name:focus {
  border-color: var(--accent);
  background: var(--field);
}
.folder {
  flex: 0 1 auto;
  max-width: 180px;
  border-radius: var(--radius-control);
  color: var(--text-2);
}
.folder:hover {
  color: var(--text);
}
.run {
  display: flex;
  gap: 1px;
}
.run > :first-child {
  border-start-end-radius: 0;
  border-end-end-radius: 0;
}
.run > :last-child {
  padding: 0 6px;
  border-start-start-radius: 0;
  border-end-start-radius: 0;
}
.saved {
  color: var(--text-3);
}
.obstacle {
  flex: 0 20 auto;
  min-width: 0;
  overflow: hidden;
  color: var(--bad);
  text-overflow: ellipsis;
  white-space: nowrap;
}
.grow {
  flex: 1;
}
</style>
