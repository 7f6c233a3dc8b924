<script setup lang="ts">
import { ref } from 'vue'
import AppButton from '../../components/AppButton.vue'
import { useText } from '../../locales/use-text.ts'
import type { DataRow } from './data-form.ts'
import { appendRow } from './typed-rows.ts'

/** The fields for one more row of a data file. */
const props = defineProps<{ row: DataRow }>()
const { t, messageText } = useText()
const cells = ref<Record<string, string>>({})
const problem = ref('')

function add(event: Event): void {
  const form = event.target as HTMLFormElement
  form.querySelector('input')?.focus()
  if (Object.values(cells.value).every((text) => text === '')) return
  problem.value = messageText(appendRow(props.row, cells.value) ?? undefined)
  if (problem.value === '') cells.value = {}
}
</script>

<template>
  <form @submit.prevent="add">
    <input
      v-for="column in row.columns"
      :key="column"
      v-model="cells[column]"
      class="text-box mono"
      type="text"
      spellcheck="false"
      autocomplete="off"
      :placeholder="column"
      :aria-label="t('data.newCell', { column })"
    />
    <AppButton type="submit">{{ t('data.addRow') }}</AppButton>
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
  </form>
</template>

<style scoped>
form {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
}
input {
  flex: 1 1 120px;
  max-width: 240px;
}
</style>
