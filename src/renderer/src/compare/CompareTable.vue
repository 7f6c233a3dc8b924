<script setup lang="ts">
import { changeText, metricValue, targetRateText } from '../../../shared/compare/change-text.ts'
import type { Comparison } from '../../../shared/compare/compare.ts'
import type { FigureRow } from '../../../shared/compare/part-rows.ts'
import { elapsed } from '../../../shared/format.ts'
import CardBox from '../components/CardBox.vue'
import ScrolledTable from '../components/ScrolledTable.vue'
import { CHANGES } from '../labels/run-state.ts'
import { tagTexts } from '../labels/task-text.ts'
import { moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'

/**
 * A table with one row per metric and one column per run, followed by each run's change against the first. Symbols and
 * text make it readable without colour.
 */
defineProps<{ title: string; comparison: Comparison; rows: FigureRow[] }>()
const { t, language } = useText()
</script>

<template>
  <CardBox :title="title">
    <ScrolledTable :label="t('compare.title')" data-testid="comparison">
      <thead>
        <tr>
          <th scope="col">{{ t('compare.figure') }}</th>
          <th v-for="(run, i) in comparison.runs" :key="run.id" scope="col">
            <RouterLink :to="{ name: 'run', params: { id: run.id } }"
              ><i :style="{ background: `var(--${RUN_COLOURS[i]})` }" aria-hidden="true" />{{
                t('compare.run', { letter: RUN_LETTERS[i] ?? '' })
              }}</RouterLink
            >
            <small
              >{{ moment(Date.parse(run.startedAt), language) }} · {{ elapsed(run.durationMs)
              }}<template v-if="run.targetRate !== null"> · {{ targetRateText(comparison, run) }}</template
              ><template v-for="tag in tagTexts({ tags: run.tags ?? {} })" :key="tag"> · {{ tag }}</template></small
            >
          </th>
          <th v-for="(run, i) in comparison.runs.slice(1)" :key="`change-${run.id}`" scope="col">
            {{ t('compare.change', { letter: `A → ${RUN_LETTERS[i + 1] ?? ''}` }) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="metric in rows" :key="metric.label" :data-metric="metric.metric">
          <td class="name">{{ metric.label }}</td>
          <td v-for="(figure, i) in metric.figures" :key="i">{{ metricValue(metric, figure.value) }}</td>
          <td
            v-for="(figure, i) in metric.figures.slice(1)"
            :key="`change-${i}`"
            :class="CHANGES[figure.verdict].tone"
            :data-verdict="figure.verdict"
          >
            <span aria-hidden="true">{{ CHANGES[figure.verdict].mark }}</span>
            {{ changeText(metric, figure, t) }}
          </td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
th small {
  display: block;
  color: var(--text-3);
  /* Long tags must not push the changes out of sight. */
  white-space: normal;
}
.name {
  max-width: 40ch;
  white-space: normal;
  overflow-wrap: break-word;
}
i {
  display: inline-block;
  width: 12px;
  height: 3px;
  margin-right: 6px;
  border-radius: 2px;
  vertical-align: 3px;
}
</style>
