<script setup lang="ts">
import type { RunView } from '../../../../shared/results/run.ts'
import { count, countShort, percent } from '../../../../shared/format.ts'
import { byFailures, sortedIfLong } from '../../../../shared/results/views/long-lists.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'

/** The result of each check over the whole run. */
defineProps<{ checks: RunView['checks'] }>()
const { t } = useText()
</script>

<template>
  <CardBox class="checks" :title="t('checks.title')" data-testid="checks-card">
    <ScrolledTable class="scroll" :label="t('checks.title')">
      <thead>
        <tr>
          <th scope="col">{{ t('checks.check') }}</th>
          <th scope="col">{{ t('checks.passed') }}</th>
          <th scope="col">{{ t('chart.failed') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="{ expression, passed, failed } in sortedIfLong(checks, byFailures)" :key="expression">
          <td class="name mono">{{ expression }}</td>
          <td>{{ percent(passed + failed === 0 ? null : passed / (passed + failed)) }}</td>
          <td :class="{ bad: failed > 0 }" :title="count(failed)">{{ countShort(failed) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
.checks {
  flex: none;
}
.scroll {
  max-height: 164px;
}
.name {
  width: 100%;
  max-width: 0;
  white-space: normal;
  overflow-wrap: anywhere;
}
</style>
