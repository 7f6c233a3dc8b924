<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { capacityCurve } from '../../../shared/charts/capacity-curve.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { answerNotes, answerTone, levelName, timeLeft } from '../../../shared/results/views/capacity-levels.ts'
import { figureTable } from '../../../shared/results/views/level-figures.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import { useCommands } from '../composables/use-commands.ts'
import { evidenceQuery, type Evidence } from '../run/findings/evidence.ts'
import FindingsCard from '../run/findings/FindingsCard.vue'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCapacity } from '../stores/capacity.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import FigureTable from './FigureTable.vue'
import HoldPlot from './HoldPlot.vue'
import HoldTable from './HoldTable.vue'
import { savedLevel, taskAtLevel } from './task-at-level.ts'
import { useSearchReport } from '../composables/use-searches.ts'

/** The result in one sentence, then the measurements behind it. */
const props = defineProps<{ search: CapacityView }>()
const [tasks, notices, router, saveReport] = [useTasks(), useNotices(), useRouter(), useSearchReport()]
const [bridge, { t, sentenceText, language }] = [useBridge(), useText()]

const panels = computed(() => capacityCurve(props.search, t))
const figures = computed(() => figureTable(props.search, language.value))
const hasResult = computed(() => props.search.status !== 'running' && panels.value.length > 0)
const saved = computed(() =>
  tasks.rows.some(({ task }) => task.id === props.search.taskId) ? savedLevel(props.search) : null,
)
const about = computed(() => {
  const { taskName, environment = [], thresholds } = props.search
  return [taskName, environment, t('capacity.judgedBy', { thresholds: thresholds.join(', ') })].flat().join(' · ')
})
const capacity = useCapacity()
/** With the search of the same task before it, or else with the nearest other one. The earlier of the two comes first. */
const pair = computed(() => {
  const { id, taskName, startedAt } = props.search
  const others = capacity.ended.filter((one) => one.id !== id && one.holds.length > 0)
  const same = others.filter((one) => one.taskName === taskName)
  const other = same.find((one) => one.startedAt < startedAt) ?? same.at(-1) ?? others[0]
  if (other === undefined || !hasResult.value) return null
  return other.startedAt < startedAt ? { before: other.id, after: id } : { before: id, after: other.id }
})
const curve = useTemplateRef<HTMLElement>('curve')

/** The series of a finding belong to the run that overloaded the target. */
function showEvidence(finding: Evidence): void {
  const id = props.search.diagnosis?.runId
  if (id === undefined || finding.series.length === 0) curve.value?.focus()
  else void router.push({ name: 'run', params: { id }, query: evidenceQuery(finding) })
}

function share(): void {
  if (hasResult.value) saveReport(props.search.id)
}
useCommands({ report: { run: share, when: () => hasResult.value } })

const isSaving = ref(false)
/** A second click must not make a second task. */
async function saveOnce(level: number): Promise<void> {
  if (isSaving.value) return
  isSaving.value = true
  await save(level).catch(notices.showError)
  isSaving.value = false
}

async function save(level: number): Promise<void> {
  const { taskId, taskName, by } = props.search
  // The backend makes the copy, because the UI never receives the task's secrets.
  const { id, spec, version } = await tasks.clone(taskId)
  const name = t('capacity.savedName', { name: taskName }).slice(0, 200)
  const edit = { id, version, spec: { ...taskAtLevel(spec, by, level), name } }
  const task = await bridge.invoke('task.update', edit).catch(async (error: unknown) => {
    await tasks.remove(id)
    throw error
  })
  await router.push({ name: 'task', params: { id: task.id } })
}
</script>

<template>
  <section class="card answer">
    <p class="sentence" :class="answerTone(search)" aria-live="polite" data-testid="capacity-answer">
      {{ sentenceText(search.sentence) }}
    </p>
    <p v-for="(visit, i) in search.visits" :key="i">{{ sentenceText(visit) }}</p>
    <p v-if="search.progress" data-testid="capacity-progress">{{ timeLeft(search.progress, t) }}</p>
    <p v-if="search.progress?.estimate" data-testid="capacity-estimate">{{ sentenceText(search.progress.estimate) }}</p>
    <p v-for="note in answerNotes(search, language)" :key="note" data-testid="capacity-note">
      <span class="warn" aria-hidden="true">▲</span> {{ note }}
    </p>
    <footer>
      <small>{{ about }}</small>
      <AppButton v-if="saved !== null" small data-testid="capacity-save" @click="saveOnce(saved)">
        {{ t('capacity.save', { load: levelName(search, saved, t) }) }}
      </AppButton>
      <AppButton
        v-if="pair"
        small
        data-testid="capacity-compare"
        @click="router.push({ name: 'compare-searches', params: pair })"
      >
        {{ t('run.compare') }}
      </AppButton>
      <AppButton v-if="hasResult" small :title="t('run.report')" data-testid="capacity-share" @click="share">{{
        t('share.share')
      }}</AppButton>
    </footer>
  </section>
  <section
    v-if="panels.length > 0"
    ref="curve"
    class="plots"
    tabindex="-1"
    :aria-label="t('curve.title')"
    data-testid="capacity-curve"
  >
    <CardBox v-for="(panel, i) in panels" :key="i" :title="panel.name"><HoldPlot :panel="panel" /></CardBox>
  </section>
  <FindingsCard v-if="search.diagnosis" :diagnosis="search.diagnosis" @show="showEvidence" />
  <CardBox v-if="search.holds.length > 0 && !search.levels" :title="t('capacity.holds')" :sub="search.target">
    <HoldTable :search="search" />
  </CardBox>
  <CardBox v-if="figures" :title="figures.title" :sub="search.target"><FigureTable :table="figures" /></CardBox>
</template>

<style scoped>
.answer {
  display: grid;
  gap: 4px;
  padding: 12px 14px 10px;
  overflow-wrap: anywhere;
}
.sentence {
  font-size: 16px;
  line-height: 22px;
  font-weight: 600;
}
footer {
  display: flex;
  align-items: center;
  gap: 8px;
}
small {
  flex: 1;
  font-size: 12px;
  color: var(--text-3);
}
.plots {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--gap);
}
</style>
