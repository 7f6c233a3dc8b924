<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import type { CheckRow } from '../checks/check-form.ts'
import { nameFor, type StepsForm } from '../steps/step-form.ts'
import { checkWithVariables, type ResponseValue } from './response-value.ts'
import { addStep } from '../steps/step-order.ts'

/**
 * Turns a selected value of a response into a check, or into a variable for later steps. `step` is the index of the
 * step that got the response, and `values` are the variables that it shows. The `next` event asks to open the next step.
 */
const props = defineProps<{
  value: ResponseValue
  form: StepsForm
  step: number
  values: Record<string, string> | undefined
}>()
defineEmits<{ close: []; next: [] }>()
const { t } = useText()
const SHOWN = 60
const shown = computed(() => {
  const { text } = props.value
  return text.length > SHOWN ? `${text.slice(0, SHOWN)}…` : text
})
/** The confirmation shown after a check or an extraction was added. */
const status = ref('')
/** The name of the step that can use the value which has just been extracted. */
const next = ref('')
watch(
  () => props.value,
  () => (status.value = next.value = ''),
)

function check(row: CheckRow): void {
  const checks = props.form.stepwise ? props.form.steps[props.step]?.checks : props.form.checks
  const added = row === props.value.same ? checkWithVariables(row, props.values) : row
  checks?.push({ ...added })
  status.value = added.value === row.value ? t('try.checked') : t('try.checkedWith', { value: added.value })
}

/** Adds an extraction to the step. A single-request task gets a second step, which can then use the value. */
function extract(found: NonNullable<ResponseValue['extract']>): void {
  if (!props.form.stepwise) addStep(props.form)
  const name = nameFor(props.value.place, props.form.steps)
  props.form.steps[props.step]?.extract.push({ name, ...found })
  status.value = t('try.extracted', { name: `{{step.${name}}}` })
  next.value = props.form.stepOrder === 'sequence' ? (props.form.steps[props.step + 1]?.name ?? '') : ''
}
</script>

<template>
  <div class="bar">
    <p class="truncate mono"><b v-if="value.place">{{ value.place }}</b> {{ shown }}</p>
    <IconButton icon="close" :label="t('shell.close')" @click="$emit('close')" />
    <div class="actions">
      <button v-if="value.same" type="button" class="link" data-testid="check-value" @click="check(value.same)">
        {{ t(value.place ? 'try.checkThis' : 'try.checkText') }}
      </button>
      <button v-if="value.exists" type="button" class="link" @click="check(value.exists)">
        {{ t('try.checkExists') }}
      </button>
      <button
        v-if="value.extract"
        type="button"
        class="link"
        data-testid="extract-value"
        :title="t('try.extractHint')"
        @click="extract(value.extract)"
      >
        {{ t('try.extract') }}
      </button>
      <span role="status" class="ok truncate" :title="status">{{ status }}</span>
      <button v-if="next" type="button" class="link" data-testid="use-value" @click="$emit('next')">
        {{ t('try.useIn', { name: next }) }}
      </button>
    </div>
  </div>
</template>

<style scoped>
.bar {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: center;
  flex: none;
  padding: 2px 8px 8px 14px;
  border-top: 1px solid var(--border);
  background: var(--raised);
}
b {
  font-weight: 600;
}
.actions {
  display: flex;
  flex-wrap: wrap;
  grid-column: 1 / -1;
  gap: 2px 14px;
}
.link {
  flex: none;
}
</style>
