<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import type { RunView } from '../../../shared/results/run.ts'
import AppButton from '../components/AppButton.vue'
import { commandKeys, useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'

/**
 * Stops the run without asking for confirmation, because stopping is safe. The button reacts to the click at once. It
 * shows whether the stop is waiting for Redis and, after 5 s, which nodes have not stopped yet.
 */
const props = defineProps<{ view: RunView }>()
const SILENT_AFTER_MS = 5000
const tasks = useTasks()
const cluster = useCluster()
const notices = useNotices()
const { t } = useText()
const asked = ref(false)
const slow = ref(false)

const queued = computed(() => cluster.view?.queuedStops.includes(props.view.run.taskId) === true)
const stopping = computed(
  () => asked.value || queued.value || props.view.run.status === 'stopping' || props.view.pending?.order === 'stop',
)
const waiting = computed(() => (props.view.pending?.order === 'stop' ? props.view.pending : null))
const label = computed(() => {
  if (!stopping.value) return t('run.stop')
  if (queued.value) return t('run.stopQueued')
  if (waiting.value === null || waiting.value.of < 2) return t('run.stopping')
  return t('run.stoppingOf', { left: waiting.value.waitingFor.length, of: waiting.value.of })
})
/** Nodes that have not confirmed the stop. `waitingFor` has their names, but marking one as lost needs its id. */
const silent = computed(() => {
  const names = slow.value && !queued.value ? (waiting.value?.waitingFor ?? []) : []
  return names.map((name) => ({
    name: cluster.nameOf(name),
    id: props.view.nodes.find((node) => node.name === name || node.id === name)?.id ?? name,
  }))
})

watch(
  stopping,
  (is, _was, onCleanup) => {
    slow.value = false
    const timer = setTimeout(() => (slow.value = is), SILENT_AFTER_MS)
    onCleanup(() => clearTimeout(timer))
  },
  { immediate: true },
)

async function stop(): Promise<void> {
  if (stopping.value) return
  asked.value = true
  try {
    const reply = await tasks.stop(props.view.run.taskId)
    if (reply.queued) await cluster.load()
  } catch (error) {
    asked.value = false
    notices.showError(error)
  }
}
function markLost(id: string): void {
  void cluster.markLost(id).catch(notices.showError)
}
useCommands({ stop })
</script>

<template>
  <div class="wrap">
    <AppButton
      kind="stop"
      :keys="stopping ? '' : commandKeys('stop')"
      :disabled="stopping"
      data-testid="stop-button"
      :data-queued="queued || undefined"
      :title="queued ? t('run.stopQueuedNote') : undefined"
      @click="stop"
    >
      <i v-if="!stopping" aria-hidden="true" />{{ label }}
    </AppButton>
    <div v-if="silent.length > 0" class="silent" role="status" data-testid="silent-nodes">
      <p>
        <b>{{ t('run.silent', { names: silent.map(({ name }) => name).join(', ') }) }}</b> {{ t('run.silentHint') }}
      </p>
      <button
        v-for="{ name, id } in silent"
        :key="id"
        type="button"
        class="link"
        data-testid="mark-lost"
        :data-node-id="id"
        @click="markLost(id)"
      >
        {{ t('run.markLost', { name }) }}
      </button>
    </div>
  </div>
</template>

<style scoped>
.wrap {
  position: relative;
  flex: none;
}
i {
  width: 10px;
  height: 10px;
  border-radius: 2px;
  background: currentColor;
}
.silent {
  position: absolute;
  top: 38px;
  right: 0;
  z-index: 10;
  display: flex;
  flex-direction: column;
  gap: 4px;
  width: 320px;
  padding: 10px 14px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-banner);
  background: var(--surface);
  box-shadow: var(--pop-shadow);
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
.silent b {
  font-weight: 600;
  color: var(--text);
}
.link {
  align-self: flex-start;
}
</style>
