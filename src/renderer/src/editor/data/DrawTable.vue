<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import { useText } from '../../locales/use-text.ts'
import PairTable from '../fields/PairTable.vue'
import type { DrawRow } from './draw-form.ts'

/** The values of `draw`, each with how often it is drawn. */
defineProps<{ path: string }>()
const rows = defineModel<DrawRow[]>({ required: true })
const { t } = useText()
const times = computed(() =>
  (['iterations', 'user'] as const).map((value) => ({ value, label: t(`steps.once.${value}`) })),
)

function choose(index: number, time: 'iterations' | 'user'): void {
  rows.value = rows.value.map((row, i) =>
    i === index ? { name: row.name, value: row.value, ...(time === 'user' && { once: time }) } : row,
  )
}
</script>

<template>
  <PairTable v-slot="{ index }" v-model="rows" :path="path" plain names :name-label="t('vars.name')">
    <ChoiceSelect
      :model-value="rows[index]?.once ?? 'iterations'"
      :options="times"
      :label="t('draw.when', { name: rows[index]?.name ?? '' })"
      @update:model-value="choose(index, $event)"
    />
  </PairTable>
</template>
