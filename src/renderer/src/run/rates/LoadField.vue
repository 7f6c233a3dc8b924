<script setup lang="ts">
import { ref, useTemplateRef, watch, watchEffect } from 'vue'

/** An editable number. Enter applies the typed value, Escape reverts it. */
const props = defineProps<{ shown: string; label: string; disabled: boolean }>()
/** Whether the text differs from the value in effect. */
const typed = defineModel<boolean>('typed', { default: false })
const emit = defineEmits<{ change: [text: string] }>()
const field = useTemplateRef<HTMLInputElement>('field')
const text = ref('')
const editing = ref(false)
defineExpose({ focus: () => field.value?.focus() })

watch(
  () => props.shown,
  () => {
    if (!editing.value) text.value = props.shown
  },
  { immediate: true },
)

watchEffect(() => (typed.value = editing.value && text.value !== props.shown))

function apply(): void {
  const entered = text.value
  field.value?.blur()
  if (entered !== props.shown) emit('change', entered)
}
function revert(): void {
  editing.value = false
  text.value = props.shown
}
function focus(): void {
  editing.value = true
  field.value?.select()
}
</script>

<template>
  <input
    ref="field"
    v-model="text"
    inputmode="decimal"
    :disabled="disabled"
    :aria-label="label"
    @focus="focus"
    @blur="revert"
    @keydown.enter.prevent="apply"
    @keydown.esc.stop="field?.blur()"
  />
</template>

<style scoped>
input {
  min-width: 2ch;
  padding: 0;
  field-sizing: content;
  border: 0;
  background: none;
  font-weight: 600;
  text-align: right;
  outline: none;
}
input:disabled {
  color: var(--text-2);
}
</style>
