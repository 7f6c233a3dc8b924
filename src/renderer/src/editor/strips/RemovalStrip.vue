<script setup lang="ts">
import { computed, useTemplateRef, watch } from 'vue'
import ActionMenu from '../../components/ActionMenu.vue'
import type { MenuItem } from '../../composables/menu-item.ts'
import AppButton from '../../components/AppButton.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import { metricLabel } from '../checks/threshold-choices.ts'
import { thresholdRow, thresholdUnit } from '../checks/threshold-form.ts'
import type { Draft } from '../draft/draft.ts'
import { subjectName, subjectsOf, type Criterion } from '../removals/criteria.ts'
import { applyThreshold, wayBack } from '../removals/removals.ts'
import { transactionNames } from '../steps/flow-form.ts'
import type { Undo } from '../draft/use-undo.ts'

/** The thresholds, checks and monitors that edits have removed, and the ways to get them back. */
const { draft, history } = defineProps<{ draft: Draft; history: Undo }>()
defineExpose({ focus: () => strip.value?.focus() })
const { t, sentences } = useText()
const notices = useNotices()
const strip = useTemplateRef<HTMLElement>('strip')
const removed = computed(() => draft.form.removed ?? [])
const undecided = computed(() => draft.removals.undecided)
const rows = computed(() =>
  undecided.value.map((one) => {
    const back = wayBack(draft.form, one)
    const name = one.kind === 'threshold' && back === null ? subjectName(thresholdRow(one.text)) : ''
    return { one, back, name }
  }),
)
const ofSteps = computed(() => removed.value.filter((one) => !undecided.value.includes(one)))
const edits = computed(() => history.distanceTo((form) => (form.removed?.length ?? 0) < removed.value.length))

watch(
  () => draft.removals.returned,
  (names) =>
    notices.show({ level: 'info', text: sentences(names.map((name) => t('removed.isBack', { name }))) }, UNDO_MS),
)

function labelOf({ kind, text, scenario, step }: Criterion): string {
  const row = kind === 'threshold' ? thresholdRow(text) : null
  const limit =
    row === null || row.monitored !== undefined || row.status !== undefined
      ? text
      : `${t(`bound.${row.operator}`, { metric: metricLabel(row.metric, t) })} ${row.value} ${thresholdUnit(row)}`
  return [scenario, step, limit].filter(Boolean).join(' · ')
}

/** What the selected scenario has, the transactions first. */
function successors(one: Criterion): MenuItem[] {
  const transactions = transactionNames(draft.workload.flow)
  return subjectsOf(draft.form)
    .filter(({ scenario }) => scenario === undefined || scenario === draft.scenario?.name)
    .toSorted((a, b) => Number(transactions.includes(b.name)) - Number(transactions.includes(a.name)))
    .map((subject) => ({ label: subject.name, run: () => restore(() => applyThreshold(draft.form, one, subject)) }))
}

/** What comes back must not also count for another removal of the same kind. */
function restore(edit: () => void): void {
  edit()
  draft.removals.skip()
}

function undo(): void {
  for (let left = edits.value; left > 0; left--) history.undo()
}
</script>

<template>
  <section
    v-if="removed.length > 0"
    ref="strip"
    :class="{ undecided: rows.length > 0 }"
    tabindex="-1"
    :aria-label="t('removed.title')"
    data-testid="removals"
  >
    <div class="text" role="status">
      <div v-for="({ one, back, name }, i) in rows" :key="i" class="row">
        <span
          ><span class="warn" aria-hidden="true">▲</span> {{ t(`removed.${one.kind}`) }} ·
          <b>{{ labelOf(one) }}</b></span
        >
        <button v-if="back" type="button" class="link" @click="restore(back)">{{ t('removed.putBack') }}</button>
        <template v-else-if="name">
          <span>{{ t('removed.returns', { name }) }}</span>
          <ActionMenu
            v-if="subjectsOf(draft.form).length > 0"
            opener="text"
            :label="t('removed.applyTo')"
            :items="() => successors(one)"
          />
        </template>
      </div>
      <p v-if="ofSteps.length > 0" class="truncate" :title="ofSteps.map(labelOf).join('\n')">
        {{ t('removed.ofSteps', { n: ofSteps.length }) }} · {{ ofSteps.map(labelOf).join(', ') }}
      </p>
      <p v-if="rows.length > 0" class="why">{{ t('removed.held') }}</p>
    </div>
    <AppButton v-if="edits > 0" small @click="undo">{{ t('removed.undoEdits', { n: edits }) }}</AppButton>
    <AppButton v-if="rows.length > 0" small @click="draft.form.removed = []">{{ t('removed.accept') }}</AppButton>
    <IconButton v-else icon="close" :label="t('shell.dismiss')" @click="draft.form.removed = []" />
  </section>
</template>

<style scoped>
section {
  display: flex;
  align-items: center;
  gap: 8px;
  margin-top: 8px;
  padding: 4px 8px 4px 12px;
  border-radius: var(--radius-banner);
  background: var(--raised);
  line-height: 22px;
}
.undecided {
  background: var(--warn-bg);
}
section:focus {
  outline: 2px solid var(--warn);
  outline-offset: -2px;
}
.text {
  flex: 1;
  min-width: 0;
  max-height: 132px;
  overflow: auto;
}
.row {
  display: flex;
  flex-wrap: wrap;
  gap: 0 12px;
  overflow-wrap: anywhere;
}
b {
  font-weight: 600;
}
.why {
  font-size: 12px;
}
</style>
