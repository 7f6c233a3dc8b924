<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { signalChoices } from '../monitors/signal-choices.ts'
import { exampleLimit, type MonitorChoice, type SeriesParts } from './series-row.ts'
import type { ThresholdRow } from './threshold-form.ts'

/** What a threshold on a monitored series measures. */
const props = defineProps<{ row: ThresholdRow; parts: SeriesParts; monitors: readonly MonitorChoice[]; path: string }>()
const { t, language } = useText()
/** An option cannot have an empty value. */
const ALL = ' '
const choicesOf = (list: readonly { name: string }[]): { value: string; label: string }[] =>
  [...new Set(list.map(({ name }) => name.trim()))].filter(Boolean).map((value) => ({ value, label: value }))
const sources = computed(() => [{ value: ALL, label: t('monitorForm.all') }, ...choicesOf(props.monitors)])
const chosen = computed(() => props.monitors.filter(({ name }) => name === (props.parts.monitor || name)))
const series = computed(() => [
  ...choicesOf(chosen.value.flatMap((one) => one.series ?? [])),
  ...signalChoices(language.value),
])
const stats = computed(() => [
  ...(['mean', 'max', 'min', 'p'] as const).map((value) => ({ value, label: t(`threshold.stat.${value}`) })),
  { value: 'last', label: t('monitorForm.last') },
])
const stat = computed({
  get: () => props.parts.stat.replace(/^p.*/, 'p'),
  set: (value) => (props.parts.stat = value === 'p' ? 'p95' : value),
})
const operators = computed(() =>
  (['<', '<=', '>', '>='] as const).map((value) => ({ value, label: t(`operator.${value}`) })),
)

function choose(name: string): void {
  props.parts.series = name
  props.row.value = exampleLimit(name, chosen.value)
}
</script>

<template>
  <FieldGrid data-testid="threshold-fields">
    <SelectField
      :model-value="parts.series"
      :options="series"
      :label="t('monitorForm.seriesName')"
      @update:model-value="choose"
    />
    <SelectField v-model="row.operator" :options="operators" :label="t('check.operator')" />
    <SelectField
      :model-value="parts.monitor || ALL"
      :options="sources"
      :label="t('monitorForm.one')"
      @update:model-value="parts.monitor = $event.trim()"
    />
    <TextField
      v-model="parts.subject"
      bare
      :path="path"
      :label="t('monitorForm.subject')"
      :placeholder="t('monitorForm.all')"
    />
    <SelectField v-model="stat" :options="stats" :label="t('threshold.stat')" />
    <TextField
      v-if="stat === 'p'"
      :model-value="parts.stat.slice(1)"
      bare
      :path="path"
      :label="t('threshold.stat.p')"
      @update:model-value="parts.stat = `p${$event}`"
    />
  </FieldGrid>
</template>
