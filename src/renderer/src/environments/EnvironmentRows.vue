<script setup lang="ts">
import { computed } from 'vue'
import IconButton from '../components/IconButton.vue'
import { useText } from '../locales/use-text.ts'
import type { Row } from './environment-form.ts'

/** One list of an environment, which ends with an empty row. `givenSecrets`: it lists secrets, and the process has values for these. */
const props = defineProps<{
  title: string
  note: string
  nameLabel: string
  valueLabel: string
  problem: string
  problemOfRow: (index: number) => string
  givenSecrets?: readonly string[]
}>()
const rows = defineModel<Row[]>({ required: true })
const { t } = useText()
const shown = computed<Row[]>(() => [...rows.value, { name: '', value: '' }])

function type(index: number, field: 'name' | 'value', { target }: Event): void {
  const row = { ...shown.value[index]!, [field]: (target as HTMLInputElement).value }
  if (field === 'value') delete row.isLost
  rows.value = rows.value.toSpliced(index, 1, row)
}
function placeholderOf({ name, id }: Row): string {
  if (props.givenSecrets === undefined || name === '') return props.valueLabel
  return t(
    id !== undefined || props.givenSecrets.includes(name) ? 'environments.secretSet' : 'environments.secretUnset',
  )
}
</script>

<template>
  <div class="rows" role="group" :aria-label="title">
    <p><b>{{ title }}</b> <span class="dim">{{ note }}</span></p>
    <div v-for="(row, i) in shown" :key="i" class="row">
      <input
        :value="row.name"
        class="text-box mono"
        type="text"
        spellcheck="false"
        autocomplete="off"
        :placeholder="nameLabel"
        :aria-label="`${nameLabel} ${i + 1}`"
        :aria-invalid="problemOfRow(i) !== ''"
        @input="type(i, 'name', $event)"
      />
      <input
        :value="row.value"
        class="text-box mono"
        :type="givenSecrets ? 'password' : 'text'"
        spellcheck="false"
        :autocomplete="givenSecrets ? 'new-password' : 'off'"
        :placeholder="placeholderOf(row)"
        :aria-label="`${valueLabel} ${i + 1}`"
        @input="type(i, 'value', $event)"
      />
      <IconButton
        v-if="i < rows.length"
        icon="close"
        :label="`${t('editor.remove')} ${row.name}`"
        @click="rows = rows.toSpliced(i, 1)"
      />
      <p v-if="problemOfRow(i)" class="bad" role="alert">{{ problemOfRow(i) }}</p>
      <p v-else-if="row.isLost" class="warn" role="alert">{{ t('environments.lost', { name: row.name }) }}</p>
    </div>
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
  </div>
</template>

<style scoped>
.rows {
  display: grid;
  gap: 6px;
}
b {
  margin-right: 6px;
  font-weight: 600;
}
.row {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) 28px;
  align-items: center;
  gap: 4px 8px;
}
.row p {
  grid-column: 1 / -1;
}
</style>
