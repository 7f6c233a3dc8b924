<script setup lang="ts">
import { computed, reactive } from 'vue'
import { stepLabel, tracingTables } from '../../../../shared/results/views/tracing-tables.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'

/** Server-Timing and the slowest requests of the selected scenario or step, or else of all. */
const { part, view } = useRunCharts()
const { t } = useText()
const isExpanded = reactive<Record<string, boolean>>({})
const tables = computed(() => {
  const { tracing, run } = view.value
  // Only the results of an ended run contain the link.
  return tracing === undefined ? [] : tracingTables({ ...run.spec.tracing, ...tracing }, t, part.value)
})
</script>

<template>
  <CardBox
    v-for="{ id, title, sub, heads, rows, shown } in tables"
    :key="id"
    class="tracing"
    :title="title"
    :sub="[stepLabel(part), sub].filter(Boolean).join(' · ')"
    :data-testid="id"
  >
    <template v-if="rows.length > shown" #right>
      <button type="button" class="link" @click="isExpanded[id] = !isExpanded[id]">
        {{ isExpanded[id] ? t('slowest.fewer') : t('slowest.more', { count: rows.length - shown }) }}
      </button>
    </template>
    <ScrolledTable class="rows" :label="title">
      <thead>
        <tr>
          <th v-for="head in heads" :key="head" scope="col">{{ head }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(cells, row) in isExpanded[id] ? rows : rows.slice(0, shown)" :key="row">
          <td v-for="({ text, notes, href, isCode }, column) in cells" :key="column">
            <a v-if="href" class="link mono" :href="href" target="_blank" rel="noopener noreferrer">{{ text }}</a>
            <span v-else :class="{ mono: isCode }">{{ text }}</span>
            <div v-for="note in notes" :key="note" class="dim">{{ note }}</div>
          </td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
.tracing {
  flex: none;
}
.rows {
  max-height: 70vh;
  user-select: text;
}
td:first-child {
  width: 36%;
  min-width: 200px;
  padding-block: 5px;
  white-space: normal;
  overflow-wrap: anywhere;
}
</style>
