<script setup lang="ts">
import { onBeforeUnmount, onMounted } from 'vue'
import IconButton from '../components/IconButton.vue'
import { comboOf, isTyping } from '../composables/use-keys.ts'
import { useText } from '../locales/use-text.ts'
import type { Undo } from './use-undo.ts'

/** Undo and redo of the edits of a task. Inside a text field, the keys belong to that field. */
const props = defineProps<{ history: Undo }>()
const { t } = useText()
const { canUndo, canRedo, undo, redo } = props.history

function onKey(event: KeyboardEvent): void {
  const action = { 'mod+z': undo, 'mod+shift+z': redo, 'mod+y': redo }[comboOf(event)]
  if (action === undefined || isTyping(event.target)) return
  event.preventDefault()
  action()
}
onMounted(() => window.addEventListener('keydown', onKey))
onBeforeUnmount(() => window.removeEventListener('keydown', onKey))
</script>

<template>
  <div class="undo">
    <IconButton icon="undo" :label="t('tree.undo')" :disabled="!canUndo" data-testid="undo-edit" @click="undo" />
    <IconButton icon="redo" :label="t('tree.redo')" :disabled="!canRedo" data-testid="redo-edit" @click="redo" />
  </div>
</template>

<style scoped>
.undo {
  display: flex;
  flex: none;
}
button:disabled {
  opacity: 0.4;
}
</style>
