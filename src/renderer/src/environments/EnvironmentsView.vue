<script setup lang="ts">
import { computed, onMounted, ref, shallowRef, useTemplateRef, watch } from 'vue'
import { onBeforeRouteLeave } from 'vue-router'
import type { Environment } from '../../../shared/environments/environment.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import BannerLine from '../components/BannerLine.vue'
import DialogBox from '../components/DialogBox.vue'
import EmptyState from '../components/EmptyState.vue'
import FilePicker from '../components/FilePicker.vue'
import PageHeader from '../components/PageHeader.vue'
import { useCommandItems } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { hasDrafts } from '../stores/documents/drafts.ts'
import { useEnvironments } from '../stores/environments.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { createReads } from '../stores/reads.ts'
import { remember, remembered } from '../stores/remembered.ts'
import { useEditedEnvironments, type EditedEnvironment } from './edited-environments.ts'
import { environmentKey } from './environment-source.ts'
import EnvironmentForm from './EnvironmentForm.vue'
import { chosenText } from '../../../shared/text-encoding.ts'

/** Lists the environments and edits one of them. Edits are also saved when the user goes elsewhere. */
const [store, documents, notices] = [useEnvironments(), useEditedEnvironments(), useNotices()]
const { t, messageText } = useText()
const SHOWN_KEY = 'stampede.environment.shown'
const shown = shallowRef<EditedEnvironment | null>(null)
const isDeleting = ref(false)
const picker = useTemplateRef<{ open: () => void }>('picker')
const opening = createReads()
/** The stored environments, and the shown one if it is new or gone. */
const listed = computed((): Environment[] => {
  const name = shown.value?.source.name
  return name === undefined || store.all.some((one) => one.name === name) ? store.all : [...store.all, { name }]
})
const hasDraft = (name: string): boolean =>
  name === shown.value?.source.name ? shown.value.edited.isEdited : hasDrafts(environmentKey(store.list, name))

watch(
  () => shown.value?.source.name,
  (name) => name === undefined || remember(SHOWN_KEY, name),
)
watch(
  () => store.list,
  (now, before) => {
    if (now.folder !== before.folder) shown.value = null
    showFirst()
  },
)
onMounted(() => void store.load().then(showFirst, notices.showError))
onBeforeRouteLeave(saveEdits)
useCommandItems(() =>
  store.all.map(({ name }) => ({ label: t('environments.named', { name }), run: () => void show(name) })),
)

/** The environment that the user has left with a draft comes first, even if it is new or gone. */
function showFirst(): void {
  if (shown.value !== null) return
  const drafted = [remembered(SHOWN_KEY) ?? '', ''].find(hasDraft)
  const name = drafted ?? (store.all.find((one) => one.name === store.selected) ?? store.all[0])?.name
  if (name !== undefined) void documents.open(name).then((one) => (shown.value ??= one))
}
/** What cannot be saved stays a draft, and so does what lacks a secret. */
async function saveEdits(): Promise<void> {
  const edited = shown.value?.edited
  if (edited?.isEdited !== true) return
  const { name, variables, secrets } = edited.value
  if (![...variables, ...secrets].some(({ isLost }) => isLost) && (await edited.save().catch(() => false))) return
  notices.show({ level: 'warn', text: t('environments.staysDraft', { name: name || t('environments.new') }) }, UNDO_MS)
}
async function show(name: string): Promise<void> {
  if (name === shown.value?.source.name) return
  await opening.read(
    saveEdits().then(() => documents.open(name)),
    (one) => (shown.value = one),
  )
}
async function importFiles(files: File[]): Promise<void> {
  for (const file of files) await chosenText(file).then(store.importPostman).then(show, notices.showError)
}
async function remove(): Promise<void> {
  isDeleting.value = false
  await documents.remove(shown.value!).then(() => (shown.value = null), notices.showError)
  showFirst()
}
</script>

<template>
  <PageHeader :title="t('shell.environments')">
    <template #beside>
      <span class="dim">{{ store.list.file ?? t('environments.onMachine') }}</span>
    </template>
    <FilePicker ref="picker" accept=".json" multiple :aria-label="t('environments.import')" @choose="importFiles" />
    <CommandButton
      :disabled="store.list.error !== null"
      :subject="t('shell.environments')"
      :label="t('environments.import')"
      @click="picker?.open()"
    />
    <CommandButton
      :disabled="store.list.error !== null"
      data-testid="environment-new"
      :label="t('environments.new')"
      @click="show('')"
    />
  </PageHeader>
  <BannerLine
    v-if="store.list.error"
    class="broken"
    icon="warn"
    tone="warn"
    :lead="messageText(store.list.error)"
    :rest="t('environments.mendFile')"
  />
  <EmptyState v-else-if="listed.length === 0" :title="t('environments.empty')" :text="t('environments.emptyText')" />
  <div v-if="shown !== null" v-show="!store.list.error || shown.edited.isEdited" class="page">
    <ul class="card">
      <li v-for="{ name, target } in listed" :key="name">
        <button type="button" :aria-current="name === shown.source.name" @click="show(name)">
          <b>{{ name || t('environments.new') }}</b>
          <small v-if="target">{{ target }}</small>
          <small v-if="hasDraft(name)" class="draft">{{ t('environments.notSaved') }}</small>
        </button>
      </li>
    </ul>
    <EnvironmentForm :key="shown.key" :environment="shown" @remove="isDeleting = true" />
  </div>
  <DialogBox
    v-model:open="isDeleting"
    :title="t('environments.deleteTitle', { name: shown?.source.name ?? '' })"
    :width="420"
  >
    <p>{{ t('environments.deleteText') }}</p>
    <div class="answers">
      <AppButton @click="isDeleting = false">{{ t('environments.keep') }}</AppButton>
      <AppButton kind="stop" @click="remove">{{ t('environments.delete') }}</AppButton>
    </div>
  </DialogBox>
</template>

<style scoped>
.page {
  display: grid;
  grid-template-columns: minmax(140px, 1fr) minmax(0, 3.5fr);
  align-items: start;
  gap: var(--gap);
  padding-bottom: 16px;
}
.broken {
  margin-bottom: var(--gap);
}
ul {
  padding: 4px;
}
li button {
  display: grid;
  width: 100%;
  padding: 8px 10px;
  border-radius: var(--radius-control);
  text-align: left;
  overflow-wrap: anywhere;
}
li button:is(:hover, [aria-current='true']) {
  background: var(--raised);
}
b {
  font-weight: 600;
}
small {
  font-size: 12px;
  color: var(--text-2);
}
.draft {
  color: var(--warn);
}
.answers {
  display: flex;
  justify-content: end;
  gap: 8px;
  margin-top: 12px;
}
@media (max-width: 640px) {
  .page {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
