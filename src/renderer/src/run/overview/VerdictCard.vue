<script setup lang="ts">
import { computed, ref } from 'vue'
import { earlyWarnings } from '../../../../shared/task/preparation.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import type { Goal, Overview } from '../../../../shared/overview/overview.ts'
import AppIcon, { type IconName } from '../../components/AppIcon.vue'
import { eventText, withReason } from '../../../../shared/results/views/labels.ts'
import { stayedOut } from '../../../../shared/results/views/run-placement.ts'
import { useText } from '../../locales/use-text.ts'
import ManualLink from '../../components/ManualLink.vue'
import { linkOfWarning, OUTCOME_LINKS } from '../../../../shared/results/manual-links.ts'

/** The verdict in one sentence, the goals, and the first warning. More goals and warnings open on request. */
const props = defineProps<{ view: RunView; overview: Overview; label: string }>()
const { t, sentences, fieldText } = useText()
const ICONS: Record<RunView['tone'], IconName> = {
  ok: 'ok',
  bad: 'bad',
  warn: 'warn',
  pending: 'pending',
  plain: 'info',
}
const MOST_GOALS = 5
const URGENCY: Record<Goal['state'], number> = { fails: 0, partly: 1, holds: 2, pending: 2, unknown: 2 }
const [showsGoals, showsNotes] = [ref(false), ref(false)]

/** Names the nodes that the start is waiting for. */
const waiting = computed(() => {
  const { pending } = props.view
  return pending?.order === 'start' && pending.of > 1 && pending.waitingFor.length > 0
    ? t('run.waitingFor', { names: pending.waitingFor.join(', ') })
    : ''
})
/** Missed goals are the last to be left out. The order stays that of the task, so that nothing moves during a run. */
const goals = computed(() => {
  const all = props.overview.goals
  const urgent = all.toSorted((a, b) => URGENCY[a.state] - URGENCY[b.state]).slice(0, MOST_GOALS)
  return showsGoals.value ? all : all.filter((goal) => urgent.includes(goal))
})
/** Until the run has ended, the warnings from before its start. */
const ofRun = computed(() => {
  const { endedAt, preparation } = props.view.run
  if (endedAt !== null) return props.overview.notes
  const early = preparation === undefined ? [] : earlyWarnings(preparation)
  return early.map((warning) => ({
    text: fieldText(warning, 'text'),
    isWarning: warning.changesResult === true,
    link: linkOfWarning('task'),
  }))
})
const absences = computed(() =>
  stayedOut(props.view).map((event) => ({
    text: withReason(eventText(event, t, String), event, fieldText),
    isWarning: false,
    link: undefined,
  })),
)
/** Only the first note is open, so a node that has stayed out comes before other advice, but after the warnings. */
const notes = computed(() => {
  const at = ofRun.value.findLastIndex(({ isWarning }) => isWarning) + 1
  return [...ofRun.value.slice(0, at), ...absences.value, ...ofRun.value.slice(at)]
})
const advice = computed(() => props.view.run.ending && OUTCOME_LINKS[props.view.run.ending.outcome])
/** While all is well, the sentence follows the load of a ramp, which a screen reader should not announce every second. */
const isQuiet = computed(() => props.view.run.status === 'running' && ['ok', 'plain'].includes(props.overview.tone))
const hasNoGoals = computed(
  () => props.overview.goals.length === 0 && !['failed', 'starting'].includes(props.view.run.status),
)
</script>

<template>
  <section class="verdict" :class="overview.tone" :aria-label="label" data-testid="verdict">
    <AppIcon :name="ICONS[overview.tone]" :size="20" class="icon" />
    <p class="sentence" :aria-live="isQuiet ? 'off' : 'polite'">
      {{ sentences([overview.verdict, waiting]) }} <ManualLink v-if="advice" :to="advice" />
    </p>
    <div v-if="view.run.status !== 'failed' || goals.length > 0" class="goals">
      <ul v-if="goals.length > 0" :aria-label="t('result.goals')" data-testid="goals">
        <li v-for="goal in goals" :key="goal.key" :class="goal.state" :title="goal.since || undefined">
          <i :aria-label="goal.stateText" role="img">{{ goal.mark }}</i>{{ goal.label }} <b>{{ goal.value }}</b>
          <template v-if="goal.doubt">{{ ` (${goal.doubt})` }}</template>
        </li>
        <li v-if="overview.goals.length > MOST_GOALS">
          <button type="button" class="link" :aria-expanded="showsGoals" @click="showsGoals = !showsGoals">
            {{
              showsGoals ? t('overview.fewer') : t('overview.moreGoals', { count: overview.goals.length - MOST_GOALS })
            }}
          </button>
        </li>
      </ul>
      <RouterLink
        v-else-if="hasNoGoals"
        class="link"
        :to="{ name: 'task', params: { id: view.run.taskId }, query: { focus: 'thresholds' } }"
      >
        {{ t('run.setThreshold') }}
      </RouterLink>
    </div>
    <div v-if="notes.length > 0" class="notes">
      <ul :aria-label="t('run.warnings')" data-testid="warnings">
        <li v-for="note in showsNotes ? notes : notes.slice(0, 1)" :key="note.text">
          <i :class="{ warning: note.isWarning }" aria-hidden="true">{{ note.isWarning ? '▲' : '·' }}</i>
          <span>{{ note.text }} <ManualLink v-if="note.link" :to="note.link" /></span>
        </li>
      </ul>
      <button
        v-if="notes.length > 1"
        type="button"
        class="link"
        :aria-expanded="showsNotes"
        data-testid="more-warnings"
        @click="showsNotes = !showsNotes"
      >
        {{ showsNotes ? t('overview.fewer') : t('overview.moreNotes', { count: notes.length - 1 }) }}
      </button>
    </div>
  </section>
</template>

<style scoped>
.verdict {
  --tone: var(--text-3);
  display: grid;
  grid-template-columns: 20px minmax(0, 1fr);
  gap: 3px 12px;
  flex: none;
  padding: 9px 14px;
  border: 1px solid color-mix(in srgb, var(--tone) 34%, transparent);
  border-radius: var(--radius-banner);
  background: var(--surface);
  color: var(--text);
}
.icon {
  margin-top: 1px;
  color: var(--tone);
}
.sentence {
  font-size: 15px;
  line-height: 22px;
  font-weight: 600;
  overflow-wrap: anywhere;
  text-wrap: pretty;
}
.goals,
.notes {
  grid-column: 2;
  min-height: 18px;
  color: var(--text-2);
  overflow-wrap: anywhere;
}
.goals ul {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 22px;
}
.goals b {
  margin-left: 2px;
  font-weight: 600;
  color: var(--text);
}
i {
  display: inline-block;
  flex: none;
  width: 17px;
  font-style: normal;
  font-weight: 700;
  color: var(--text-3);
}
.holds i {
  color: var(--ok);
}
.partly i,
i.warning {
  color: var(--warn);
}
.fails :is(i, b) {
  color: var(--bad);
}
.notes {
  display: flex;
  align-items: start;
  justify-content: space-between;
  gap: 16px;
}
.notes li {
  display: flex;
}
.notes i {
  font-size: 10px;
}
.link {
  white-space: nowrap;
}
.ok {
  --tone: var(--ok);
  background: var(--ok-bg);
}
.bad {
  --tone: var(--bad);
  background: var(--bad-bg);
}
.warn {
  --tone: var(--warn);
  background: var(--warn-bg);
}
.pending {
  --tone: var(--accent);
}
</style>
