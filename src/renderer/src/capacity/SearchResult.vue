<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useRouter } from 'vue-router'
import { searchPlan } from '../../../shared/task/running/search-plan.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import { rate, significant } from '../../../shared/format.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import CurveCard from '../run/findings/CurveCard.vue'
import { evidenceQuery, type Evidence } from '../run/findings/evidence.ts'
import FindingsCard from '../run/findings/FindingsCard.vue'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import HoldPlot from './HoldPlot.vue'
import HoldTable from './HoldTable.vue'

/** The result in one sentence, then the measurements behind it. */
const props = defineProps<{ search: CapacityView }>()
const [tasks, notices, router] = [useTasks(), useNotices(), useRouter()]
const { t, sentenceText } = useText()

const live = computed(() => props.search.status === 'running')
const holds = computed(() => props.search.holds)
const stairs = computed(() => holds.value.map((hold, i) => ({ hold, x: i + 1, y: hold.rate })))
const scatter = computed(() =>
  holds.value.flatMap((hold) => (hold.p99 === null ? [] : [{ hold, x: hold.rate, y: hold.p99 }])),
)
const tone = computed(() =>
  props.search.status === 'failed'
    ? 'bad'
    : props.search.bounds.limitedBy === 'generator'
      ? 'warn'
      : props.search.status === 'finished'
        ? 'ok'
        : '',
)
const saved = computed(() =>
  live.value || props.search.bounds.holds === null ? null : significant(props.search.bounds.holds * 0.8),
)

const curve = useTemplateRef<{ $el: HTMLElement }>('curve')

/** The series of a finding belong to the run that overloaded the target. */
function showEvidence(finding: Evidence): void {
  const id = props.search.diagnosis?.runId
  if (id === undefined || finding.series.length === 0) curve.value?.$el.focus()
  else void router.push({ name: 'run', params: { id }, query: evidenceQuery(finding) })
}

/** Saves a task at 80 % of the capacity, for regular tests. */
async function save(perSecond: number): Promise<void> {
  try {
    // The backend makes the copy, because the UI never receives the task's secrets.
    const { id, spec } = await tasks.clone(props.search.taskId)
    const task = await tasks.update(id, {
      ...spec,
      name: t('capacity.savedName', { name: props.search.taskName }).slice(0, 200),
      load: { ...searchPlan(spec, 'rate').spec.load, rate: perSecond, duration: '5m' },
    })
    await router.push({ name: 'task', params: { id: task.id } })
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <section class="answer" aria-live="polite">
    <p :class="tone" data-testid="capacity-answer">{{ sentenceText(search.sentence) }}</p>
    <AppButton v-if="saved !== null" small data-testid="capacity-save" @click="save(saved)">
      {{ t('capacity.save', { rate: rate(saved, search.unit) }) }}
    </AppButton>
    <small
      >{{ [search.taskName, search.environment ?? []].flat().join(' · ') }} ·
      {{ t('capacity.judgedBy', { thresholds: search.thresholds.join(', ') }) }}</small
    >
  </section>
  <FindingsCard v-if="search.diagnosis" :diagnosis="search.diagnosis" @show="showEvidence" />
  <CurveCard v-if="search.diagnosis?.curve" ref="curve" :curve="search.diagnosis.curve" />
  <div class="plots">
    <CardBox :title="t('capacity.stairs')">
      <HoldPlot :points="stairs" bars :unit="search.unit" :label="t('capacity.stairs')" :live="live" />
    </CardBox>
    <CardBox :title="t('capacity.scatter')">
      <HoldPlot :points="scatter" unit="ms" :label="t('capacity.scatter')" :live="live" />
    </CardBox>
  </div>
  <CardBox :title="t('capacity.holds')" :sub="search.target">
    <HoldTable :holds="holds" :unit="search.unit" :live="live" />
  </CardBox>
</template>

<style scoped>
.answer {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px 12px;
  min-height: 32px;
}
.answer p {
  font-size: 14px;
  line-height: 20px;
  font-weight: 600;
}
small {
  width: 100%;
  font-size: 12px;
  color: var(--text-3);
}
.plots {
  display: grid;
  grid-template-columns: 1fr 1fr;
  gap: var(--gap);
}
</style>
