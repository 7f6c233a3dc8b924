<script setup lang="ts">
import { computed, reactive } from 'vue'
import type { RunView } from '../../../../shared/results/run.ts'
import { resultTables, type Topic } from '../../../../shared/tables/result-tables.ts'
import type { Table } from '../../../../shared/tables/table.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'
import { useTableReader } from '../common/use-table-reader.ts'

/** A card for each table of these topics. `except` names a table that has a place of its own, and `only` fills that. */
const props = defineProps<{ view: RunView; topics: readonly Topic[]; except?: string; only?: string }>()
const { part, stretch, view: whole } = useRunCharts()
const { t } = useText()
const reader = useTableReader()
const isExpanded = reactive<Record<string, boolean>>({})
const tables = computed(() => {
  const { tracing, run } = whole.value
  // Only the results of an ended run contain the link.
  const source = { ...props.view, ...(tracing && { tracing: { ...run.spec.tracing, ...tracing } }), part: part.value }
  return props.topics
    .flatMap((topic) => resultTables(topic, source, reader.value))
    .filter(({ id }) => id !== props.except && id === (props.only ?? id))
})

/** The figures always cover the whole run. During a zoom, the subtitle points this out. */
function subtitle({ sub = '' }: Table): string {
  const isSaid = stretch.value === null || sub.includes(t('tile.whole'))
  return isSaid ? sub : [sub, t('tile.whole')].filter(Boolean).join(' · ')
}

/** Rows with colours are parts of a whole, and their first figure is their size. */
function barOf({ rows }: Table): { flexGrow: number; background: string }[] {
  return rows.flatMap(([name, size]) =>
    name?.colour === undefined ? [] : [{ flexGrow: size?.value ?? 0, background: `var(--${name.colour})` }],
  )
}

const hiddenRows = ({ rows, shown = rows.length }: Table): number => rows.length - shown
</script>

<template>
  <CardBox
    v-for="table in tables"
    :key="table.id"
    class="result"
    :title="table.title"
    :sub="subtitle(table)"
    :data-testid="`table-${table.id}`"
  >
    <template v-if="hiddenRows(table) > 0" #right>
      <button type="button" class="link" @click="isExpanded[table.id] = !isExpanded[table.id]">
        {{ isExpanded[table.id] ? t('slowest.fewer') : t('slowest.more', { count: hiddenRows(table) }) }}
      </button>
    </template>
    <div v-if="barOf(table).length > 0" class="bar" aria-hidden="true">
      <i v-for="(style, i) in barOf(table)" :key="i" :style="style" />
    </div>
    <ScrolledTable class="rows" :class="{ long: table.shown !== undefined }" :label="table.title">
      <thead>
        <tr>
          <th v-for="head in table.heads" :key="head" scope="col">{{ head }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(cells, row) in isExpanded[table.id] ? table.rows : table.rows.slice(0, table.shown)" :key="row">
          <td
            v-for="({ text, value, notes, mark, colour, tone, href, isCode }, column) in cells"
            :key="column"
            :class="[tone, { words: value === undefined }]"
          >
            <b v-if="mark" :class="mark.tone" role="img" :aria-label="mark.label" :aria-hidden="!mark.label">{{
              mark.sign
            }}</b>
            <i v-if="colour" :style="{ background: `var(--${colour})` }" aria-hidden="true" />
            <a v-if="href" class="link mono" :href="href" target="_blank" rel="noopener noreferrer">{{ text }}</a>
            <span v-else :class="{ mono: isCode }">{{ text }}</span>
            <div v-for="note in notes" :key="note" class="dim">{{ note }}</div>
          </td>
        </tr>
      </tbody>
    </ScrolledTable>
    <p v-if="table.note">{{ table.note }}</p>
    <p v-if="$slots[table.id]"><slot :name="table.id" /></p>
  </CardBox>
</template>

<style scoped>
.result {
  flex: none;
}
.rows {
  max-height: 310px;
  user-select: text;
}
.long {
  max-height: 70vh;
}
.rows th {
  white-space: normal;
  vertical-align: bottom;
}
.rows .words {
  padding-block: 5px;
  white-space: pre-wrap;
}
.rows .words:first-child {
  min-width: 7em;
  overflow-wrap: anywhere;
}
.long .words:first-child {
  width: 36%;
  min-width: 200px;
}
b {
  margin-right: 6px;
}
td i {
  display: inline-block;
  width: 8px;
  height: 8px;
  margin-right: 6px;
  border-radius: 2px;
}
.bar {
  display: flex;
  gap: 1px;
  height: 10px;
  margin: 8px 14px 2px;
  border-radius: 3px;
  overflow: hidden;
}
.bar i {
  flex: 1 1 3px;
  min-width: 3px;
}
p {
  padding: 2px 14px 11px;
  color: var(--text-2);
}
</style>
