<script setup lang="ts">
import { nextTick, shallowRef, useTemplateRef } from 'vue'
import { BIN_DAYS, type DeletedTask } from '../../../shared/contract/bin.ts'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useNow } from '../composables/use-now.ts'
import { ago, moment } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBin } from '../stores/bin.ts'
import { useCluster } from '../stores/cluster.ts'

/** Lists the deleted tasks, restores them, and empties the bin after a question. */
const [bin, cluster, { t, language }, now] = [useBin(), useCluster(), useText(), useNow(30_000)]
// Nobody announces that another machine has emptied it.
bin.reload()
/** The tasks of the question. One that is deleted in the meantime stays in the bin. */
const asked = shallowRef<readonly DeletedTask[] | null>(null)
const footer = useTemplateRef<HTMLElement>('footer')

async function ask(about: readonly DeletedTask[] | null): Promise<void> {
  asked.value = about
  await nextTick()
  footer.value?.querySelector('button')?.focus()
}
async function empty(about: readonly DeletedTask[]): Promise<void> {
  await bin.erase(about.map(({ id }) => id))
  asked.value = null
}
</script>

<template>
  <DialogBox v-model:open="bin.isOpen" :title="t('bin.title')" :width="560" data-testid="bin">
    <p class="dim">{{ t(bin.tasks.length === 0 ? 'bin.isEmpty' : 'bin.about', { days: BIN_DAYS }) }}</p>
    <ul v-if="bin.tasks.length > 0">
      <li v-for="{ id, name, path, deletedAt } in bin.tasks" :key="id">
        <span class="name truncate" :title="name"> <b>{{ name }}</b> <span class="dim">{{ path }}</span> </span>
        <span class="dim when" :title="moment(deletedAt, language)">{{ ago(deletedAt, now, language) }}</span>
        <AppButton small :aria-label="t('bin.restoreNamed', { name })" @click="bin.restore([id])">
          {{ t('bin.restore') }}
        </AppButton>
      </li>
    </ul>
    <footer v-if="bin.tasks.length > 0" ref="footer">
      <template v-if="asked">
        <p role="alert">
          {{ t('bin.question', { n: asked.length }) }} {{ cluster.view?.mode === 'redis' ? t('bin.forAll') : '' }}
        </p>
        <AppButton @click="ask(null)">{{ t('shell.cancel') }}</AppButton>
        <AppButton kind="stop" data-testid="erase" @click="empty(asked)">{{ t('bin.erase') }}</AppButton>
      </template>
      <AppButton v-else data-testid="empty-bin" @click="ask(bin.tasks)">{{ t('bin.empty') }}</AppButton>
    </footer>
  </DialogBox>
</template>

<style scoped>
ul {
  overflow-y: auto;
}
li,
footer {
  display: flex;
  align-items: center;
  gap: 10px;
}
li {
  padding: 7px 2px;
  border-top: 1px solid var(--border);
}
.name {
  flex: 1;
  min-width: 0;
}
.when {
  white-space: nowrap;
}
footer {
  flex: none;
  flex-wrap: wrap;
  justify-content: flex-end;
}
footer p {
  flex-basis: 100%;
}
</style>
