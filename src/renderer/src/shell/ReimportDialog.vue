<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { withStoredParts } from '../composables/reimport.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useOpening } from '../stores/opening.ts'
import { useTasks } from '../stores/tasks.ts'

/** Asks whether an import updates the task that exists already. The editor then applies it, and can undo it. */
const [opening, tasks, notices, router] = [useOpening(), useTasks(), useNotices(), useRouter()]
const { t } = useText()
const current = computed(() => opening.repeated[0])

function close(): void {
  opening.repeated = opening.repeated.slice(1)
}

async function choose(isUpdate: boolean): Promise<void> {
  if (current.value === undefined) return
  const { imported, task } = current.value
  close()
  try {
    tasks.pasted = isUpdate
      ? {
          ...imported,
          spec: withStoredParts(imported.spec, (await tasks.get(task.id)).spec, imported.beside),
          updates: task.id,
        }
      : imported
    await router.push(isUpdate ? { name: 'task', params: { id: task.id } } : { name: 'new-task' })
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <DialogBox v-if="current" open :title="t('reimport.title')" :width="460" @update:open="close">
    <p>{{ t('reimport.text', { name: current.task.spec.name }) }}</p>
    <div class="foot">
      <AppButton data-testid="import-new" @click="choose(false)">{{ t('reimport.add') }}</AppButton>
      <AppButton kind="go" data-testid="import-update" @click="choose(true)">{{ t('reimport.update') }}</AppButton>
    </div>
  </DialogBox>
</template>

<style scoped>
p {
  overflow-wrap: anywhere;
}
.foot {
  display: flex;
  justify-content: flex-end;
  gap: 8px;
}
</style>
