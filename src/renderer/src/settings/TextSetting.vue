<script setup lang="ts">
import { computed, ref, useId, watch } from 'vue'
import { asAppError } from '../../../shared/errors.ts'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'
import SettingRow from './SettingRow.vue'

/** A text setting. It is saved with Enter or when the field loses the focus; an error is shown below it. */
const props = defineProps<{
  label: string
  /** The path of the setting. A secret has none, so that no draft holds it. */
  path?: string
  value: string
  save: (value: string) => Promise<unknown>
  /** The flag or variable that has set the value. It cannot be changed here. */
  givenBy?: string | undefined
  note?: string | undefined
  placeholder?: string
  maxlength?: number
  mono?: boolean
  narrow?: boolean
  testid?: string
}>()
const [store, { t, messageText }] = [useSettings(), useText()]
const id = useId()
const [secret, problem, isBusy, hasFocus] = [ref<string>(), ref(''), ref(false), ref(false)]
/** Undefined while the field shows what is in force. */
const typed = computed({
  get: () => (props.path === undefined ? secret.value : props.givenBy ? undefined : store.typed[props.path]),
  set: (text) => (props.path === undefined ? (secret.value = text) : store.type(props.path, text)),
})
const text = computed({ get: () => typed.value ?? props.value, set: (value) => (typed.value = value) })
watch(typed, (now) => now === undefined && (problem.value = ''))

/** Runs an action. If it fails, shows the error below the field. */
async function attempt(action: () => Promise<unknown>): Promise<void> {
  const sent = typed.value
  isBusy.value = true
  try {
    await action()
    problem.value = ''
    if (typed.value === sent) typed.value = undefined
  } catch (error) {
    const refusal = asAppError(error)
    problem.value = messageText(refusal.problems[0] ?? refusal)
  }
  isBusy.value = false
}
/** The text that is being saved. Enter and the loss of the focus both ask for that. */
let saving: string | undefined
async function commit(): Promise<void> {
  const wanted = typed.value
  if (wanted === undefined || wanted === saving) return
  saving = wanted
  await attempt(async () => wanted === props.value || props.save(wanted))
  saving = undefined
}
function leave(): void {
  hasFocus.value = false
  void commit()
}
</script>

<template>
  <SettingRow :label="label" :note="note" :for="id">
    <input
      :id="id"
      v-model="text"
      class="text-box"
      :class="{ mono, narrow }"
      :type="path === undefined ? 'password' : 'text'"
      :placeholder="placeholder"
      :maxlength="maxlength"
      :readonly="givenBy !== undefined"
      spellcheck="false"
      autocomplete="off"
      :aria-invalid="problem !== ''"
      :data-testid="testid"
      @keydown.enter.prevent="commit"
      @keydown.esc="typed = undefined"
      @focus="hasFocus = true"
      @blur="leave"
    />
    <slot :attempt="attempt" />
    <p v-if="givenBy" class="dim">{{ t('settings.given', { name: givenBy }) }}</p>
    <p v-else-if="problem" class="bad" role="alert">{{ problem }}</p>
    <p v-else-if="path && text !== value && !hasFocus && !isBusy" class="warn" role="status">
      {{ t('settings.notSaved', { value: value || placeholder || '–' }) }}
    </p>
  </SettingRow>
</template>

<style scoped>
input {
  flex: 1;
}
input:read-only {
  border-style: dashed;
  color: var(--text-2);
}
.narrow {
  flex: 0 1 110px;
  text-align: right;
}
p {
  flex-basis: 100%;
  font-size: 12px;
  line-height: 16px;
  text-align: right;
}
</style>
