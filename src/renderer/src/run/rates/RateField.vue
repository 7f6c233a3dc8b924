<script setup lang="ts">
import { computed, ref, useTemplateRef, watch, watchEffect } from 'vue'
import { rateNumber, type RatePeriod } from '../../../../shared/format.ts'
import { perSecondOf } from '../../../../shared/task/load/rate-text.ts'

/** An editable rate. Enter applies the typed value, Escape reverts it. */
const props = defineProps<{ rate: number; period?: RatePeriod; label: string; disabled: boolean }>()
/** Whether the text differs from the rate in effect. */
const typed = defineModel<boolean>('typed', { default: false })
const emit = defineEmits<{ change: [rate: number] }>()
const field = useTemplateRef<HTMLInputElement>('field')
const text = ref('')
const editing = ref(false)
const shown = computed(() => rateNumber(props.rate, props.period))
defineExpose({ focus: () => field.value?.focus() })

watch(
  shown,
  () => {
    if (!editing.value) text.value = shown.value
  },
  { immediate: true },
)

watchEffect(() => (typed.value = editing.value && text.value !== shown.value))

function apply(): void {
  const rate = perSecondOf(text.value, props.period)
  field.value?.blur()
  if (rate !== null && rate !== props.rate) emit('change', rate)
}
function revert(): void {
  editing.value = false
  text.value = shown.value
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
