<script setup lang="ts">
import { computed } from 'vue'
import { count } from '../../../../shared/format.ts'
import type { Monitoring, MonitorState } from '../../../../shared/results/monitoring.ts'
import StateMark from '../../components/StateMark.vue'
import { useText } from '../../locales/use-text.ts'

/** What each monitor has recognized, and its problem if it had one. */
const props = defineProps<{ monitoring: Monitoring; live: boolean }>()
const { t, sentenceText } = useText()
const SHAPES = { ok: '✓', warn: '▲', bad: '✕', pending: '○' } as const

function toneOf({ problem, failedReads, watched }: MonitorState, series: number): keyof typeof SHAPES {
  const isHealthy = problem === undefined && failedReads === 0
  if (series > 0 || watched !== undefined) return isHealthy ? 'ok' : 'warn'
  return isHealthy && props.live ? 'pending' : 'bad'
}

const rows = computed(() =>
  props.monitoring.monitors.map((state) => {
    const series = props.monitoring.series.filter(({ monitor }) => monitor === state.name).length
    const tone = toneOf(state, series)
    const facts = [
      state.recognized.join(', '),
      series > 0 ? t('monitored.series', { count: series }) : '',
      series === 0 ? t(state.watched === undefined ? `monitored.${tone}` : 'monitored.watched') : '',
      state.failedReads === 0 ? '' : t('monitored.failedReads', { count: count(state.failedReads) }),
    ]
    return { ...state, tone, facts: facts.filter(Boolean).join(' · ') }
  }),
)
</script>

<template>
  <ul>
    <li v-for="{ name, tone, facts, problem } in rows" :key="name" data-testid="monitor-state">
      <StateMark :shape="SHAPES[tone]" :tone="tone" :label="t(`monitored.${tone}`)" /> <b>{{ name }}</b> {{ facts }}
      <p v-if="problem" class="warn">{{ sentenceText(problem) }}</p>
    </li>
  </ul>
</template>

<style scoped>
ul {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 16px;
  padding: 2px 14px 8px;
  font-size: 12px;
  color: var(--text-3);
  overflow-wrap: anywhere;
}
li:has(p) {
  order: 1;
  width: 100%;
}
b {
  font-weight: 500;
  color: var(--text);
}
p {
  padding-left: 17px;
}
</style>
