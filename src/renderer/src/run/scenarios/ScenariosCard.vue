<script setup lang="ts">
import type { RunView } from '../../../../shared/results/run.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'
import ScenarioRow from './ScenarioRow.vue'
import { unitOfView } from '../../../../shared/results/views/rate-units.ts'

/**
 * A table with a row for the whole run and one for each scenario, with its rate and results. The selected row decides
 * what the rest of the screen shows.
 */
defineProps<{ view: RunView }>()
const { t } = useText()
const { step: chosen, place, select } = useRunCharts()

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
          <th scope="col" class="p50">p50</th>
          <th scope="col" class="p95">p95</th>
          <th scope="col">p99</th>
          <th scope="col">{{ t(unitOfView(view).startsWith('req') ? 'run.errors' : 'tile.failedIterations') }}</th>
          <th scope="col">{{ t('result.goals') }}</th>
        </tr>
      </thead>
      <tbody>
        <ScenarioRow :view="view" :chosen="chosen === null" @choose="select(null)" />
        <ScenarioRow
          v-for="(scenario, i) in view.scenarios"
          :key="scenario.name"
          :view="view"
          :scenario="scenario"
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
