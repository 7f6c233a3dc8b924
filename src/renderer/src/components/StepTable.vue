<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import {
  nextSort,
  sortLines,
  stepCsv,
  stepHeads,
  type StepLine,
  type StepSort,
} from '../../../shared/compare/step-table.ts'
import { useCopy } from '../composables/export-text.ts'
import { useText } from '../locales/use-text.ts'
import CardBox from './CardBox.vue'
import ScrolledTable from './ScrolledTable.vue'

/** The sortable table of steps and transactions, of a run or a comparison. `chosen`: the key of the charted line. */
const props = defineProps<{
  lines: readonly StepLine[]
  sub: string
  chosen?: string | undefined
  canChoose?: (line: StepLine) => boolean
}>()
defineEmits<{ choose: [line: StepLine] }>()
const { t } = useText()
const copy = useCopy()
const sort = shallowRef<StepSort | null>(null)
const sorted = computed(() => sortLines(props.lines, sort.value))
</script>

<template>
  <CardBox :title="t('stepTable.title')" :sub="sub" data-testid="step-table">
    <template #right>
      <slot />
      <button type="button" class="link" @click="copy(stepCsv(sorted))">{{ t('stepTable.copy') }}</button>
    </template>
    <ScrolledTable class="lines" :label="t('stepTable.title')">
      <thead>
        <tr>
          <th
            v-for="{ column, label } in stepHeads(lines, t)"
            :key="column"
            scope="col"
            :aria-sort="sort?.column === column ? sort.direction : undefined"
          >
            <button type="button" @click="sort = nextSort(sort, column)">{{ label }}</button>
          </th>
        </tr>
      </thead>
      <tbody>
        <template v-for="line in sorted" :key="line.key">
          <tr
            :class="{ chosen: chosen === line.key, transaction: line.part.transaction }"
            :data-verdict="line.verdict"
            data-testid="step-result"
          >
            <td class="name">
              <button
                v-if="canChoose?.(line)"
                type="button"
                :aria-pressed="chosen === line.key"
                @click="$emit('choose', line)"
              >
                {{ line.name }}
              </button>
              <template v-else>{{ line.name }}</template>
            </td>
            <td
              v-for="cell in line.cells"
              :key="cell.column"
              :class="[cell.tone, { change: cell.column === 'change' }]"
              :title="cell.detail"
            >
              {{ cell.text }} <small v-if="cell.before">{{ cell.before.text }}</small>
            </td>
          </tr>
          <tr v-for="{ status, cells } in line.statuses" :key="status" class="dim">
            <td>↳ HTTP {{ status }}</td>
            <td v-for="cell in cells" :key="cell.column">{{ cell.text }}</td>
          </tr>
        </template>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
/* Leaves room for a chart above the table. */
.lines {
  max-height: max(300px, 100vh - 310px);
  scroll-padding-top: 32px;
}
.lines button {
  min-width: 24px;
  min-height: 24px;
  padding: 0;
  font: inherit;
  color: inherit;
  text-align: inherit;
}
.lines :is(th button:hover, [aria-sort] button, .chosen button) {
  color: var(--accent);
}
[aria-sort='ascending'] button::after {
  content: ' ↑' / '';
}
[aria-sort='descending'] button::after {
  content: ' ↓' / '';
}
.card .lines tr > :is(th, td):not(:first-child) {
  padding-left: 16px;
}
.lines td:not(:first-child) {
  width: 6%;
}
.lines td.name {
  min-width: 160px;
  white-space: normal;
  overflow-wrap: anywhere;
}
.name button {
  text-decoration: underline dotted var(--control);
  text-underline-offset: 3px;
}
.name button:hover {
  text-decoration-style: solid;
}
.transaction .name {
  font-weight: 600;
}
.lines td.change {
  width: 17%;
  min-width: 150px;
  white-space: normal;
}
.lines td:has(small) {
  padding-block: 3px;
}
td small {
  display: block;
  font-size: 11px;
  color: var(--text-3);
}
.chosen td {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
</style>
