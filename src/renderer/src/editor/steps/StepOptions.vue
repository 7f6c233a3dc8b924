<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import { authForm } from '../connection/auth-form.ts'
import AuthTab from '../connection/AuthTab.vue'
import FieldGrid from '../fields/FieldGrid.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import type { StepForm } from './step-form.ts'
import { protocolOfForm } from '../request/request-protocol.ts'

/** The authentication, redirects and embedded files of one step. */
const props = defineProps<{ step: StepForm; index: number }>()
const { t } = useText()
const path = computed(() => `steps[${String(props.index)}].embedded`)
const hasAuth = computed({
  get: () => props.step.auth !== null,
  set: (on) => (props.step.auth = on ? authForm(undefined) : null),
})
const isHttp = computed(() => protocolOfForm(props.step.request) === 'http')
const caches = computed(() =>
  (['off', 'iteration', 'user'] as const).map((value) => ({ value, label: t(`embedded.cache.${value}`) })),
)
</script>

<template>
  <div class="options">
    <SwitchField v-model="hasAuth" :label="t('stepOptions.auth')" />
    <AuthTab v-if="step.auth" :key="index" class="nested" :auth="step.auth" :step="index" />
    <SwitchField
      v-if="protocolOfForm(step.request) !== 'grpc' || !step.follow"
      :model-value="!step.follow"
      :label="t('stepOptions.noFollow')"
      @update:model-value="step.follow = !$event"
    />
    <SwitchField v-if="isHttp || step.embedded.isOn" v-model="step.embedded.isOn" :label="t('embedded.on')" />
    <FieldGrid v-if="step.embedded.isOn" class="nested">
      <TextField v-model="step.embedded.match" mono :path="`${path}.match`" :label="t('embedded.match')" />
      <TextField v-model="step.embedded.exclude" mono :path="`${path}.exclude`" :label="t('embedded.exclude')" />
      <TextField
        v-model="step.embedded.parallel"
        :path="`${path}.parallel`"
        :label="t('embedded.parallel')"
        placeholder="6"
      />
      <SelectField v-model="step.embedded.cache" :options="caches" :label="t('embedded.cache')" />
      <FieldProblem :path="`${path}.cache`" />
      <SwitchField v-model="step.embedded.revalidate" :label="t('embedded.revalidate')" />
      <SwitchField v-model="step.embedded.ignoresFailures" :label="t('embedded.ignore')" />
    </FieldGrid>
  </div>
</template>

<style scoped>
.options {
  display: flex;
  flex-direction: column;
  gap: 12px;
  margin-top: 14px;
  padding-top: 14px;
  border-top: 1px solid var(--border);
}
.nested {
  padding-left: 12px;
  border-left: 2px solid var(--border);
}
</style>
