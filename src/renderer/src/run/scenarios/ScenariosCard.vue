<script setup lang="ts">
import { computed } from 'vue'
import type { RunView } from '../../../../shared/results/run.ts'
import { scenarioFigures } from '../../../../shared/tables/load-tables.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'
import { useTableReader } from '../common/use-table-reader.ts'
import ScenarioRow from './ScenarioRow.vue'

/**
 * A table with a row for the whole run and one for each scenario, with its rate and results. The selected row decides
 * what the rest of the screen shows.
 */
defineProps<{ view: RunView }>()
const { t } = useText()
const { step: chosen, place, select } = useRunCharts()
// Sliders and goals take most of the room.
const reader = useTableReader('short')
const columns = computed(() => scenarioFigures(reader.value))

/** Choosing a scenario again shows all of them, unless one of its steps was charted. */
function choose(scenario: number): void {
  select(chosen.value === scenario && place.value?.step === undefined ? null : { scenario })
}
</script>

<template>
  <section class="card" :aria-label="t('scenarios.title')" data-testid="scenarios-card">
    <ScrolledTable class="scroll" :label="t('scenarios.title')">
      <thead>
        <tr>
          <th scope="col">{{ t(view.run.endedAt === null ? 'tile.recent' : 'tile.whole') }}</th>
          <th scope="col">{{ t('scenarios.target') }}</th>
          <th scope="col">{{ t('result.rate') }}</th>
          <th v-for="[head] in columns" :key="head" scope="col" :class="head">{{ head }}</th>
          <th scope="col">{{ t('result.goals') }}</th>
        </tr>
      </thead>
      <tbody>
        <ScenarioRow :view="view" :columns="columns" :chosen="chosen === null" @choose="select(null)" />
        <ScenarioRow
          v-for="(scenario, i) in view.scenarios"
          :key="scenario.name"
          :view="view"
          :scenario="scenario"
          :columns="columns"
          :chosen="chosen === i"
          @choose="choose(i)"
        />
      </tbody>
    </ScrolledTable>
  </section>
</template>

<style scoped>
.card {
  flex: none;
}
.scroll {
  max-height: 290px;
  margin-bottom: 2px;
}
.scroll :deep(:is(th, td):not(:first-child)) {
  padding-left: 14px;
}
@media (max-width: 1000px) {
  .scroll :deep(:is(.p50, .p95, .thresholds .label)) {
    display: none;
  }
}
</style>
