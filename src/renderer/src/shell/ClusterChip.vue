<script setup lang="ts">
import { computed } from 'vue'
import { shortAddress, troubleOf } from '../labels/cluster-state.ts'
import { epochText } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'

/** Shows on every screen which cluster this is and whether it works. */
const cluster = useCluster()
const { t, language } = useText()
const alone = computed(() => cluster.view?.mode !== 'redis')
const trouble = computed(() => troubleOf(cluster.view))
const state = computed(() => (alone.value ? 'local' : (trouble.value ?? 'connected')))
const title = computed(() =>
  t(alone.value ? 'shell.thisMachine' : trouble.value === 'disconnected' ? 'shell.disconnected' : 'shell.connected'),
)
const leader = computed(() => {
  const master = cluster.view?.master ?? null
  if (alone.value) return ''
  return master === null
    ? t('shell.noMaster')
    : t('shell.master', { name: master.name, epoch: epochText(master.epoch, t, language.value) })
})
const lacksWorkers = computed(() => alone.value || (trouble.value === null && cluster.working < 2))
const MARKS = {
  local: ['●', 'ok'],
  connected: ['●', 'ok'],
  masterless: ['◐', 'pending'],
  disconnected: ['▲', 'warn'],
} as const
</script>

<template>
  <RouterLink
    class="chip"
    :to="{ name: 'nodes' }"
    data-testid="cluster-chip"
    :data-state="state"
    :data-epoch="cluster.epoch ?? undefined"
  >
    <span class="state" :title="cluster.view?.address ?? undefined">
      <i :class="MARKS[state][1]" aria-hidden="true">{{ MARKS[state][0] }}</i>
      <b>{{ title }}</b>
      <span class="truncate">{{ alone ? t('shell.only') : shortAddress(cluster.view?.address ?? null) }}</span>
    </span>
    <small v-if="leader" :title="cluster.epoch === null ? undefined : t('epoch.number', { epoch: cluster.epoch })">
      {{ leader }}
    </small>
    <small v-if="lacksWorkers" class="add">{{ t('join.title') }}</small>
  </RouterLink>
</template>

<style scoped>
.chip {
  display: block;
  flex: none;
  margin-top: auto;
  padding: 10px 10px 6px;
  border-top: 1px solid var(--border);
  font-size: 12px;
  color: var(--text-2);
}
.chip:focus-visible {
  border-radius: var(--radius-control);
}
.chip:hover b {
  text-decoration: underline;
  text-decoration-color: var(--text-3);
}
.state {
  display: flex;
  flex-wrap: wrap;
  gap: 0 4px;
  padding-left: 12px;
}
span,
small {
  line-height: 18px;
}
small {
  display: block;
}
b {
  font-weight: 550;
  color: var(--text);
}
i {
  width: 12px;
  margin: 0 -4px 0 -12px;
  font-style: normal;
  font-size: 9px;
}
.pending {
  color: var(--accent);
}
small {
  padding-left: 12px;
  font-size: inherit;
  color: var(--text-3);
}
.add {
  color: var(--text);
  text-decoration: underline;
  text-underline-offset: 2px;
}
</style>
