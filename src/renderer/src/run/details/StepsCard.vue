<script setup lang="ts">
import { computed } from 'vue'
import { partKey } from '../../../../shared/compare/part-name.ts'
import { stepLines, type StepLine } from '../../../../shared/compare/step-table.ts'
import type { StepRow } from '../../../../shared/results/views/step-rows.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import StepTable from '../../components/StepTable.vue'
import { useText } from '../../locales/use-text.ts'
import { useCanChart } from '../common/use-can-chart.ts'

/** The whole-run results of the steps and transactions of all scenarios. Clicking a name charts that row. */
const props = defineProps<{ rows: readonly StepRow[] }>()
const emit = defineEmits<{ charted: [] }>()
const { part, select } = useRunCharts()
const { t } = useText()
const lines = computed(() => stepLines(props.rows, t))
const canChart = useCanChart()

function choose({ key, place }: StepLine): void {
  select(key === partKey(part.value) ? null : place)
  emit('charted')
}
</script>

<template>
  <StepTable
    :lines="lines"
    :sub="t('stepTable.hint')"
    :chosen="partKey(part)"
    :can-choose="({ place }) => canChart(place)"
    @choose="choose"
  />
</template>
