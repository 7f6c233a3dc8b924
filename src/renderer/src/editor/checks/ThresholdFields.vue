<script setup lang="ts">
import { computed } from 'vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'
import SwitchField from '../../components/SwitchField.vue'
import FieldGrid from '../fields/FieldGrid.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { EACH, FIGURES, isOfValue, setMetric, takesStatus, takesWindow, type Scope } from './threshold-choices.ts'
import { metricParts, type ThresholdRow } from './threshold-form.ts'

/** What one threshold measures. `scopes` is null for a script, whose names are only known while it runs. */
const props = defineProps<{ row: ThresholdRow; scopes: Scope[] | null; path: string }>()
const { t } = useText()
const parts = computed(() => metricParts(props.row.metric))
const scope = computed(() => scopeNamed(parts.value.name))
const name = computed({ get: () => parts.value.name, set: (text) => setMetric(props.row, scopeNamed(text)) })
/** An option cannot have an empty value, and no name consists of a space. */
const ALL = ' '
const choices = computed(() =>
  props.scopes
    ?.map((one) => ({ value: one.name || ALL, label: scopeLabel(one) }))
    // A file can name more than the menu offers, such as `http_req_failed`.
    .concat(
      props.scopes.some((one) => one.name === scope.value.name)
        ? []
        : [
            {
              value: scope.value.name,
              label: scope.value.kind === 'named' ? scope.value.name : scopeLabel(scope.value),
            },
          ],
    ),
)
const figures = computed(() => FIGURES[scope.value.kind].map((value) => ({ value, label: t(`threshold.of.${value}`) })))
const stats = computed(() =>
  (['p', 'mean', 'min', 'max'] as const).map((value) => ({ value, label: t(`threshold.stat.${value}`) })),
)
const stat = computed<string>({
  get: () => (parts.value.stat.startsWith('p') ? 'p' : parts.value.stat),
  set: (chosen) => setMetric(props.row, scope.value, { stat: chosen === 'p' ? 'p95' : chosen }),
})
const percentile = computed({
  get: () => parts.value.stat.slice(1),
  set: (text) => setMetric(props.row, scope.value, { stat: `p${text.replace(',', '.').replace(/[^\d.]/g, '')}` }),
})
const operators = computed(() =>
  [...new Set(['<', '<=', '>', '>=', props.row.operator] as const)].map((value) => ({
    value,
    label: t(`operator.${value}`),
  })),
)
const status = computed({
  get: () => props.row.status ?? '',
  set: (text) => (text.trim() === '' ? delete props.row.status : (props.row.status = text)),
})
const every = computed({
  get: () => props.row.every ?? '',
  set: (text) => (text.trim() === '' ? delete props.row.every : (props.row.every = text)),
})

function scopeLabel(one: Scope): string {
  return t(isOfValue(one) ? 'threshold.value' : (`threshold.${one.kind}` as TextKey), { name: one.name })
}

function scopeNamed(wanted: string): Scope {
  if (wanted === EACH.name) return EACH
  return props.scopes?.find((one) => one.name === wanted) ?? { kind: wanted === '' ? 'all' : 'named', name: wanted }
}
</script>

<template>
  <FieldGrid data-testid="threshold-fields">
    <SwitchField
      v-if="choices === undefined"
      class="whole"
      :model-value="scope === EACH"
      :label="t('threshold.eachGroup')"
      @update:model-value="name = $event ? EACH.name : ''"
    />
    <TextField
      v-if="choices === undefined && scope !== EACH"
      v-model="name"
      class="whole"
      bare
      :path="path"
      :label="t('threshold.named')"
      :placeholder="t('threshold.all')"
    />
    <SelectField
      v-else-if="choices && (choices.length > 1 || name !== '')"
      class="whole"
      :model-value="name || ALL"
      :options="choices"
      :label="t('scope.label')"
      @update:model-value="name = $event.trim()"
    />
    <SelectField
      v-if="figures.length > 1 || figures[0]?.value !== parts.figure"
      :model-value="parts.figure"
      :options="figures"
      :label="t('threshold.figure')"
      @update:model-value="setMetric(row, scope, { figure: $event })"
    />
    <SelectField v-model="row.operator" :options="operators" :label="t('check.operator')" />
    <SelectField v-if="stat !== ''" v-model="stat" :options="stats" :label="t('threshold.stat')" />
    <TextField v-if="stat === 'p'" v-model="percentile" bare :path="path" :label="t('threshold.stat.p')" />
    <TextField
      v-if="takesStatus(scope, parts.figure)"
      v-model="status"
      bare
      :path="path"
      :label="t('threshold.status')"
      :placeholder="t('threshold.anyStatus')"
      :title="t('metric.statusHint')"
    />
    <TextField
      v-if="takesWindow(scope, parts.figure)"
      v-model="every"
      bare
      :path="path"
      :label="t('threshold.window')"
      :placeholder="t('threshold.noWindow')"
    />
  </FieldGrid>
</template>
