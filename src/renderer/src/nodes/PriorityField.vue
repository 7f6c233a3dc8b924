<script setup lang="ts">
import { ref, useTemplateRef, watch } from 'vue'
import type { NodeRow } from '../../../shared/contract/contract.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'

/** The priority of a node. Enter or leaving the field applies it, Escape reverts it. A node with priority 0 never becomes master. */
const props = defineProps<{ row: NodeRow; disabled: boolean }>()
const MAX = 100
const [cluster, notices] = [useCluster(), useNotices()]
const { t } = useText()
const field = useTemplateRef<HTMLInputElement>('field')
const text = ref('')
/** The new value, until the node confirms it. */
const sent = ref<number | null>(null)
const editing = ref(false)
/** Only what was typed is applied. An untouched field may show a value that somebody else has changed since. */
let isTyped = false
const shown = (): number => sent.value ?? props.row.info.priority

watch(
  () => props.row.info.priority,
  (priority) => {
    if (priority === sent.value) sent.value = null
    if (!editing.value) text.value = String(sent.value ?? priority)
  },
  { immediate: true },
)

async function apply(): Promise<void> {
  const typed = text.value.trim()
  const priority = /^\d+$/.test(typed) ? Number(typed) : NaN
  const isChanged = isTyped && typed !== '' && priority !== shown()
  if (isChanged && !(priority <= MAX))
    notices.show({ level: 'warn', text: t('nodes.priorityWrong', { text: typed }) }, UNDO_MS)
  else if (isChanged) sent.value = priority === props.row.info.priority ? null : priority
  revert()
  if (!isChanged || !(priority <= MAX)) return
  try {
    await cluster.setPriority(props.row.info.id, priority)
  } catch (error) {
    sent.value = null
    revert()
    notices.showError(error)
  }
}
function cancel(): void {
  revert()
  field.value?.blur()
}
function revert(): void {
  editing.value = isTyped = false
  text.value = String(shown())
}
function noteTyping(): void {
  isTyped = true
}
function edit(): void {
  editing.value = true
  field.value?.select()
}
defineExpose({ focus: () => field.value?.focus() })
</script>

<template>
  <span class="priority" :class="{ pending: sent !== null }">
    <input
      ref="field"
      v-model="text"
      inputmode="numeric"
      maxlength="3"
      :disabled="disabled"
      :aria-label="t('nodes.priorityOf', { name: row.info.name })"
      :title="t('nodes.priorityTitle')"
      data-testid="node-priority"
      @focus="edit"
      @input="noteTyping"
      @blur="apply"
      @keydown.enter.prevent="field?.blur()"
      @keydown.esc.stop="cancel"
    />
  </span>
</template>

<style scoped>
input {
  width: 38px;
  height: 24px;
  padding: 0 6px;
  border: 1px solid transparent;
  border-radius: 5px;
  background: none;
  text-align: right;
}
input:hover:not(:disabled) {
  border-color: var(--border-2);
}
input:focus {
  border-color: var(--accent);
  background: var(--field);
  outline: none;
}
input:disabled {
  color: var(--text-3);
}
.pending input {
  color: var(--accent);
}
</style>
