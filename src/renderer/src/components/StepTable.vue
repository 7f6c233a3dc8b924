<script setup lang="ts">
import { computed, reactive, shallowRef } from 'vue'
import { foldLines, holdsLine, openLines, type FoldedLine } from '../../../shared/compare/step-folds.ts'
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
import AppIcon from './AppIcon.vue'
import CardBox from './CardBox.vue'
import ScrolledTable from './ScrolledTable.vue'

/**
 * The sortable table of steps and transactions, of a run or a comparison. Steps fold under their transaction.
 * `chosen`: the key of the charted line.
 */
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
const tree = computed(() => foldLines(props.lines, sort.value))
const folds = computed(() => openLines(tree.value, () => true).filter(({ inner }) => inner.length > 0))
const toggled = reactive(new Map<string, boolean>())
const isOpen = (line: FoldedLine): boolean =>
  toggled.get(line.key) ?? holdsLine(line, ({ key, verdict }) => key === props.chosen || verdict === 'worse')
const areAllOpen = computed(() => folds.value.every(isOpen))

/** Leaves room for the buttons that open transactions, if there are any. */
const indent = ({ depth }: FoldedLine) => ({ paddingLeft: `${(folds.value.length > 0 ? 32 : 14) + 18 * depth}px` })

function openAll(open: boolean): void {
  for (const { key } of folds.value) toggled.set(key, open)
}
</script>

<template>
  <CardBox :title="t('stepTable.title')" :sub="sub" data-testid="step-table">
    <template #right>
      <slot />
      <button v-if="folds.length > 0" type="button" class="link" @click="openAll(!areAllOpen)">
        {{ t(areAllOpen ? 'stepTable.foldAll' : 'stepTable.openAll') }}
      </button>
      <button type="button" class="link" @click="copy(stepCsv(sortLines(lines, sort)))">
        {{ t('stepTable.copy') }}
      </button>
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
        <template v-for="line in openLines(tree, isOpen)" :key="line.key">
          <tr
            :class="{ chosen: chosen === line.key, transaction: line.part.transaction }"
            :data-verdict="line.verdict"
            data-testid="step-result"
          >
            <td class="name" :style="indent(line)">
              <button
                v-if="line.inner.length > 0"
                type="button"
                class="fold"
                :aria-expanded="isOpen(line)"
                :aria-label="t('stepTable.stepsOf', { name: line.label })"
                @click="toggled.set(line.key, !isOpen(line))"
              >
                <AppIcon name="chevron" />
              </button>
              <button
                v-if="canChoose?.(line)"
                type="button"
                :aria-pressed="chosen === line.key"
                @click="$emit('choose', line)"
              >
                {{ line.label }}
              </button>
              <template v-else>{{ line.label }}</template>
              <span v-if="line.onlyStep" class="only dim">{{ ` ${line.onlyStep}` }}</span>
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
            <td :style="indent(line)">↳ HTTP {{ status }}</td>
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
.name button:not(.fold) {
  text-decoration: underline dotted var(--control);
  text-underline-offset: 3px;
}
.name button:not(.fold):hover {
  text-decoration-style: solid;
}
.lines .fold {
  display: inline-grid;
  place-items: center;
  margin-left: -24px;
  vertical-align: middle;
  color: var(--text-2);
}
.fold[aria-expanded='false'] {
  transform: rotate(-90deg);
}
.only {
  margin-left: 4px;
  font-weight: 400;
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
