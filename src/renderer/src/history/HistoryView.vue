<script setup lang="ts">
import { computed, onMounted, shallowReactive, shallowRef, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import type { Run } from '../../../shared/results/run.ts'
import { historyEntries } from '../../../shared/results/views/history-entries.ts'
import { useSearches } from '../composables/use-searches.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import SearchField from '../components/SearchField.vue'
import { commandKeys, useCommands } from '../composables/use-commands.ts'
import { useRowsAsSeen } from '../composables/use-rows-as-seen.ts'
import { useRunCommands } from '../composables/use-run-commands.ts'
import { useSelection } from '../composables/use-selection.ts'
import { useText } from '../locales/use-text.ts'
import ShareDialog from '../run/ShareDialog.vue'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import HistoryRow from './HistoryRow.vue'
import SearchRow from './SearchRow.vue'
import TrendCard from './TrendCard.vue'
import { useHistoryFilter } from './use-history-filter.ts'
import { reloadOnce } from '../stores/reload-once.ts'

/** Every stored run, newest first, with search, notes, comparison and deletion. */
const [runs, notices, router] = [useRuns(), useNotices(), useRouter()]
const { t } = useText()
const { task, outcome, span, tag, text, environment, environmentOptions, options, filter, only, isNarrow, clear } =
  useHistoryFilter()
const search = useTemplateRef<{ focus: () => void }>('search')
const {
  selected: chosen,
  isSelected,
  select,
} = useSelection(
  () => runs.list,
  ({ id }) => id,
)
const capacity = useSearches()
const entries = computed(() => historyEntries(runs.list))
const { seen, more } = useRowsAsSeen(() => entries.value)
/** The searches that show their levels. */
const opened = shallowReactive(new Set<string>())
const chosenSearches = computed(() => entries.value.flatMap((one) => ('runs' in one && isSelected(one.id) ? one : [])))
const count = computed(() => chosen.value.length + chosenSearches.value.length)
const canCompare = computed(() =>
  chosenSearches.value.length > 0
    ? chosenSearches.value.length === 2 && count.value === 2
    : count.value >= 2 && count.value <= 4,
)

/** The run to share, while the dialog is open. */
const shared = shallowRef<string[]>([])
/** Keys that are typed during a search cause only one more. */
const load = reloadOnce(() => runs.loadList(filter.value).catch(notices.showError))
onMounted(load)
watch(filter, load)
// With several runs selected, the commands would be ambiguous.
useRunCommands(() => (chosen.value.length === 1 ? chosen.value[0] : undefined))
useCommands({
  find: { run: () => search.value?.focus(), when: () => count.value === 0 },
  compare: { run: compare, when: () => canCompare.value },
})

/** Compares the selected runs against the baseline if it is among them, or else against the oldest. */
function compare(): void {
  const [after, before] = chosenSearches.value
  if (after !== undefined && before !== undefined)
    return void router.push({ name: 'compare-searches', params: { before: before.id, after: after.id } })
  const ids = chosen.value
    .toSorted((a, b) => Number(b.baseline === true) - Number(a.baseline === true) || a.startedAt - b.startedAt)
    .map(({ id }) => id)
  void router.push({ name: 'compare', params: { ids: ids.join(',') } })
}
function remove(removed: readonly Run[]): void {
  const ids = [...new Set(removed.filter(({ endedAt }) => endedAt !== null).map(({ id }) => id))]
  const undo = runs.remove(ids, notices.showError)
  for (const id of ids) select(id, false)
  notices.show(
    { level: 'info', text: t('history.deleted', { n: ids.length }), action: { label: t('history.undo'), run: undo } },
    UNDO_MS,
  )
}
</script>

<template>
  <PageHeader :title="t('history.title')">
    <template v-if="count > 0">
      <span v-if="!canCompare" class="dim">{{
        t(chosenSearches.length > 0 ? 'history.compareSearches' : 'history.compareHint')
      }}</span>
      <CommandButton
        data-testid="delete-selected"
        :in-menu="count === 1"
        :label="t('history.deleteSelected', { count })"
        @click="remove([...chosen, ...chosenSearches.flatMap((one) => one.runs)])"
      />
      <AppButton kind="go" :disabled="!canCompare" data-testid="compare-selected" @click="compare">
        {{ t('history.compare', { count }) }}
      </AppButton>
    </template>
    <SearchField v-else ref="search" v-model="text" :label="t('history.search')" :keys="commandKeys('find')" />
  </PageHeader>
  <div class="filters">
    <ChoiceSelect
      v-if="options.tasks.length > 2"
      v-model="task"
      :options="options.tasks"
      :label="t('history.task')"
      data-testid="filter-task"
    />
    <ChoiceSelect
      v-model="outcome"
      :options="options.outcomes"
      :label="t('history.verdict')"
      data-testid="filter-verdict"
    />
    <ChoiceSelect
      v-if="environmentOptions.length > 2"
      v-model="environment"
      :options="environmentOptions"
      :label="t('environments.one')"
      data-testid="filter-environment"
    />
    <ChoiceSelect v-model="span" :options="options.spans" :label="t('history.time')" />
    <ChoiceSelect v-if="options.tags.length > 1" v-model="tag" :options="options.tags" :label="t('history.tag')" />
  </div>
  <TrendCard v-if="only && runs.listed" :task="only" />
  <EmptyState v-if="runs.listed && runs.list.length === 0 && isNarrow" :title="t('history.noMatch')">
    <CommandButton :label="t('history.clear')" @click="clear" />
  </EmptyState>
  <EmptyState
    v-else-if="runs.listed && runs.list.length === 0"
    :title="t('history.empty')"
    :text="t('history.emptyText')"
  >
    <AppButton @click="router.push({ name: 'tasks' })">{{ t('history.toTasks') }}</AppButton>
  </EmptyState>
  <table v-else-if="runs.list.length > 0" class="card list-table stacking">
    <thead>
      <tr>
        <th scope="col">
          <span class="sr-only">{{ t('history.compareHint') }}</span>
        </th>
        <th scope="col">{{ t('history.state') }}</th>
        <th scope="col">{{ t('history.task') }}</th>
        <th scope="col">{{ t('history.started') }}</th>
        <th scope="col" class="number">{{ t('history.duration') }}</th>
        <th scope="col" class="number">{{ t('history.load') }}</th>
        <th scope="col" class="number">{{ t('history.responseTime') }}</th>
        <th scope="col" class="number">{{ t('tile.failedIterations') }}</th>
        <th scope="col">
          <span class="sr-only">{{ t('history.more') }}</span>
        </th>
      </tr>
    </thead>
    <tbody>
      <template v-for="entry in seen" :key="entry.id">
        <SearchRow
          v-if="'runs' in entry"
          :entry="entry"
          :view="capacity.searches.find(({ id }) => id === entry.id)"
          :selected="isSelected(entry.id)"
          :has-commands="count === 1 && isSelected(entry.id)"
          :open="opened.has(entry.id)"
          @select="(on) => select(entry.id, on)"
          @toggle="opened.delete(entry.id) || opened.add(entry.id)"
          @remove="remove(entry.runs)"
        />
        <HistoryRow
          v-for="run in 'run' in entry ? [entry.run] : opened.has(entry.id) ? entry.runs : []"
          :key="run.id"
          :run="run"
          :selected="isSelected(run.id)"
          :has-commands="count === 1 && isSelected(run.id)"
          @select="(on) => select(run.id, on)"
          @remove="remove([run])"
          @share="shared = [run.id]"
        />
      </template>
    </tbody>
  </table>
  <div v-if="more" ref="rest" />
  <ShareDialog :open="shared.length > 0" :ids="shared" @update:open="shared = []" />
  <CommandButton
    v-if="runs.more && !more"
    class="more"
    :label="t('history.loadMore')"
    @click="runs.loadMore().catch(notices.showError)"
  />
</template>

<style scoped>
.filters {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
  margin-bottom: 12px;
}
table {
  margin-bottom: 16px;
}
.more {
  align-self: center;
  flex: none;
  margin-bottom: 16px;
}
</style>
