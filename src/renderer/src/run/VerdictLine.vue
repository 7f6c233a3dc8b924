<script setup lang="ts">
import { computed } from 'vue'
import { factsOfView } from '../../../shared/overview/facts.ts'
import { overviewOf } from '../../../shared/overview/overview.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { allThresholds } from '../../../shared/results/scenarios/all-thresholds.ts'
import AppIcon, { type IconName } from '../components/AppIcon.vue'
import { useText } from '../locales/use-text.ts'
import { verdictParts } from './split-text.ts'
import { MARKS, thresholdChips } from '../labels/threshold-chips.ts'
import RunWarnings from './RunWarnings.vue'

/** The verdict of the run and its reason, in one sentence, followed by the thresholds and the warnings. */
const props = defineProps<{ view: RunView }>()
const { t, sentenceText, sentences } = useText()
const ICONS: Record<RunView['tone'], IconName> = {
  ok: 'ok',
  bad: 'bad',
  warn: 'warn',
  pending: 'pending',
  plain: 'info',
}

/** Names the nodes that the start is waiting for. */
const waiting = computed(() => {
  const { pending } = props.view
  return pending?.order === 'start' && pending.of > 1 && pending.waitingFor.length > 0
    ? t('run.waitingFor', { names: pending.waitingFor.join(', ') })
    : ''
})
const tone = computed(() => overviewOf(factsOfView(props.view), null, { words: t, sentence: sentenceText }).tone)
const parts = computed(() => verdictParts(sentences([sentenceText(props.view.sentence), waiting.value])))
const chips = computed(() => thresholdChips(props.view.thresholds, t))
</script>

<template>
  <section class="verdict" :class="tone" :aria-label="t('run.verdict')" data-testid="verdict">
    <AppIcon :name="ICONS[tone]" :size="18" class="icon" />
    <p aria-live="polite"><b>{{ parts.lead }}</b><span>{{ parts.rest }}</span></p>
    <ul v-if="chips.length > 0" class="thresholds" :aria-label="t('run.thresholds')">
      <li v-for="chip in chips" :key="chip.key" :class="chip.state" :title="chip.since">
        <i :aria-label="t(`threshold.${chip.state}`)" role="img">{{ MARKS[chip.state] }}</i>{{ chip.label }}
        <b>{{ chip.value }}</b>
      </li>
    </ul>
    <RouterLink
      v-else-if="allThresholds(view).length === 0 && view.run.status !== 'failed'"
      class="link"
      :to="{ name: 'task', params: { id: view.run.taskId }, query: { focus: 'thresholds' } }"
    >
      {{ t('run.setThreshold') }}
    </RouterLink>
    <RunWarnings :run="view.run" />
  </section>
</template>

<style scoped>
.verdict {
  display: flex;
  align-items: center;
  flex-wrap: wrap;
  gap: 4px 12px;
  flex: none;
  min-height: 40px;
  padding: 6px 14px;
  border: 1px solid var(--border);
  border-radius: var(--radius-banner);
  background: var(--surface);
  color: var(--text);
}
.icon {
  color: var(--text-3);
}
p {
  flex: 1 1 240px;
  min-width: 0;
  text-wrap: pretty;
}
b {
  font-weight: 600;
}
p span {
  color: var(--text-2);
}
.thresholds {
  display: flex;
  flex-wrap: wrap;
  justify-content: flex-end;
  gap: 2px 16px;
}
li {
  color: var(--text-2);
  white-space: nowrap;
}
li b {
  color: var(--text);
}
li i {
  margin-right: 5px;
  font-style: normal;
  font-weight: 700;
  color: var(--text-3);
}
.holds i {
  color: var(--ok);
}
.partly i {
  color: var(--warn);
}
.fails :is(i, b) {
  color: var(--bad);
}
.link {
  white-space: nowrap;
}
@media (max-width: 1000px) {
  p {
    flex-basis: calc(100% - 30px);
  }
  :is(.thresholds, .link) {
    margin-left: 30px;
  }
}
.ok {
  background: var(--ok-bg);
  border-color: color-mix(in srgb, var(--ok) 30%, transparent);
}
.ok .icon {
  color: var(--ok);
}
.bad {
  background: var(--bad-bg);
  border-color: color-mix(in srgb, var(--bad) 34%, transparent);
}
.bad .icon {
  color: var(--bad);
}
.warn {
  background: var(--warn-bg);
  border-color: color-mix(in srgb, var(--warn) 40%, transparent);
}
.warn .icon {
  color: var(--warn);
}
.pending .icon {
  color: var(--accent);
}
</style>
