<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref } from 'vue'
import { useRouter } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import { useText } from '../locales/use-text.ts'
import { useCapacity } from '../stores/capacity.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import PastSearches from './PastSearches.vue'
import SearchForm from './SearchForm.vue'
import SearchResult from './SearchResult.vue'

/** Finds the highest load at which the thresholds of a task hold, and what limits it. */
defineProps<{ task: string | null }>()
const [capacity, tasks, notices, router] = [useCapacity(), useTasks(), useNotices(), useRouter()]
const { t } = useText()
const chosen = ref<string | null>(null)
const shown = computed(
  () => capacity.running ?? capacity.searches.find(({ id }) => id === chosen.value) ?? capacity.searches[0] ?? null,
)

let stop: (() => void) | undefined
onMounted(() => {
  stop = capacity.listen()
  void capacity.load().catch(notices.showError)
})
onBeforeUnmount(() => {
  stop?.()
  // Without events, the list gets outdated.
  capacity.loaded = false
})
</script>

<template>
  <PageHeader :title="t('capacity.title')" />
  <EmptyState v-if="tasks.loaded && tasks.rows.length === 0" :title="t('capacity.none')" :text="t('capacity.noneText')">
    <AppButton kind="go" @click="router.push({ name: 'tasks' })">{{ t('history.toTasks') }}</AppButton>
  </EmptyState>
  <div v-else-if="tasks.loaded && capacity.loaded" class="page">
    <SearchForm :task="task" @started="chosen = null" />
    <SearchResult v-if="shown" :key="shown.id" :search="shown" />
    <PastSearches v-if="capacity.searches.length > 1" :shown="shown?.id ?? null" @choose="chosen = $event" />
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
