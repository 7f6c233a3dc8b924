<script setup lang="ts">
import { computed } from 'vue'
import type { PlanForm } from '../../../shared/contract/recording.ts'
import FieldFrame from '../components/FieldFrame.vue'
import SwitchField from '../components/SwitchField.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import { isBareNumber, PLAN_UNITS, planFieldAt, sharedThreshold } from './plan-form.ts'
import type { Outcome } from './use-outcome.ts'
import { hasScenarios } from '../../../shared/task/parts.ts'

/** The name, the users and the threshold of a recorded task or scenario, and why the recording cannot be saved. */
const props = defineProps<{ outcome: Outcome; canLogInOnce: boolean }>()
const recording = useRecording()
const { t, messageText } = useText()
type Field = Exclude<keyof PlanForm, 'loginOnce'>

const shared = computed(() => sharedThreshold(props.outcome.task?.spec ?? null))
const rows = computed((): Field[][] => {
  const { task } = props.outcome
  const names: Field[] =
    task === null ? ['name'] : hasScenarios(task.spec) ? ['scenarioName'] : ['scenarioName', 'firstName']
  return [names, ['users', 'ramp', 'duration'], ...(shared.value === undefined ? [['limit' as const]] : [])]
})
const problem = computed(() => props.outcome.error?.problems[0] ?? props.outcome.error ?? undefined)
const wrongField = computed(() => planFieldAt(props.outcome.error?.problems[0]?.path ?? ''))

function unitOf(field: Field): string | undefined {
  const hasUnit = field in PLAN_UNITS && isBareNumber(props.outcome.form[field])
  return hasUnit ? t(`finish.unit.${PLAN_UNITS[field as keyof typeof PLAN_UNITS]}`) : undefined
}
const inputOf = ({ target }: Event): HTMLInputElement => target as HTMLInputElement
</script>

<template>
  <template v-if="outcome.hasPlan">
    <div v-for="row in rows" :key="row[0]" class="row">
      <FieldFrame
        v-for="field in row"
        :key="field"
        :label="t(`finish.${field}`)"
        :unit="unitOf(field)"
        :problem="wrongField === field ? messageText(problem) : ''"
        bare
      >
        <!-- All fields have a proposal, which typing replaces. -->
        <input
          type="text"
          autocomplete="off"
          spellcheck="false"
          :value="outcome.form[field]"
          :aria-invalid="wrongField === field"
          :aria-describedby="wrongField === field ? 'plan-problem' : undefined"
          :data-testid="`record-plan-${field}`"
          @focus="inputOf($event).select()"
          @input="recording.plan[field] = inputOf($event).value"
        />
      </FieldFrame>
    </div>
    <p class="note">{{ shared ? t('finish.sharedThreshold', { threshold: shared }) : t('finish.limitNote') }}</p>
    <SwitchField
      v-if="canLogInOnce"
      :model-value="outcome.form.loginOnce"
      :label="t('login.once')"
      data-testid="record-login-once"
      @update:model-value="recording.plan.loginOnce = $event"
    />
  </template>
  <p v-else class="dim">{{ t('finish.planStays') }}</p>
  <p v-if="problem" id="plan-problem" class="bad" role="alert">{{ messageText(problem) }}</p>
</template>

<style scoped>
.row {
  display: grid;
  grid-auto-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  gap: 8px;
}
.note {
  margin-top: -6px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
</style>
