<script setup lang="ts">
import { defineAsyncComponent, watch } from 'vue'
import { useCommandItems, useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useBin } from '../stores/bin.ts'
import { useTasks } from '../stores/tasks.ts'

/** Leads from the task list to the bin. While it is mounted, Undo and the palette restore deleted tasks. */
const [bin, tasks, { t }] = [useBin(), useTasks(), useText()]
const BinDialog = defineAsyncComponent(() => import('./BinDialog.vue'))
watch(() => tasks.rows, bin.reload, { immediate: true })
useCommands({ undo: { run: () => bin.restore(bin.deletions.at(-1) ?? []), when: () => bin.deletions.length > 0 } })
useCommandItems(() =>
  bin.tasks.map(({ id, name }) => ({ label: t('bin.restoreNamed', { name }), run: () => void bin.restore([id]) })),
)
</script>

<template>
  <button v-if="bin.tasks.length > 0" type="button" class="link" data-testid="open-bin" @click="bin.isOpen = true">
    {{ t('bin.link', { n: bin.tasks.length }) }}
  </button>
  <BinDialog v-if="bin.isOpen" />
</template>

<style scoped>
button {
  align-self: flex-end;
}
</style>
