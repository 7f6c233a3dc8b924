<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import type { StepForm, StepsForm } from './step-form.ts'
import { makeStepwise } from './step-order.ts'
import { holdKind, holdKindsOf, setHoldKind, type HoldKind } from '../request/hold-form.ts'

/** Whether a stream or a WebSocket stays open after its response, and for how long. A single request becomes a step for it. */
const props = defineProps<{ form: StepsForm; step: StepForm }>()
const { t } = useText()
const request = computed(() => props.step.request)
const kind = computed<HoldKind>({
  get: () => holdKind(request.value),
  set: (chosen) => {
    setHoldKind(request.value, chosen)
    if (chosen !== 'off') makeStepwise(props.form)
  },
})
const kinds = computed(() =>
  [...new Set([...holdKindsOf(props.step.once), kind.value])].map((value) => ({ value, label: t(`hold.${value}`) })),
)
</script>

<template>
  <div v-if="kinds.length > 1" class="hold">
    <SelectField v-model="kind" :options="kinds" :label="t('hold.title')" data-path="request.hold" />
    <TextField
      v-if="kind === 'time'"
      :model-value="request.hold ?? ''"
      mono
      bare
      path="request.hold"
      :label="t('hold.duration')"
      placeholder="20s-40s"
      @update:model-value="request.hold = $event"
    />
    <TextField
      v-if="kind !== 'off'"
      :model-value="request.maxSilence ?? ''"
      mono
      path="request.maxSilence"
      :label="t('hold.maxSilence')"
      :title="t('hold.silenceHint')"
      :placeholder="t('hold.anySilence')"
      @update:model-value="request.maxSilence = $event"
    />
    <FieldProblem class="problem" path="request.hold" />
  </div>
</template>

<style scoped>
.hold {
  display: grid;
  grid-template-columns: 220px repeat(2, minmax(0, 160px));
  gap: 8px 12px;
  align-items: start;
  flex: none;
}
.hold :deep(.trigger) {
  width: 100%;
}
.hold > .problem {
  grid-column: 1 / -1;
  margin: 0;
}
</style>
