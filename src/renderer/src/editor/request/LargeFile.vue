<script setup lang="ts">
import { ref, shallowRef } from 'vue'
import { asAppError, type AppError } from '../../../../shared/errors.ts'
import type { UploadSpec } from '../../../../shared/task/task.ts'
import AppButton from '../../components/AppButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useBridge } from '../../stores/bridge.ts'
import { useTasks } from '../../stores/tasks.ts'
import TextField from '../fields/TextField.vue'

/** Asks for the path of a chosen file that is too large to be stored in the task. A browser tells only its name. */
const props = defineProps<{ name: string }>()
const emit = defineEmits<{ found: [upload: UploadSpec] }>()
const [bridge, tasks, { t, fieldText }] = [useBridge(), useTasks(), useText()]
const path = ref(props.name)
const isReading = ref(false)
const error = shallowRef<AppError | null>(null)

async function find(): Promise<void> {
  if (isReading.value || path.value.trim() === '') return
  isReading.value = true
  try {
    emit('found', await bridge.invoke('project.describeUpload', { path: path.value.trim() }))
  } catch (cause) {
    error.value = asAppError(cause)
  }
  isReading.value = false
}
</script>

<template>
  <div class="large" data-testid="large-file">
    <p v-if="tasks.project.folder === null" class="bad" role="alert">
      {{ t('body.large', { name }) }} {{ t(tasks.project.canChoose ? 'body.openFolder' : 'body.serveFolder') }}
    </p>
    <template v-else>
      <p role="status">{{ t('body.large', { name }) }} {{ t('body.putInFolder', { folder: tasks.project.folder }) }}</p>
      <div class="path">
        <TextField v-model="path" mono path="request.upload" :label="t('body.path')" @keydown.enter.exact="find" />
        <AppButton :aria-disabled="isReading" @click="find">{{ t('body.useFile') }}</AppButton>
      </div>
      <p v-if="error" class="bad" role="alert">{{ fieldText(error, 'message') }}</p>
    </template>
  </div>
</template>

<style scoped>
.large {
  display: grid;
  gap: 8px;
  margin-block: 8px;
}
.path {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: end;
  gap: 8px;
}
p {
  font-size: 12px;
  overflow-wrap: anywhere;
}
</style>
