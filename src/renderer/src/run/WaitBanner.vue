<script setup lang="ts">
import { computed } from 'vue'
import { isMeantFor } from '../../../shared/cluster/load-nodes.ts'
import { NO_NODE_MS } from '../../../shared/cluster/timings.ts'
import type { Run } from '../../../shared/results/run.ts'
import BannerLine from '../components/BannerLine.vue'
import { troubleOf } from '../labels/cluster-state.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useTasks } from '../stores/tasks.ts'

/** Says what a run waits for that no master has opened yet: for a master, or for a node that may send it. */
const props = defineProps<{ run: Run }>()
const [cluster, tasks] = [useCluster(), useTasks()]
const { t, sentences } = useText()
const waiting = computed(() => {
  if (cluster.nodes.length === 0) return null
  if (troubleOf(cluster.view) !== null) return { lead: t('wait.master'), rest: t('wait.masterCourse') }
  const starter = tasks.rows.find(({ task }) => task.id === props.run.taskId)?.task.starter
  const meant = cluster.nodes.filter(
    ({ info, state }) => state !== 'lost' && state !== 'incompatible' && isMeantFor(info, starter),
  )
  if (meant.some(({ info }) => !info.drained)) return null
  const why =
    meant.length === 0
      ? t('wait.noWorker')
      : t('wait.drained', { names: meant.map(({ info }) => info.name).join(', ') })
  return { lead: t('wait.node'), rest: sentences([why, t('wait.nodeCourse', { seconds: NO_NODE_MS / 1000 })]) }
})
</script>

<template>
  <BannerLine v-if="waiting" icon="pending" tone="pending" v-bind="waiting" data-testid="wait-banner">
    <RouterLink class="link" :to="{ name: 'nodes' }">{{ t('wait.showNodes') }}</RouterLink>
  </BannerLine>
</template>
