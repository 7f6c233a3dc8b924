<script setup lang="ts">
import type { Ref } from 'vue'
import IconButton from './IconButton.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'

/** Undo and redo of the edits of a document. Inside a text field, the keys belong to that field. */
const props = defineProps<{
  history: Record<'canUndo' | 'canRedo', Readonly<Ref<boolean>>> & Record<'undo' | 'redo', () => void>
}>()
const { t } = useText()
const { canUndo, canRedo, undo, redo } = props.history

useCommands({ undo: { run: undo, when: () => canUndo.value }, redo: { run: redo, when: () => canRedo.value } })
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
