<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import { texts } from '../../../shared/messages/message.ts'
import { earlyWarnings, type Preview, type StartWarning } from '../../../shared/task/preparation.ts'
import { serversText } from '../../../shared/task/running/servers-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useEnvironments } from '../stores/environments.ts'
import { createReads } from '../stores/reads.ts'
import { useTasks } from '../stores/tasks.ts'

/** Where a saved task would send its load in the selected environment, and the warnings to know before its start. */
const props = defineProps<{
  id: string | null
  /** Leaves out the warnings that the screen shows elsewhere. */
  isShown?: (warning: StartWarning) => boolean
}>()
const emit = defineEmits<{ read: [preview: Preview | null] }>()
/** Preparing a script executes its init code, so several changes are waited for. */
const READ_AFTER_MS = 400
const [bridge, environments, tasks, reads] = [useBridge(), useEnvironments(), useTasks(), createReads()]
const { fieldText } = useText()
const found = shallowRef<Preview | null>(null)
const task = computed(() => tasks.rows.find((row) => row.task.id === props.id)?.task)
const servers = computed(() =>
  found.value === null
    ? ''
    : fieldText(texts({ text: serversText(found.value, task.value?.spec.script !== undefined) }), 'text'),
)
const preview = computed(
  () =>
    found.value && { ...found.value, warnings: found.value.warnings.filter((one) => props.isShown?.(one) !== true) },
)
const warnings = computed(() => (preview.value === null ? [] : earlyWarnings(preview.value)))

watch(preview, (now) => emit('read', now))
watch([() => props.id, () => environments.selected], () => (found.value = null))
watch(
  [() => task.value?.id, () => task.value?.version, () => environments.selected, () => environments.list],
  ([id], _before, onCleanup) => {
    reads.outdate()
    const timer = id === undefined ? undefined : setTimeout(() => void read(id), READ_AFTER_MS)
    onCleanup(() => clearTimeout(timer))
  },
  { immediate: true },
)

function read(id: string): Promise<boolean> {
  return reads.read(
    bridge.invoke('task.prepare', { id, ...environments.choice }),
    (preparation) => (found.value = preparation),
    // A start reports why the task cannot run.
    () => (found.value = null),
  )
}
</script>

<template>
  <div class="servers" data-testid="loaded-servers">
    <p class="dim truncate" :title="servers">{{ servers }}</p>
    <p v-for="warning in warnings" :key="warning.text">
      <span class="warn" aria-hidden="true">▲</span> {{ fieldText(warning, 'text') }}
    </p>
  </div>
</template>

<style scoped>
.servers {
  flex: none;
  font-size: 12px;
  line-height: 18px;
}
p {
  min-height: 18px;
  overflow-wrap: anywhere;
}
</style>
