<script setup lang="ts">
import { computed } from 'vue'
import { bytes, latency } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { PHASE_COLUMNS, PHASES, TIME_ROWS } from '../../../../shared/results/views/time-rows.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'

/** The whole-run figures that the report has but the tiles leave out. */
const props = defineProps<{ figures: NonNullable<RunView['figures']> }>()
const { t } = useText()
const phases = computed(() => PHASES.filter((phase) => props.figures.phases[phase].p50 !== null))
</script>

<template>
  <CardBox :title="t('times.title')" data-testid="figures">
    <ScrolledTable :label="t('times.percentile')">
      <thead>
        <tr>
          <th scope="col">{{ t('times.percentile') }}</th>
          <th scope="col">{{ t('times.response') }}</th>
          <th scope="col">{{ t('times.service') }}</th>
          <th scope="col">{{ t('times.lag') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="name in TIME_ROWS" :key="name">
          <td>{{ name === 'min' || name === 'mean' ? t(`metric.${name}`) : name }}</td>
          <td>{{ latency(figures.responseTime[name]) }}</td>
          <td>{{ latency(figures.serviceTime[name]) }}</td>
          <td>{{ latency(figures.scheduleLag[name]) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <ScrolledTable v-if="phases.length > 0" :label="t('times.phases')">
      <thead>
        <tr>
          <th scope="col">{{ t('times.phase') }}</th>
          <th v-for="name in PHASE_COLUMNS" :key="name" scope="col">{{ name }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="phase in phases" :key="phase">
          <td>{{ t(`phase.${phase}`) }}</td>
          <td v-for="name in PHASE_COLUMNS" :key="name">{{ latency(figures.phases[phase][name]) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <p>
      {{ t('times.bytes', { received: bytes(figures.bytes.received), sent: bytes(figures.bytes.sent) }) }}
    </p>
  </CardBox>
</template>

<style scoped>
th {
  white-space: normal;
  vertical-align: bottom;
}
p {
  padding: 2px 14px 11px;
  color: var(--text-2);
}
</style>
