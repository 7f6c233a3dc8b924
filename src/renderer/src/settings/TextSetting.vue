<script setup lang="ts">
import { ref, useId, watch } from 'vue'
import { asAppError } from '../stores/bridge.ts'
import { useText } from '../locales/use-text.ts'
import SettingRow from './SettingRow.vue'

/** A text setting. It is saved with Enter or when the field loses the focus; an error is shown below it. */
const props = withDefaults(
  defineProps<{
    label: string
    value: string
    save: (value: string) => Promise<unknown>
    note?: string | undefined
    placeholder?: string
    type?: 'text' | 'password'
    mono?: boolean
    narrow?: boolean
    testid?: string
  }>(),
  { placeholder: '', type: 'text', testid: '', note: undefined },
)
const { messageText } = useText()
const id = useId()
const text = ref('')
const problem = ref('')
/** The typed text is not overwritten while it is being saved, or after it was rejected and needs correcting. */
let isSaving = false
watch(
  () => props.value,
  (value) => {
    if (problem.value === '' && !isSaving) text.value = value
  },
  { immediate: true },
)

/** Runs an action. If it fails, shows the error below the field. */
async function attempt(action: () => Promise<unknown>): Promise<void> {
  isSaving = true
  try {
    await action()
    revert()
  } catch (error) {
    const refusal = asAppError(error)
    problem.value = messageText(refusal.problems[0] ?? refusal)
  }
  isSaving = false
}
async function commit(): Promise<void> {
  if (text.value !== props.value || problem.value !== '') await attempt(() => props.save(text.value))
}
function revert(): void {
  text.value = props.value
  problem.value = ''
}
</script>

<template>
  <SettingRow :label="label" :note="note" :for="id">
    <input
      :id="id"
      v-model="text"
      class="text-box"
      :class="{ mono, narrow }"
      :type="type"
      :placeholder="placeholder"
      spellcheck="false"
      autocomplete="off"
      :aria-invalid="problem !== ''"
      :data-testid="testid || undefined"
      @keydown.enter.prevent="commit"
      @keydown.esc="revert"
      @blur="commit"
    />
    <slot :attempt="attempt" />
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
  </SettingRow>
</template>

<style scoped>
input {
  flex: 1;
}
.narrow {
  flex: 0 1 110px;
  text-align: right;
}
p {
  flex-basis: 100%;
  font-size: 12px;
  line-height: 16px;
}
</style>
