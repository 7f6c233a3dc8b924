<script setup lang="ts">
import { computed, onMounted, watch } from 'vue'
import { useRoute, useRouter } from 'vue-router'
import CardBox from '../components/CardBox.vue'
import ClusterBanner from '../components/ClusterBanner.vue'
import PageHeader from '../components/PageHeader.vue'
import { clusterSummary, troubleOf } from '../labels/cluster-state.ts'
import { useMeasuredRate } from '../composables/use-measured-rate.ts'
import { useClusterClock, useNow } from '../composables/use-now.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import ElectionLog from './ElectionLog.vue'
import JoinSteps from './JoinSteps.vue'
import NodeTable from './NodeTable.vue'
import ReleaseBanner from '../components/ReleaseBanner.vue'
import SuccessorBanner from '../components/SuccessorBanner.vue'

/** The nodes, their master and their health. */
const [cluster, measured, notices] = [useCluster(), useMeasuredRate(), useNotices()]
const { t, sentences, language } = useText()
const clock = useClusterClock()
const [route, router] = [useRoute(), useRouter()]
const chosen = computed(() => (typeof route.query['node'] === 'string' ? route.query['node'] : null))
const trouble = computed(() => troubleOf(cluster.view))
const alone = computed(() => cluster.view?.mode !== 'redis')
/** The cluster view, with the lease age ticking between updates. The master renews its lease every second. */
const view = computed(() => {
  const { view: seen } = cluster
  return seen?.master ? { ...seen, master: { ...seen.master, renewedMs: clock.grown(seen.master.renewedMs) } } : seen
})
const sentence = computed(() =>
  sentences(clusterSummary(cluster.working, view.value, measured.value, { t, language: language.value })),
)

const load = (): Promise<unknown> => Promise.all([cluster.load(), cluster.loadElections()]).catch(notices.showError)
onMounted(() => void load())
// An idle machine without a cluster sends few updates, so the page asks for them.
const now = useNow(1000, () => alone.value)
watch(now, () => void cluster.load().catch(() => undefined))
// If Redis is unreachable, the log stays as it was.
watch(
  () => cluster.epoch,
  () => void cluster.loadElections().catch(() => undefined),
)
</script>

<template>
  <PageHeader :title="t('nodes.title')" />
  <ClusterBanner :live="false" />
  <ReleaseBanner with-others />
  <SuccessorBanner />
  <p class="sentence" data-testid="cluster-summary">{{ sentence }}</p>
  <div class="page">
    <NodeTable
      :stale="trouble === 'disconnected'"
      :chosen="chosen"
      @choose="(node) => router.replace({ query: { node } })"
    />
    <div class="below" :class="{ alone }">
      <ElectionLog v-if="!alone" />
      <CardBox :title="t('join.title')"><JoinSteps class="steps" /></CardBox>
    </div>
  </div>
</template>

<style scoped>
.sentence {
  margin-bottom: 12px;
  color: var(--text-2);
  text-wrap: pretty;
}
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 16px;
}
.below {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 440px;
  gap: var(--gap);
  align-items: start;
}
.steps {
  padding: 6px 14px 14px;
}
.below.alone {
  grid-template-columns: minmax(0, 560px);
}
@media (max-width: 1240px) {
  .below {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
