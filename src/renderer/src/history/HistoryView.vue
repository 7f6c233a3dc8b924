<script setup lang="ts">
import { onMounted, shallowRef, useTemplateRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import SearchField from '../components/SearchField.vue'
import { keys, useShortcuts } from '../composables/use-keys.ts'
import { useRowsAsSeen } from '../composables/use-rows-as-seen.ts'
import { useRunCommands } from '../composables/use-run-commands.ts'
import { useSelection } from '../composables/use-selection.ts'
import { useText } from '../locales/use-text.ts'
import ShareDialog from '../run/ShareDialog.vue'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import HistoryRow from './HistoryRow.vue'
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
const { seen, more } = useRowsAsSeen(() => runs.list)

/** The run to share, while the dialog is open. */
const shared = shallowRef<string[]>([])
/** Keys that are typed during a search cause only one more. */
const load = reloadOnce(() => runs.loadList(filter.value).catch(notices.showError))
onMounted(load)
watch(filter, load)
// With several runs selected, the commands would be ambiguous.
useRunCommands(() => (chosen.value.length === 1 ? chosen.value[0] : undefined))
useShortcuts({ 'mod+f': () => search.value?.focus() })

/** Compares the selected runs against the baseline if it is among them, or else against the oldest. */
function compare(): void {
  const ids = chosen.value
    .toSorted((a, b) => Number(b.baseline === true) - Number(a.baseline === true) || a.startedAt - b.startedAt)
    .map(({ id }) => id)
  void router.push({ name: 'compare', params: { ids: ids.join(',') } })
}
function remove(ids: readonly string[]): void {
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
    <template v-if="chosen.length > 0">
      <span v-if="chosen.length < 2 || chosen.length > 4" class="dim">{{ t('history.compareHint') }}</span>
      <AppButton
        data-testid="delete-selected"
        @click="remove(chosen.filter((run) => run.endedAt !== null).map((run) => run.id))"
      >
        {{ t('history.deleteSelected', { count: chosen.length }) }}
      </AppButton>
      <AppButton
        kind="go"
        :disabled="chosen.length < 2 || chosen.length > 4"
        data-testid="compare-selected"
        @click="compare"
      >
        {{ t('history.compare', { count: chosen.length }) }}
      </AppButton>
    </template>
    <SearchField v-else ref="search" v-model="text" :label="t('history.search')" :keys="keys('F')" />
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
    <AppButton @click="clear">{{ t('history.clear') }}</AppButton>
  </EmptyState>
  <EmptyState
    v-else-if="runs.listed && runs.list.length === 0"
    :title="t('history.empty')"
    :text="t('history.emptyText')"
  >
    <AppButton @click="router.push({ name: 'tasks' })">{{ t('history.toTasks') }}</AppButton>
  </EmptyState>
  <table v-else-if="runs.list.length > 0" class="card list-table">
    <thead>
      <tr>
        <th scope="col">
          <span class="sr-only">{{ t('history.compareHint') }}</span>
        </th>
        <th scope="col">{{ t('history.state') }}</th>
        <th scope="col">{{ t('history.task') }}</th>
        <th scope="col">{{ t('history.started') }}</th>
        <th scope="col" class="number">{{ t('history.duration') }}</th>
        <th scope="col" class="number">{{ t('history.rate') }}</th>
        <th scope="col" class="number">p99</th>
        <th scope="col" class="number">{{ t('history.errors') }}</th>
        <th scope="col">
          <span class="sr-only">{{ t('history.more') }}</span>
        </th>
      </tr>
    </thead>
    <tbody>
      <HistoryRow
        v-for="run in seen"
        :key="run.id"
        :run="run"
        :selected="isSelected(run.id)"
        @select="(on) => select(run.id, on)"
        @remove="remove([run.id])"
        @share="shared = [run.id]"
      />
    </tbody>
  </table>
  <div v-if="more" ref="rest" />
  <ShareDialog :open="shared.length > 0" :ids="shared" @update:open="shared = []" />
  <AppButton v-if="runs.more && !more" class="more" @click="runs.loadMore().catch(notices.showError)">
    {{ t('history.loadMore') }}
  </AppButton>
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
