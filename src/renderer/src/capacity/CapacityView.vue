<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import { useText } from '../locales/use-text.ts'
import { useTasks } from '../stores/tasks.ts'
import PastSearches from './PastSearches.vue'
import SearchForm from './SearchForm.vue'
import SearchResult from './SearchResult.vue'
import { useSearches } from '../composables/use-searches.ts'

/** Finds the highest load at which the thresholds of a task hold, and what limits it. */
const props = defineProps<{ task: string | null; search: string | null }>()
const [capacity, tasks, router] = [useSearches(), useTasks(), useRouter()]
const { t } = useText()
const shown = computed(
  () => capacity.searches.find(({ id }) => id === props.search) ?? capacity.running ?? capacity.searches[0] ?? null,
)

/** The choice is part of the address, so that Back returns to it. */
function choose(search?: string): void {
  void router.replace({ query: { task: props.task ?? undefined, search } })
}
</script>

<template>
  <PageHeader :title="t('capacity.title')" />
  <EmptyState
    v-if="tasks.loaded && tasks.rows.length === 0 && search === null"
    :title="t('capacity.none')"
    :text="t('capacity.noneText')"
  >
    <AppButton kind="go" @click="router.push({ name: 'tasks' })">{{ t('history.toTasks') }}</AppButton>
  </EmptyState>
  <div v-else-if="tasks.loaded && capacity.loaded" class="page">
    <SearchForm v-if="tasks.rows.length > 0" :task="task" @started="choose()" />
    <SearchResult v-if="shown" :key="shown.id" :search="shown" />
    <PastSearches v-if="capacity.searches.length > 1" :shown="shown?.id ?? null" @choose="choose" />
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 16px;
}
</style>
