<script setup lang="ts">
import { computed } from 'vue'
import { LIMIT_MODES, LIMIT_SCOPES } from '../../../../shared/task/steps/rate-limits.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import { useText } from '../../locales/use-text.ts'
import PairTable from '../fields/PairTable.vue'
import type { LimitRow } from './rate-limit-form.ts'

/** The rate limits of the task, each with who shares it, and how. */
const rows = defineModel<LimitRow[]>({ required: true })
const { t } = useText()
const scopes = computed(() =>
  ([...LIMIT_SCOPES, 'disabled'] as const).map((value) => ({ value, label: t(`rateLimits.per.${value}`) })),
)
const modes = computed(() => LIMIT_MODES.map((value) => ({ value, label: t(`rateLimits.mode.${value}`) })))

function change(index: number, changed: (row: LimitRow) => LimitRow): void {
  rows.value = rows.value.map((row, i) => (i === index ? changed(row) : row))
}

function chooseScope(index: number, scope: (typeof scopes.value)[number]['value']): void {
  change(index, ({ disabled: _, ...row }) =>
    scope === 'disabled' ? { ...row, disabled: true } : { ...row, per: scope },
  )
}
</script>

<template>
  <p class="dim">{{ t('rateLimits.note') }}</p>
  <PairTable v-slot="{ index }" v-model="rows" path="rateLimits" plain names :name-label="t('vars.name')">
    <div class="choices">
      <ChoiceSelect
        :model-value="rows[index]?.disabled ? 'disabled' : (rows[index]?.per ?? 'run')"
        :options="scopes"
        :label="t('rateLimits.per', { name: rows[index]?.name ?? '' })"
        @update:model-value="chooseScope(index, $event)"
      />
      <ChoiceSelect
        v-if="rows[index]?.per !== 'user'"
        :model-value="rows[index]?.mode ?? 'steady'"
        :options="modes"
        :label="t('rateLimits.mode', { name: rows[index]?.name ?? '' })"
        @update:model-value="change(index, (row) => ({ ...row, mode: $event }))"
      />
    </div>
  </PairTable>
</template>

<style scoped>
p {
  margin-bottom: 10px;
}
.pairs :deep(.further) {
  grid-template-columns: minmax(80px, 1fr) minmax(80px, 1fr) minmax(0, 4fr) 28px;
}
.choices {
  display: flex;
  gap: 6px;
}
</style>
