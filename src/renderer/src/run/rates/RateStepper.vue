<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import { rateNumber } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { useShortcuts } from '../../composables/use-keys.ts'
import { useText } from '../../locales/use-text.ts'
import RateField from './RateField.vue'
import { steppedRate, useRate } from './use-rate.ts'
import { unitOfView } from '../../../../shared/results/views/rate-units.ts'

/**
 * Changes the target rate during a run. The user types a value and presses Enter (Escape reverts), or clicks the
 * buttons for ±10 % (±1 % with Shift).
 */
const props = defineProps<{ view: RunView }>()
const { t } = useText()
const field = useTemplateRef<{ focus: () => void }>('field')
const { current, wanted, pending, disabled, period, change } = useRate(() => props.view)
const isTyped = ref(false)
const note = computed(() => {
  if (wanted.value === null) return ''
  const nodes =
    pending.value !== null && pending.value.of > 1
      ? t('run.ofNodes', { ready: pending.value.of - pending.value.waitingFor.length, of: pending.value.of })
      : ''
  return `${rateNumber(current.value, period.value)} → ${rateNumber(wanted.value, period.value)}${nodes}`
})

const step = (sign: number, event: MouseEvent): void =>
  void change(steppedRate(wanted.value ?? current.value, sign * (event.shiftKey ? 0.01 : 0.1), period.value))
useShortcuts({ r: () => field.value?.focus() })
</script>

<template>
  <div class="wrap">
    <div class="stepper" :class="{ disabled }" role="group" :aria-label="t('run.targetRate')">
      <button
        type="button"
        :disabled="disabled"
        :aria-label="t('run.lower')"
        :title="t('run.lower')"
        @click="step(-1, $event)"
      >
        −
      </button>
      <label>
        <RateField
          ref="field"
          v-model:typed="isTyped"
          :rate="wanted ?? current"
          :period="period"
          :disabled="disabled"
          :label="t('run.targetRate')"
          data-testid="rate-input"
          @change="change"
        />
        <em>{{ unitOfView(view) }}</em>
      </label>
      <button
        type="button"
        :disabled="disabled"
        :aria-label="t('run.higher')"
        :title="t('run.higher')"
        @click="step(1, $event)"
      >
        +
      </button>
    </div>
    <div v-if="isTyped" class="note">{{ t('run.applyRate') }}</div>
    <div v-else-if="note" class="note" role="status" data-testid="rate-pending">◐ {{ note }}</div>
  </div>
</template>

<style scoped>
.wrap {
  position: relative;
  flex: none;
}
.stepper {
  display: inline-flex;
  align-items: center;
  height: 32px;
  border: 1px solid var(--border-2);
  border-radius: 7px;
  background: var(--surface);
}
.stepper:focus-within {
  border-color: var(--accent);
}
button {
  width: 28px;
  height: 30px;
  font-size: 15px;
  text-align: center;
  color: var(--text-2);
  border-radius: 6px;
}
button:hover:not(:disabled) {
  background: var(--raised);
  color: var(--text);
}
.stepper :deep(input) {
  min-width: 24px;
  height: 24px;
}
label {
  cursor: text;
}
em {
  padding: 0 4px 0 5px;
  font-style: normal;
  color: var(--text-3);
}
.note {
  position: absolute;
  top: 34px;
  right: 0;
  font-size: 11px;
  line-height: 14px;
  color: var(--accent);
  white-space: nowrap;
}
</style>
