<script setup lang="ts">
import { useText } from '../../locales/use-text.ts'
import type { ResponseValue } from './response-value.ts'

/**
 * Headers or cookies, one per row. A click selects a row's `value`. Request headers have no `value`, so they cannot be
 * selected.
 */
defineProps<{ rows: readonly { name: string; text: string; note?: string; value?: ResponseValue }[]; label: string }>()
const chosen = defineModel<ResponseValue | null>({ default: null })
const { t } = useText()
</script>

<template>
  <table class="mono" :aria-label="label">
    <thead class="sr-only">
      <tr>
        <th scope="col">{{ t('steps.name') }}</th>
        <th scope="col">{{ t('editor.value') }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="(row, i) in rows" :key="i">
        <th scope="row">{{ row.name }}</th>
        <td>
          <button
            v-if="row.value"
            type="button"
            :aria-pressed="chosen !== null && chosen.place === row.value.place && chosen.text === row.text"
            @click="chosen = row.value"
          >
            {{ row.text || '–' }}
          </button>
          <template v-else>{{ row.text || '–' }}</template>
          <span v-if="row.note" class="dim">{{ row.note }}</span>
        </td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
table {
  width: 100%;
  border-collapse: collapse;
  line-height: 18px;
}
th,
td {
  padding: 4px 0;
  border-bottom: 1px solid var(--border);
  text-align: left;
  vertical-align: top;
  overflow-wrap: anywhere;
}
th {
  width: 32%;
  padding-right: 12px;
  font-weight: 400;
  color: var(--text-2);
}
button {
  padding: 0 3px;
  margin-left: -3px;
  border-radius: 3px;
  font: inherit;
  white-space: normal;
  overflow-wrap: anywhere;
  cursor: pointer;
}
button:hover {
  background: var(--raised);
}
button[aria-pressed='true'] {
  background: color-mix(in srgb, var(--accent) 10%, transparent);
  box-shadow: 0 0 0 1px var(--accent);
}
span {
  display: block;
}
</style>
