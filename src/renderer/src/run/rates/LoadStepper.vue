<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import type { RunView } from '../../../../shared/results/run.ts'
import { useCommands } from '../../composables/use-commands.ts'
import { useText } from '../../locales/use-text.ts'
import LoadField from './LoadField.vue'
import { useLoad } from './use-load.ts'
import { unitOfView } from '../../../../shared/results/views/rate-units.ts'
import { loadSettingsOf, type LoadSetting } from '../../../../shared/results/views/load-settings.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'

/**
 * Changes the load during a run. The user types a value and presses Enter (Escape reverts), or clicks the
 * buttons for ±10 % (±1 % with Shift).
 */
const props = defineProps<{ view: RunView }>()
const { t } = useText()
const field = useTemplateRef<{ focus: () => void }>('field')
const settings = computed(() => loadSettingsOf(props.view))
const chosen = ref<LoadSetting>()
const setting = computed({
  get: () => settings.value.find((one) => one === chosen.value) ?? settings.value[0] ?? 'rate',
  set: (value) => (chosen.value = value),
})
const units = computed(() =>
  settings.value.map((value) => ({ value, label: value === 'rate' ? unitOfView(props.view) : t(`live.${value}Unit`) })),
)
const label = computed(() => t(setting.value === 'rate' ? 'run.targetRate' : `live.${setting.value}`))
const {
  current,
  wanted,
  pending,
  disabled,
  format,
  enter,
  step: stepBy,
} = useLoad(
  () => props.view,
  () => setting.value,
)
const isTyped = ref(false)
const note = computed(() => {
  if (wanted.value === null) return ''
  const nodes =
    pending.value !== null && pending.value.of > 1
      ? t('run.ofNodes', { ready: pending.value.of - pending.value.waitingFor.length, of: pending.value.of })
      : ''
  return `${format(current.value)} → ${format(wanted.value)}${nodes}`
})

const step = (sign: number, event: MouseEvent): void => void stepBy(sign * (event.shiftKey ? 0.01 : 0.1))
useCommands({ 'change-rate': { run: () => field.value?.focus(), when: () => field.value !== null } })
</script>

<template>
  <div v-if="settings.length > 0" class="wrap">
    <div class="stepper" :class="{ disabled }" role="group" :aria-label="label">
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
        <LoadField
          ref="field"
          v-model:typed="isTyped"
          :shown="format(wanted ?? current)"
          :disabled="disabled"
          :label="label"
          data-testid="rate-input"
          @change="enter"
        />
        <em v-if="units.length === 1">{{ units[0]!.label }}</em>
      </label>
      <ChoiceSelect
        v-if="units.length > 1"
        v-model="setting"
        plain
        :options="units"
        :label="t('live.setting')"
        data-testid="load-setting"
      />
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
.stepper :deep(.trigger) {
  gap: 2px;
  padding: 0 2px 0 4px;
  font-weight: 400;
  color: var(--text-2);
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
