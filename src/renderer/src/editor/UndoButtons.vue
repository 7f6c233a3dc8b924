<script setup lang="ts">
import { onBeforeUnmount, onMounted, watch } from 'vue'
import IconButton from '../components/IconButton.vue'
import { comboOf, isTyping } from '../composables/use-keys.ts'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft.ts'
import { createEditHistory } from './form-history.ts'
import type { TreeState } from './tree/tree-state.ts'

/** Undo and redo of the edits of a task. Inside a text field, the keys belong to that field. */
const props = defineProps<{ draft: Draft; tree: TreeState }>()
const { t } = useText()
const { canUndo, canRedo, undo, redo, clear } = createEditHistory(
  props.draft.form,
  () => (document.activeElement?.matches('input, textarea, [contenteditable]') ? document.activeElement : null),
  () => {
    const [{ page, tab }, key] = [props.draft, props.tree.current.value?.key]
    return () => {
      if (key !== undefined) props.tree.select(key)
      Object.assign(props.draft, { page, tab })
    }
  },
)
watch(() => props.draft.openings, clear, { flush: 'sync' })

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
