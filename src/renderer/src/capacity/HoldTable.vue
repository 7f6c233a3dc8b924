<script setup lang="ts">
import { computed } from 'vue'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import {
  levelFigures,
  levelMark,
  levelName,
  levelReason,
  sortedLevels,
} from '../../../shared/results/views/capacity-levels.ts'
import StateMark from '../components/StateMark.vue'
import { useText } from '../locales/use-text.ts'

const props = defineProps<{ search: CapacityView }>()
const { t, language } = useText()
const figures = computed(() => levelFigures(props.search, t))
const rows = computed(() => sortedLevels(props.search).map((hold) => ({ hold, mark: levelMark(props.search, hold) })))
</script>

<template>
  <table class="table" data-testid="capacity-holds">
    <thead>
      <tr>
        <th scope="col">{{ t('capacity.outcome') }}</th>
        <th scope="col">{{ t('capacity.load') }}</th>
        <th v-for="{ name } in figures" :key="name" scope="col">{{ name }}</th>
        <th scope="col" class="why">{{ t('capacity.why') }}</th>
        <th scope="col">{{ t('capacity.run') }}</th>
      </tr>
    </thead>
    <tbody>
      <tr v-for="{ hold, mark } in rows" :key="hold.runId">
        <td>
          <StateMark v-bind="mark" :label="t(mark.key)" />
          {{ t(mark.key) }}
        </td>
        <td>{{ levelName(search, hold.rate, t) }}</td>
        <td v-for="{ name, text, valueAt } in figures" :key="name">{{ text(valueAt(hold)) }}</td>
        <td class="why">{{ levelReason(hold, language) }}</td>
        <td>
          <RouterLink :to="{ name: 'run', params: { id: hold.runId } }">{{ t('capacity.openRun') }}</RouterLink>
        </td>
      </tr>
    </tbody>
  </table>
</template>

<style scoped>
.table {
  margin-top: 6px;
  margin-bottom: 6px;
}
.table :is(th, td) {
  padding-right: 16px;
}
.table th {
  white-space: normal;
}
.table .why {
  width: 42%;
  text-align: left;
  white-space: normal;
  overflow-wrap: anywhere;
}
.table td.why {
  padding-block: 4px;
}
</style>
