<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { useRename } from '../fields/use-rename.ts'
import { mayCleanUp, type StepsForm } from './step-form.ts'
import { setOnce } from './step-order.ts'
import { ON_FAILURE } from '../../../../shared/task/code.ts'
import { DEFAULT_RETRY } from '../../../../shared/task/steps/retry.ts'

/** Name of a step, and when it is executed. */
const props = defineProps<{ form: StepsForm; index: number }>()
const rename = useRename()
const { t } = useText()
const step = computed(() => props.form.steps[props.index]!)
const failures = computed(() => ON_FAILURE.map((value) => ({ value, label: t(`steps.failure.${value}`) })))
const times = computed(() =>
  (['iterations', 'user', 'refresh', 'leave', 'setup', 'teardown'] as const).map((value) => ({
    value,
    label: t(`steps.once.${value}`),
  })),
)
const retries = computed(() => (['off', 'on'] as const).map((value) => ({ value, label: t(`retry.${value}`) })))
</script>

<template>
  <div class="step">
    <TextField
      class="name wide"
      :model-value="step.name"
      :path="`steps[${index}].name`"
      :label="t('steps.name')"
      :placeholder="t('steps.unnamed')"
      @update:model-value="rename(step, $event)"
    />
    <LabelledControl :label="t('steps.once')">
      <ChoiceSelect
        :model-value="step.once"
        :options="times"
        :label="t('steps.once')"
        @update:model-value="setOnce(form, step, $event)"
      />
    </LabelledControl>
    <LabelledControl :label="t('steps.onFailure')">
      <ChoiceSelect v-model="step.onFailure" :options="failures" :label="t('steps.onFailure')" />
    </LabelledControl>
    <SelectField
      :model-value="step.retry.isOn ? 'on' : 'off'"
      :options="retries"
      :label="t('retry.title')"
      @update:model-value="step.retry.isOn = $event === 'on'"
    />
    <template v-if="step.retry.isOn">
      <TextField
        v-model="step.retry.status"
        mono
        :path="`steps[${index}].retry.status`"
        :label="t('retry.status')"
        :placeholder="DEFAULT_RETRY.status.join(', ')"
      />
      <TextField
        v-model="step.retry.times"
        mono
        :path="`steps[${index}].retry.times`"
        :label="t('retry.times')"
        :placeholder="String(DEFAULT_RETRY.times)"
      />
      <TextField
        v-model="step.retry.backoff"
        mono
        :path="`steps[${index}].retry.backoff`"
        :label="t('retry.backoff')"
        :title="t('retry.backoffHint')"
        :placeholder="DEFAULT_RETRY.backoff"
      />
    </template>
    <TextField
      v-if="step.once !== 'leave' || step.thinkTime !== ''"
      v-model="step.thinkTime"
      mono
      :path="`steps[${index}].thinkTime`"
      :label="t('steps.think')"
      placeholder="1s-3s"
    />
    <TextField
      v-if="['iterations', 'user', 'refresh'].includes(step.once) || step.rateLimit"
      v-model="step.rateLimit"
      mono
      :path="`steps[${index}].rateLimit`"
      :label="t('tree.rateLimit')"
      :placeholder="t('rateLimits.ofLoadPage')"
    />
    <TextField
      v-if="form.stepOrder === 'weighted'"
      v-model="step.weight"
      mono
      :path="`steps[${index}].weight`"
      :label="t('steps.weight')"
      placeholder="1"
    />
    <SwitchField
      v-if="mayCleanUp(step, form.stepOrder === 'weighted')"
      v-model="step.cleanup"
      class="wide"
      :label="t('steps.cleanup')"
    />
  </div>
</template>

<style scoped>
.step {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(180px, 1fr));
  gap: 12px;
  align-items: start;
  max-width: 640px;
}
.wide {
  grid-column: 1 / -1;
}
.step :deep(.trigger) {
  width: 100%;
}
</style>
