<script setup lang="ts">
import { computed, onMounted, shallowRef, watch } from 'vue'
import type { Comparison } from '../../../shared/compare/compare.ts'
import { shownVerdict } from '../../../shared/compare/cannot-tell.ts'
import { comparisonTables } from '../../../shared/compare/scenario-comparisons.ts'
import { comparisonText, warningsByLetter } from '../../../shared/compare/change-text.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { asAppError, useBridge } from '../stores/bridge.ts'
import AppButton from '../components/AppButton.vue'
import BannerLine from '../components/BannerLine.vue'
import CardBox from '../components/CardBox.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import { useText } from '../locales/use-text.ts'
import ShareDialog from '../run/ShareDialog.vue'
import CdfCard from './CdfCard.vue'
import CompareTable from './CompareTable.vue'
import TimeOverlays from './TimeOverlays.vue'
import { comparedStepTables } from '../../../shared/compare/step-changes.ts'
import StepTable from '../components/StepTable.vue'
import { createReads } from '../stores/reads.ts'

/** Compares two to four runs against the first of them. Shows the differences in settings, then in results. */
const props = defineProps<{ ids: string[] }>()
const bridge = useBridge()
const { t, sentenceText, fieldText } = useText()
const comparison = shallowRef<Comparison | null>(null)
const results = shallowRef<Summary[]>([])
const points = computed(() => results.value.map((result) => result.points))
const problem = shallowRef('')
const sharing = shallowRef(false)
const reads = createReads()

async function load(): Promise<void> {
  const { ids } = props
  reads.outdate()
  problem.value = ''
  const compared = bridge.invoke('run.compare', { ids })
  if (!(await reads.read(compared, (found) => (comparison.value = found), showProblem))) return
  const summaries = Promise.all(ids.map((id) => bridge.invoke('run.summary', { id })))
  await reads.read(summaries, (found) => (results.value = found), showProblem)
}
function showProblem(error: unknown): void {
  problem.value = fieldText(asAppError(error), 'message')
}
onMounted(load)
watch(() => props.ids.join(), load)
</script>

<template>
  <PageHeader :title="t('compare.title')">
    <RouterLink class="link" :to="{ name: 'history' }">{{ t('compare.back') }}</RouterLink>
    <AppButton v-if="comparison && !problem" data-testid="share-button" @click="sharing = true">{{
      t('share.share')
    }}</AppButton>
    <ShareDialog v-model:open="sharing" :ids="ids" />
  </PageHeader>
  <EmptyState v-if="problem" :title="t('compare.cannot')" :text="problem" />
  <div v-else-if="comparison" class="compare">
    <BannerLine
      v-for="(warning, i) in warningsByLetter(comparison)"
      :key="i"
      icon="warn"
      tone="warn"
      :lead="sentenceText(warning)"
    />
    <p
      class="verdict"
      :class="{
        bad: comparison.verdict === 'worse',
        ok: comparison.verdict === 'better',
        warn: shownVerdict(comparison) === 'cannot-tell',
      }"
      data-testid="comparison-verdict"
    >
      {{ comparisonText(comparison, t) }}
    </p>
    <CardBox v-if="comparison.differences.length > 0" :title="t('compare.changes')">
      <dl>
        <template v-for="difference in comparison.differences" :key="difference.path">
          <dt class="mono">{{ difference.path }}</dt>
          <dd class="mono">{{ difference.values.map((value) => value ?? '–').join(' → ') }}</dd>
        </template>
      </dl>
    </CardBox>
    <StepTable v-for="table in comparedStepTables(comparison, t)" :key="table.sub" v-bind="table" />
    <CompareTable v-for="(table, i) in comparisonTables(comparison, t)" :key="i" v-bind="table" />
    <CdfCard :histograms="results.map(({ histogram }) => histogram)" />
    <TimeOverlays :runs="points" :series="comparison.series ?? []" />
  </div>
</template>

<style scoped>
.compare {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 16px;
}
.verdict {
  font-weight: 600;
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 4px 16px;
  margin: 6px 14px 12px;
}
dd {
  margin: 0;
  color: var(--text-2);
  overflow-wrap: anywhere;
}
</style>
