<script setup lang="ts">
import { onMounted, ref, useTemplateRef } from 'vue'
import AppButton from '../components/AppButton.vue'
import StatePill from '../components/StatePill.vue'
import { commandKeys, useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import { useRecordingCommands } from './use-recording-commands.ts'

/** Explains what to do while the recording browser is open. */
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t } = useText()
const stopping = ref(false)
const button = useTemplateRef<{ $el: HTMLElement }>('button')
onMounted(() => button.value?.$el.focus())

async function stop(): Promise<void> {
  if (stopping.value) return
  stopping.value = true
  await attempt(recording.stop)
  stopping.value = false
}
useCommands({ stop })
</script>

<template>
  <section class="card" :aria-label="t('record.visit')">
    <StatePill shape="●" tone="pending" :label="t('record.recording')" />
    <h2>{{ t('record.visit') }}</h2>
    <p>{{ t('record.visitHow') }}</p>
    <p>{{ t('record.visitEnd') }}</p>
    <AppButton
      ref="button"
      kind="stop"
      :keys="commandKeys('stop')"
      :disabled="stopping"
      data-testid="record-stop"
      @click="stop"
    >
      {{ t('record.stop') }}
    </AppButton>
  </section>
</template>

<style scoped>
.card {
  display: flex;
  flex-direction: column;
  align-items: flex-start;
  gap: 10px;
  padding: 14px 16px 16px;
}
h2 {
  font-size: 13px;
  line-height: 18px;
  font-weight: 600;
}
p {
  color: var(--text-2);
  text-wrap: pretty;
}
</style>
