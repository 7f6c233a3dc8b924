<script setup lang="ts">
import { computed, ref } from 'vue'
import { count } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { busyUsers } from '../../../../shared/results/views/busy-users.ts'
import { errorKey, withSamples } from '../../../../shared/results/counting/totals/error-groups.ts'
import { requestBodies } from '../../../../shared/results/views/request-bodies.ts'
import type { ErrorGroup } from '../../../../shared/results/summary.ts'
import { errorCells } from '../../../../shared/tables/response-tables.ts'
import { hasStepCode } from '../../../../shared/task/code.ts'
import { isForCurl } from '../../../../shared/task/commands/to-curl.ts'
import ErrorChart from '../../charts/ErrorChart.vue'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import { useTaskActions } from '../../composables/use-task-actions.ts'
import { codeErrorOf, codeErrorQuery } from '../../labels/code-error.ts'
import { noResponsesKey } from '../../labels/run-state.ts'
import { useText } from '../../locales/use-text.ts'
import { useCluster } from '../../stores/cluster.ts'
import { useTableReader } from '../common/use-table-reader.ts'
import ErrorGroupRow from './ErrorGroupRow.vue'

/** Failures by type: how many, their share, when they happened, and samples. */
const props = defineProps<{ view: RunView }>()
const { t } = useText()
const charts = useRunCharts()
const cluster = useCluster()
const actions = useTaskActions()
const opened = ref<string | null>(null)
/** The zoomed time range. A scenario has none here, because its points do not contain the types of its errors. */
const range = computed(() => (charts.scenario.value === null ? charts.stretch.value : null))
const groups = computed<ErrorGroup[]>(() =>
  range.value === null ? props.view.errors : withSamples(range.value, props.view.errors),
)
/** Returns the name of the node that recorded a sample, or null if the run has only one node. */
const nodeOf = (id: string): string | null => (id === '' || props.view.nodes.length < 2 ? null : cluster.nameOf(id))
/** A separate computed value, so that `bodies` is not recomputed when the view changes every second. */
const spec = computed(() => props.view.run.spec)
/** Computed only if there are errors. */
const bodies = computed(() => requestBodies(spec.value))
const total = computed(() => groups.value.reduce((sum, group) => sum + group.count, 0))
const reader = useTableReader()
const cells = computed(() => errorCells(groups.value, reader.value))
const busy = computed(() => (total.value === 0 ? null : busyUsers(spec.value, charts.seconds.value)))
/** For each group: where the editor shows the script that has failed. */
const codeLinks = computed(() =>
  groups.value.map(({ message }) => {
    const error = hasStepCode(spec.value) ? codeErrorOf(spec.value, message, charts.scenario.value?.name) : null
    return (
      error && {
        line: error.line,
        to: { name: 'task', params: { id: props.view.run.taskId }, query: codeErrorQuery(error) },
      }
    )
  }),
)
const emptyText = computed(() => {
  const { totals, statusCodes } = props.view
  if (totals.completed === 0 && Object.keys(statusCodes).length === 0) return noResponsesKey(props.view)
  return charts.stretch.value ? 'run.noStretchErrors' : 'run.noErrors'
})
</script>

<template>
  <CardBox
    :title="t('run.errors')"
    :sub="total > 0 ? t('run.errorsSub') : undefined"
    :class="total > 0 ? 'filled' : 'empty'"
  >
    <template #right>
      <span v-if="total > 0">
        {{ t(range ? 'run.stretchErrors' : 'run.allErrors', { count: count(total) }) }}
      </span>
      <span v-else>{{ t(emptyText) }}</span>
    </template>
    <template v-if="total > 0">
      <ErrorChart />
      <p v-if="busy" class="busy">
        {{ t('run.busyUsers', { ...busy, users: count(busy.users), iterations: count(busy.iterations) }) }}
      </p>
      <div class="groups">
        <ErrorGroupRow
          v-for="(group, i) in groups"
          :key="errorKey(group)"
          :group="group"
          :cells="cells[i]!"
          :code-link="codeLinks[i] ?? null"
          :node-of="nodeOf"
          :copyable="isForCurl(spec)"
          :bodies="bodies"
          :open="opened === errorKey(group)"
          @copy="actions.copyCurl(spec)"
          @toggle="opened = opened === errorKey(group) ? null : errorKey(group)"
        />
      </div>
    </template>
  </CardBox>
</template>

<style scoped>
.groups {
  flex: 0 1 auto;
  max-height: 400px;
  overflow: auto;
  border-radius: 0 0 var(--radius-card) var(--radius-card);
}
.busy {
  margin: 0;
  padding: 8px 16px;
  border-top: 1px solid var(--border);
  font-size: 12px;
  color: var(--text-2);
}
.card.filled {
  flex: 1 0 auto;
}
.card.empty {
  flex: none;
  padding-bottom: 9px;
}
</style>
