<script setup lang="ts">
import { onMounted, ref, useTemplateRef, watchEffect } from 'vue'
import { onBeforeRouteLeave } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import BannerLine from '../components/BannerLine.vue'
import DialogBox from '../components/DialogBox.vue'
import EmptyState from '../components/EmptyState.vue'
import FilePicker from '../components/FilePicker.vue'
import PageHeader from '../components/PageHeader.vue'
import { useCommandItems } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useNotices } from '../stores/notices.ts'
import EnvironmentForm from './EnvironmentForm.vue'
import { chosenText } from '../../../shared/text-encoding.ts'

/** Lists the environments and edits one of them. Edits are also saved when the user goes elsewhere. */
const [store, notices] = [useEnvironments(), useNotices()]
const { t, messageText } = useText()
/** The name of the environment in the form; empty for a new one, null without a form. */
const shown = ref<string | null>(null)
const isDeleting = ref(false)
const form = useTemplateRef<{ isEdited: boolean; saveEdits: () => Promise<boolean> }>('form')
const picker = useTemplateRef<{ open: () => void }>('picker')
const saveEdits = async (): Promise<boolean> => (await form.value?.saveEdits()) ?? true

watchEffect(() => {
  shown.value ??= (store.all.find(({ name }) => name === store.selected) ?? store.all[0])?.name ?? null
})
onMounted(() => void store.load().catch(notices.showError))
onBeforeRouteLeave(saveEdits)
useCommandItems(() =>
  store.all.map(({ name }) => ({ label: t('environments.named', { name }), run: () => void show(name) })),
)

async function show(name: string): Promise<void> {
  if (name !== shown.value && (await saveEdits())) shown.value = name
}
async function importFiles(files: File[]): Promise<void> {
  for (const file of files) await chosenText(file).then(store.importPostman).then(show, notices.showError)
}
async function remove(): Promise<void> {
  isDeleting.value = false
  await store.remove(shown.value ?? '').then(() => (shown.value = null), notices.showError)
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
  <EmptyState v-else-if="shown === null" :title="t('environments.empty')" :text="t('environments.emptyText')" />
  <div v-if="shown !== null" v-show="!store.list.error || form?.isEdited" class="page">
    <ul class="card">
      <li v-for="{ name, target } in store.all" :key="name">
        <button type="button" :aria-current="name === shown" @click="show(name)">
          <b>{{ name }}</b>
          <small v-if="target">{{ target }}</small>
        </button>
      </li>
      <li v-if="shown === ''">
        <button type="button" aria-current="true"><b>{{ t('environments.new') }}</b></button>
      </li>
    </ul>
    <EnvironmentForm ref="form" v-model="shown" @remove="isDeleting = true" />
  </div>
  <DialogBox v-model:open="isDeleting" :title="t('environments.deleteTitle', { name: shown ?? '' })" :width="420">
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
.answers {
  display: flex;
  justify-content: end;
  gap: 8px;
  margin-top: 12px;
}
</style>
