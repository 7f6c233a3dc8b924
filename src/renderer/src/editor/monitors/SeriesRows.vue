<script setup lang="ts">
import { computed } from 'vue'
import { MAX_CUSTOM_SERIES, ROLES, UNITS } from '../../../../shared/task/monitor.ts'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import type { SeriesRow } from './monitor-form.ts'
import { signalChoices } from './signal-choices.ts'
import { focusAdded } from '../fields/focus-added.ts'

/** The user's own series of a monitor. `isServer`: it is a Prometheus server, which takes any PromQL. */
defineProps<{ rows: SeriesRow[]; path: string; isServer: boolean }>()
const { t, language } = useText()
/** An option cannot have an empty value. */
const NONE = ' '
const EXAMPLE = 'jobs_waiting{queue="mail"}'
const roles = computed<{ value: string; label: string }[]>(() => [
  { value: NONE, label: t('monitorForm.role.none') },
  ...(Object.keys(ROLES) as (keyof typeof ROLES)[]).map((value) => ({ value, label: t(`monitorForm.role.${value}`) })),
  ...signalChoices(language.value),
])
const units = computed(() =>
  UNITS.map((unit) => ({
    value: unit || NONE,
    label: unit === 'share' || unit === 'cores' ? t(`monitorForm.unit.${unit}`) : unit || t('monitorForm.unit.auto'),
  })),
)
</script>

<template>
  <div class="series">
    <div v-for="(row, i) in rows" :key="i" class="row">
      <TextField v-model="row.name" :path="`${path}[${i}].name`" :label="t('monitorForm.seriesName')" />
      <TextField
        v-model="row.query"
        mono
        :path="`${path}[${i}].query`"
        :label="isServer ? 'PromQL' : t('monitorForm.query')"
        :placeholder="EXAMPLE"
      />
      <SelectField
        :model-value="row.role || NONE"
        :options="roles"
        :label="t('monitorForm.role')"
        @update:model-value="row.role = $event.trim()"
      />
      <SelectField
        :model-value="row.unit || NONE"
        :options="units"
        :label="t('monitorForm.unit')"
        @update:model-value="row.unit = $event.trim()"
      />
      <span class="remove"
        ><IconButton icon="close" :label="`${t('editor.remove')} ${row.name}`" @click="rows.splice(i, 1)"
      /></span>
    </div>
    <button
      v-if="rows.length < MAX_CUSTOM_SERIES"
      type="button"
      class="link"
      @click="focusAdded(() => rows.push({ name: '', query: '', role: '', unit: '' }))"
    >
      {{ t('monitorForm.addSeries') }}
    </button>
  </div>
</template>

<style scoped>
.series {
  display: grid;
  gap: 8px;
  margin-bottom: 12px;
}
.row {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 5fr) minmax(0, 3fr) minmax(0, 2fr) auto;
  align-items: start;
  gap: 8px;
}
.row :deep(.trigger) {
  width: 100%;
}
.remove {
  margin-top: 22px;
}
.link {
  justify-self: start;
}
</style>
