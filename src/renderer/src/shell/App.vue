<script setup lang="ts">
import { computed, defineAsyncComponent, onBeforeUnmount, onMounted, ref, watchEffect } from 'vue'
import { useRouter } from 'vue-router'
import BannerLine from '../components/BannerLine.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useOpenFiles } from '../composables/use-open-files.ts'
import { timeOfDay } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCluster } from '../stores/cluster.ts'
import { useConnection } from '../stores/connection.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { useSettings } from '../stores/settings.ts'
import { useTasks } from '../stores/tasks.ts'
import AppSidebar from './AppSidebar.vue'
import CommandPalette from './CommandPalette.vue'
import DropTarget from './DropTarget.vue'
import ImportDialog from './ImportDialog.vue'
import NoticeStack from './NoticeStack.vue'
import OpeningDialog from './OpeningDialog.vue'
import { usePalette } from './palette.ts'
import ShortcutSheet from './ShortcutSheet.vue'
import { useDesktop } from './use-desktop.ts'
import { useShellCommands } from './use-shell-commands.ts'
import { useOpenCollection } from '../composables/use-open-collection.ts'
import CollectionsDialog from './CollectionsDialog.vue'
import PropertiesDialog from './PropertiesDialog.vue'
import ReimportDialog from './ReimportDialog.vue'
import { useEnvironments } from '../stores/environments.ts'
import { liveLoadText } from '../../../shared/overview/listed-load.ts'

/** The application shell. It loads the shared data once and listens for changes. */
const [settings, tasks, runs, cluster, notices] = [useSettings(), useTasks(), useRuns(), useCluster(), useNotices()]
const connection = useConnection()
const environments = useEnvironments()
const handOver = useHandOver()
const HandOverDialog = defineAsyncComponent(() => import('../project/HandOverDialog.vue'))
const MovedDialog = defineAsyncComponent(() => import('../project/MovedDialog.vue'))
const AddWorkerDialog = defineAsyncComponent(() => import('../nodes/AddWorkerDialog.vue'))
const router = useRouter()
const bridge = useBridge()
const { openFiles } = useOpenFiles()
const { openDropped } = useOpenCollection()
const isSheetOpen = ref(false)
const isImportOpen = ref(false)
const isAddingWorker = ref(false)
const isPaletteOpen = ref(false)
const { t, language } = useText()
/** How old the shown values are while the connection to the server is lost. */
const asOf = computed(() => t('connection.asOf', { time: timeOfDay(connection.lostAt, language.value) }))
const entries = usePalette()

const stops: (() => void)[] = []
onMounted(() => {
  stops.push(
    tasks.listen(),
    runs.listen(),
    cluster.listen(),
    notices.listen(),
    connection.listen(),
    environments.listen(),
    settings.listen(),
  )
  const stopReset = bridge.onReset?.(() => {
    void loadAll()
    if (runs.listed) void runs.loadList().catch(notices.showError)
    for (const run of runs.open.values()) void runs.refresh(run)
  })
  if (stopReset !== undefined) stops.push(stopReset)
  void loadAll()
})
onBeforeUnmount(() => stops.forEach((stop) => stop()))

async function loadAll(): Promise<void> {
  try {
    await Promise.all([settings.load(), tasks.load(), cluster.load(), environments.load()])
  } catch (error) {
    notices.showError(error)
  }
}
/** The palette shares the run list with the history, so on other screens the list is reloaded without a filter. */
function openPalette(): void {
  isPaletteOpen.value = true
  if (router.currentRoute.value.name !== 'history') void runs.loadList({}).catch(notices.showError)
}

// Shows the running task in the window title: `● 20 users · checkout`.
watchEffect(() => {
  const task = tasks.running[0]?.task
  const view = task?.runId == null ? undefined : runs.views.get(task.runId)
  const load = view === undefined ? '' : `${liveLoadText(view, t)} · `
  document.title = task === undefined ? 'Stampede' : `● ${load}${task.spec.name}`
})
useDesktop()
useShellCommands()
useCommands({
  palette: openPalette,
  shortcuts: () => (isSheetOpen.value = true),
  import: () => (isImportOpen.value = true),
  'add-worker': () => (isAddingWorker.value = true),
})
</script>

<template>
  <div class="app">
    <AppSidebar />
    <main :class="{ stale: connection.state !== 'open' }">
      <BannerLine
        v-if="connection.state === 'signed-out'"
        class="connection"
        icon="warn"
        tone="warn"
        :lead="t('connection.signedOut')"
        :rest="asOf"
        data-testid="connection-banner"
      >
        <a href="./">{{ t('connection.signIn') }}</a>
      </BannerLine>
      <BannerLine
        v-else-if="connection.state === 'lost'"
        class="connection"
        icon="warn"
        tone="warn"
        :lead="t('connection.lost')"
        :rest="asOf"
        :note="t('connection.retrying')"
        data-testid="connection-banner"
      />
      <RouterView />
    </main>
    <NoticeStack />
    <DropTarget @files="openFiles" @folder="openDropped" @enter="isImportOpen = false" />
    <ImportDialog v-model:open="isImportOpen" />
    <OpeningDialog />
    <CollectionsDialog />
    <ReimportDialog />
    <PropertiesDialog />
    <HandOverDialog
      v-if="handOver.taskId"
      :id="handOver.taskId"
      :key="handOver.taskId"
      @close="handOver.taskId = null"
    />
    <MovedDialog v-if="handOver.moved.length > 0" :tasks="handOver.moved" @close="handOver.moved = []" />
    <AddWorkerDialog v-if="isAddingWorker" @close="isAddingWorker = false" />
    <!-- A closed palette gets no entries, because building them is slow with thousands of tasks. -->
    <CommandPalette v-model:open="isPaletteOpen" :entries="isPaletteOpen ? entries : []" />
    <ShortcutSheet v-model:open="isSheetOpen" />
  </div>
</template>

<style scoped>
.app {
  display: grid;
  grid-template-columns: var(--sidebar) minmax(0, 1fr);
  height: 100%;
}
main {
  display: flex;
  flex-direction: column;
  min-width: 0;
  min-height: 0;
  padding: 0 16px;
  overflow: auto;
}
.stale > :deep(:not(.connection)) {
  opacity: 0.5;
  filter: grayscale(1);
}
.connection {
  margin-top: 16px;
}
@media (max-width: 1100px) {
  .app {
    --sidebar: 176px;
  }
}
@media (max-width: 640px) {
  .app {
    --sidebar: 0px;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  }
}
</style>
