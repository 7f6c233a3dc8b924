<script setup lang="ts">
import { computed, ref } from 'vue'
import { isClockOff } from '../labels/cluster-state.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import MakeMasterRow from './MakeMasterRow.vue'
import NodeTableRow from './NodeTableRow.vue'

/**
 * A table of all nodes with their role, state and figures. Lost nodes stay listed for a while, in grey.
 * `chosen`: the id of the node to highlight.
 */
defineProps<{ stale: boolean; chosen: string | null }>()
defineEmits<{ choose: [id: string] }>()
const cluster = useCluster()
const { t } = useText()
const asking = ref<string | null>(null)
/** The clock column appears only if a clock is off. */
const withOffset = computed(() => cluster.nodes.some((row) => row.silentMs === null && isClockOff(row)))
const figures = computed(() => [
  'CPU',
  t('nodes.memory'),
  t('node.loopLag'),
  'RTT',
  ...(withOffset.value ? [t('nodes.offset')] : []),
  t('nodes.load'),
  t('nodes.priority'),
  t('nodes.version'),
])
</script>

<template>
  <div class="card">
    <table class="list-table stacking">
      <thead>
        <tr>
          <th v-for="head in [t('node.name'), t('nodes.role'), t('nodes.state')]" :key="head" scope="col">
            {{ head }}
          </th>
          <th v-for="head in figures" :key="head" scope="col" class="number">{{ head }}</th>
          <th scope="col">
            <span class="sr-only">{{ t('nodes.actions') }}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        <template v-for="row in cluster.nodes" :key="row.info.id">
          <NodeTableRow
            :row="row"
            :with-offset="withOffset"
            :stale="stale"
            :chosen="row.info.id === chosen"
            @choose="$emit('choose', row.info.id)"
            @make-master="asking = row.info.id"
          />
          <MakeMasterRow
            v-if="asking === row.info.id"
            :row="row"
            :columns="figures.length + 4"
            @close="asking = null"
          />
        </template>
      </tbody>
    </table>
  </div>
</template>

<style scoped>
.card {
  overflow-x: auto;
}
th {
  padding-inline: 10px;
}
th:first-child {
  padding-left: 14px;
}
@media (max-width: 1240px) {
  th:not(:first-child) {
    padding-inline: 5px;
  }
}
</style>
