<script setup lang="ts">
import { computed, defineAsyncComponent, onBeforeUnmount, onMounted, watch } from 'vue'
import { useRoute } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import PageHeader from '../components/PageHeader.vue'
import { useReadRecording } from '../composables/use-read-recording.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useRecording } from '../stores/recording.ts'
import { useSettings } from '../stores/settings.ts'
import DiscardButton from './DiscardButton.vue'
import FindCard from './FindCard.vue'
import { targetInQuery } from '../stores/record-target.ts'
import RequestList from './RequestList.vue'
import StartCard from './StartCard.vue'
import { useRecordingCommands } from './use-recording-commands.ts'
import VisitCard from './VisitCard.vue'

/**
 * Turns a visit to a site into a task. The user enters the address, browses the site, has the dynamic values detected,
 * and reviews them.
 */
const [recording, settings, notices] = [useRecording(), useSettings(), useNotices()]
const { attempt } = useRecordingCommands()
const { t, messageText } = useText()
const readRecording = useReadRecording()
const route = useRoute()
const ReviewPage = defineAsyncComponent(() => import('./ReviewPage.vue'))
const view = computed(() => recording.view)

// Coming back to an open recording keeps its target.
watch(
  () => route.query,
  (query) => {
    if (route.name === 'record' && (query.task !== undefined || view.value === null))
      recording.aimAt(targetInQuery(query))
  },
  { immediate: true },
)

let stopListening: (() => void) | undefined
onMounted(() => {
  window.addEventListener('drop', drop, true)
  stopListening = recording.listen()
  void recording.load().catch(notices.showError)
})
onBeforeUnmount(() => {
  window.removeEventListener('drop', drop, true)
  stopListening?.()
})

/** Reads a HAR file with its responses, wherever it is dropped. Other files are opened as on all screens. */
function drop(event: DragEvent): void {
  const [file] = event.dataTransfer?.files ?? []
  if (file === undefined || !/\.har(?:\.gz|\.zip)?$/i.test(file.name)) return
  event.preventDefault()
  void readRecording(file)
}
</script>

<template>
  <ReviewPage v-if="view?.state === 'ready' && view.result" :result="view.result" />
  <PageHeader v-else :title="t('record.title')">
    <template v-if="view" #beside>
      <span class="url mono truncate" :title="view.url">{{ view.url }}</span>
    </template>
    <DiscardButton v-if="view && view.state !== 'failed'" @discard="attempt(recording.close)" />
  </PageHeader>
  <template v-if="recording.loaded && settings.capabilities">
    <StartCard v-if="view === null" :can-open="settings.capabilities.recording" />
    <EmptyState v-else-if="view.state === 'failed'" :title="t('record.failed')" :text="messageText(view.problem)">
      <AppButton kind="go" @click="attempt(recording.close)">{{ t('record.again') }}</AppButton>
    </EmptyState>
    <div v-else-if="view.state !== 'ready'" class="columns">
      <RequestList :view="view" />
      <VisitCard v-if="view.state === 'recording'" />
      <FindCard v-else :view="view" />
    </div>
  </template>
</template>

<style scoped>
.url {
  color: var(--text-2);
}
.columns {
  display: grid;
  grid-template-columns: minmax(0, 1fr) 400px;
  gap: var(--gap);
  align-items: start;
  min-height: 0;
  padding-bottom: 16px;
}
@media (max-width: 1000px) {
  .columns {
    grid-template-columns: minmax(0, 1fr);
  }
  .columns > :last-child {
    order: -1;
  }
}
</style>
