<script setup lang="ts">
import { computed, nextTick, onMounted, reactive, shallowRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import { comparisonTables } from '../../../shared/compare/scenario-comparisons.ts'
import { RUN_LETTERS } from '../../../shared/compare/run-colours.ts'
import { elapsed } from '../../../shared/format.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { differencesOf } from '../../../shared/overview/difference/difference.ts'
import type { FullComparison } from '../../../shared/compare/comparison.ts'
import type { Summary } from '../../../shared/results/summary.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import { tagTexts } from '../labels/task-text.ts'
import { moment } from '../labels/time-text.ts'
import FoldSection from '../run/details/FoldSection.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import ShareDialog from '../run/ShareDialog.vue'
import CdfCard from './CdfCard.vue'
import ChangeHeadline from './ChangeHeadline.vue'
import DifferenceCards from './DifferenceCards.vue'
import CompareTable from './CompareTable.vue'
import TimeOverlays from './TimeOverlays.vue'
import { comparedStepTables } from '../../../shared/compare/step-changes.ts'
import StepTable from '../components/StepTable.vue'
import { createReads } from '../stores/reads.ts'

/** Compares two to four runs against the first of them. The answer comes first; the details are folded. */
const props = defineProps<{ ids: string[] }>()
const bridge = useBridge()
const { t, language, fieldText } = useText()
const comparison = shallowRef<FullComparison | null>(null)
const results = shallowRef<Summary[]>([])
const points = computed(() => results.value.map((result) => result.points))
const problem = shallowRef('')
const sharing = shallowRef(false)
const reads = createReads()

const differences = computed(() =>
  comparison.value === null
    ? []
    : differencesOf(comparison.value, {
        words: t,
        sentence: (message, text) => translate(language.value, message, text),
      }),
)
const names = computed(() => [...new Set(comparison.value?.runs.map(({ name }) => name))])
const runs = computed(() =>
  (comparison.value?.runs ?? []).map((run, i) => ({
    id: run.id,
    label: t(i === 0 ? 'diff.runBefore' : 'diff.runAfter', { letter: RUN_LETTERS[i] ?? '' }),
    facts: [
      names.value.length > 1 ? run.name : '',
      moment(Date.parse(run.startedAt), language.value),
      t('diff.lasted', { time: elapsed(run.durationMs) }),
      comparison.value?.results[i]?.environment,
      ...tagTexts({ tags: run.tags ?? {} }),
    ]
      .filter(Boolean)
      .join(' · '),
  })),
)
const stepTables = computed(() => (comparison.value === null ? [] : comparedStepTables(comparison.value, t)))

const open = reactive(new Set<string>())
const folds = {
  isOpen: (name: string): boolean => open.has(name),
  toggle: (name: string): void => void (open.delete(name) || open.add(name)),
}
async function showAll(): Promise<void> {
  const name = stepTables.value.length > 0 ? 'steps' : 'figures'
  open.add(name)
  await nextTick()
  document.querySelector(`[data-fold="${name}"]`)?.scrollIntoView()
}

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
useCommands({ share: { run: () => (sharing.value = true), when: () => comparison.value !== null && !problem.value } })
onMounted(load)
watch(() => props.ids.join(), load)

const router = useRouter()
/** Goes back if the user came from there, because that entry has the filter. */
function toHistory(): void {
  if (router.options.history.state['back'] === '/history') router.back()
  else void router.push({ name: 'history' })
}
</script>

<template>
  <header>
    <div class="who">
      <h1 class="truncate">
        {{ names.length === 1 && !problem ? t('compare.of', { name: names[0]! }) : t('compare.title') }}
      </h1>
      <ul v-if="!problem" data-testid="compared-runs">
        <li v-for="run in runs" :key="run.label" class="truncate" :title="run.facts">
          <RouterLink class="link" :to="{ name: 'run', params: { id: run.id } }">{{ run.label }}</RouterLink>
          {{ run.facts }}
        </li>
      </ul>
    </div>
    <a class="link" href="#/history" @click.prevent="toHistory">{{ t('compare.back') }}</a>
    <template v-if="comparison && !problem">
      <AppButton v-if="ids.length === 2" @click="$router.replace({ params: { ids: ids.toReversed().join() } })">
        {{ t('diff.swap') }}
      </AppButton>
      <AppButton data-testid="share-button" @click="sharing = true">{{ t('share.share') }}</AppButton>
    </template>
    <ShareDialog v-model:open="sharing" :ids="ids" />
  </header>
  <EmptyState v-if="problem" :title="t('compare.cannot')" :text="problem" />
  <div v-else-if="comparison" class="compare">
    <ChangeHeadline v-for="({ headline }, i) in differences" :key="`headline-${i}`" :headline="headline" />
    <DifferenceCards v-for="(one, i) in differences" :key="`cards-${i}`" :difference="one" @all="showAll" />
    <div>
      <FoldSection v-if="stepTables.length > 0" :folds="folds" name="steps" :title="t('stepTable.title')">
        <StepTable v-for="table in stepTables" :key="table.sub" class="untitled" v-bind="table" />
      </FoldSection>
      <FoldSection :folds="folds" name="figures" :title="t('diff.allFigures')">
        <CompareTable v-for="(table, i) in comparisonTables(comparison, t)" :key="i" v-bind="table" />
      </FoldSection>
      <FoldSection
        :folds="folds"
        name="charts"
        :title="t('diff.charts')"
        :summary="comparison.series && t('monitored.title')"
      >
        <CdfCard :histograms="results.map(({ histogram }) => histogram)" />
        <TimeOverlays :runs="points" :series="comparison.series ?? []" />
      </FoldSection>
      <FoldSection
        v-if="comparison.differences.length > 0"
        :folds="folds"
        name="settings"
        :title="t('compare.changes')"
        :summary="String(comparison.differences.length)"
      >
        <dl class="card">
          <template v-for="difference in comparison.differences" :key="difference.path">
            <dt class="mono">{{ difference.path }}</dt>
            <dd class="mono">{{ difference.values.map((value) => value ?? '–').join(' → ') }}</dd>
          </template>
        </dl>
      </FoldSection>
    </div>
  </div>
</template>

<style scoped>
header {
  display: flex;
  align-items: center;
  gap: 10px;
  flex: none;
  min-height: 66px;
  padding: 8px 0;
}
header > .link {
  white-space: nowrap;
}
.who {
  flex: 1;
  min-width: 0;
}
ul {
  display: flex;
  flex-wrap: wrap;
  gap: 0 20px;
  font-size: 12px;
  line-height: 24px;
  color: var(--text-2);
}
li .link {
  margin-right: 2px;
  font-weight: 600;
}
.compare {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 16px;
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 4px 16px;
  margin: 0;
  padding: 10px 14px;
}
dd {
  margin: 0;
  color: var(--text-2);
  overflow-wrap: anywhere;
}
</style>
