<script setup lang="ts">
import { computed, ref, shallowRef, watch } from 'vue'
import type { HandOverPlan } from '../../../shared/contract/hand-over.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import AppButton from '../components/AppButton.vue'
import CopyField from '../components/CopyField.vue'
import DialogBox from '../components/DialogBox.vue'
import { useSave } from '../composables/export-text.ts'
import { zipOf } from '../composables/exported-task.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { createReads } from '../stores/reads.ts'
import { useTasks } from '../stores/tasks.ts'
import NeedsList from './NeedsList.vue'

/** Shows what the folder of a task has and lacks, and saves it. */
const props = defineProps<{ id: string }>()
const emit = defineEmits<{ close: [] }>()
const [bridge, environments, tasks, save, reads] = [
  useBridge(),
  useEnvironments(),
  useTasks(),
  useSave(),
  createReads(),
]
const { t, language, messageText } = useText()
const MAX_LISTED = 12
const plan = shallowRef<HandOverPlan | null>(null)
const error = shallowRef<AppError | null>(null)
const isBusy = ref(false)
/** What has been saved so far. */
const saved = ref<{ folder?: string; file?: string }>({})

const input = computed(() => ({ id: props.id, language: language.value, ...environments.choice }))
const isInProject = computed(() => tasks.rows.some(({ task }) => task.id === props.id && task.file !== undefined))
const hasSecretFiles = computed(() => plan.value?.needs.files.some(({ kind }) => kind !== 'key') === true)
const problems = computed(() =>
  error.value?.problems.length ? error.value.problems : error.value ? [error.value] : [],
)
const showError = (thrown: unknown): void => void (error.value = asAppError(thrown))

watch(
  input,
  () => reads.read(bridge.invoke('handover.plan', input.value), (found) => (plan.value = found), showError),
  { immediate: true },
)

async function attempt(work: () => Promise<void>): Promise<void> {
  if (isBusy.value) return
  ;[isBusy.value, error.value] = [true, null]
  await work().catch(showError)
  isBusy.value = false
}

async function writeFolder(): Promise<void> {
  const { path } = await bridge.invoke('handover.write', input.value)
  if (path !== null) saved.value.folder = path
}

async function download(): Promise<void> {
  const { name } = plan.value!
  const { files } = await bridge.invoke('handover.files', input.value)
  const archive = zipOf(files.map(({ path, base64 }) => [`${name}/${path}`, Uint8Array.fromBase64(base64)]))
  if (await save(archive, 'application/zip', `${name}.zip`)) saved.value.folder = `${name}.zip`
}

async function saveSecretFile(file: string): Promise<void> {
  const { path } = await bridge.invoke('handover.saveSecretFile', { id: props.id, path: file })
  if (path !== null) saved.value.file = path
}
</script>

<template>
  <DialogBox
    v-if="plan || error"
    open
    :title="t('handOver.title')"
    :width="640"
    data-testid="hand-over"
    @update:open="emit('close')"
  >
    <template v-if="plan">
      <div>
        <p>{{ t('handOver.intro', { name: plan.name }) }}</p>
        <ul class="files mono" :aria-label="t('handOver.contents')">
          <li v-for="path in plan.files.slice(0, MAX_LISTED)" :key="path">{{ path }}</li>
          <li v-if="plan.files.length > MAX_LISTED">{{ t('handOver.more', { n: plan.files.length - MAX_LISTED }) }}</li>
        </ul>
      </div>
      <NeedsList :needs="plan.needs" :title="t('handOver.supply')" :file-note="t('handOver.putIn')">
        <template #file="{ file }">
          <AppButton
            v-if="plan.canWrite && file.kind !== 'key'"
            small
            :aria-label="t('handOver.saveFileOf', { path: file.path })"
            data-testid="save-secret-file"
            @click="attempt(() => saveSecretFile(file.path))"
          >
            {{ t('handOver.saveFile') }}
          </AppButton>
        </template>
        <p v-if="saved.file" role="status">{{ t('handOver.fileSaved', { path: saved.file }) }}</p>
        <template v-if="hasSecretFiles && !plan.canWrite">
          <p class="dim">{{ t(isInProject ? 'handOver.fromProject' : 'handOver.fromCommand') }}</p>
          <CopyField
            v-if="!isInProject"
            :text="`stampede task show ${id} --secret-files secrets`"
            :label="t('handOver.fromCommand')"
          />
        </template>
      </NeedsList>
    </template>
    <p v-for="(one, i) in problems" :key="i" class="bad" role="alert">{{ messageText(one) }}</p>
    <div v-if="plan" class="foot">
      <p role="status" data-testid="handed-over">{{ saved.folder && t('handOver.written', { path: saved.folder }) }}</p>
      <AppButton
        kind="go"
        :aria-disabled="isBusy"
        data-testid="hand-over-save"
        @click="saved.folder ? emit('close') : attempt(plan.canWrite ? writeFolder : download)"
      >
        {{ t(saved.folder ? 'handOver.done' : plan.canWrite ? 'handOver.write' : 'handOver.download') }}
      </AppButton>
    </div>
  </DialogBox>
</template>

<style scoped>
p {
  overflow-wrap: anywhere;
}
.files {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
  margin-top: 8px;
}
.files li {
  padding: 2px 8px;
  border-radius: var(--radius-control);
  background: var(--raised);
  overflow-wrap: anywhere;
}
.foot {
  display: flex;
  align-items: center;
  gap: 12px;
}
.foot p {
  flex: 1;
}
</style>
