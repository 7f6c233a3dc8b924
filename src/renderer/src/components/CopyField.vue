<script setup lang="ts">
import { ref } from 'vue'
import { copyText } from '../composables/export-text.ts'
import { useText } from '../locales/use-text.ts'
import AppButton from './AppButton.vue'

/** Shows a text that the user can copy with a button or by selecting it. */
const props = defineProps<{ text: string; label: string; testid?: string }>()
const { t } = useText()
const SHOWN_MS = 1500
const state = ref<'idle' | 'copied' | 'failed'>('idle')

async function copy(): Promise<void> {
  state.value = (await copyText(props.text)) ? 'copied' : 'failed'
  setTimeout(() => (state.value = 'idle'), SHOWN_MS)
}
</script>

<template>
  <div class="copy">
    <code tabindex="0" role="group" :aria-label="label" :data-testid="testid">{{ text }}</code>
    <AppButton small @click="copy">
      {{ t(state === 'idle' ? 'shell.copy' : state === 'copied' ? 'shell.copied' : 'shell.copyFailed') }}
    </AppButton>
  </div>
</template>

<style scoped>
.copy {
  display: flex;
  align-items: flex-start;
  gap: 8px;
  min-width: 0;
}
code {
  flex: 1;
  min-width: 0;
  padding: 4px 10px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-control);
  background: var(--field);
  line-height: 18px;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
  user-select: all;
}
</style>
