<script setup lang="ts">
import { computed } from 'vue'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import type { AskedMove } from '../stores/hand-over.ts'
import { useProjectActions } from './use-project.ts'

/** Asks before the tasks of other people move to the project folder. */
const props = defineProps<AskedMove>()
const emit = defineEmits<{ close: [] }>()
const [actions, { t }] = [useProjectActions(), useText()]
const all = computed(() => [...props.own, ...props.ofOthers])
</script>

<template>
  <DialogBox open :title="t('folder.moveAll')" :width="520" data-testid="move-question" @update:open="emit('close')">
    <p>{{ t('folder.ofOthers', { n: ofOthers.length }) }}</p>
    <ul>
      <li v-for="{ id, spec } in ofOthers" :key="id" class="truncate">{{ spec.name }}</li>
    </ul>
    <p>{{ t('folder.fileCounts') }}</p>
    <footer>
      <AppButton @click="emit('close')">{{ t('shell.cancel') }}</AppButton>
      <AppButton v-if="own.length > 0" data-testid="move-own" @click="actions.moveNow(own)">
        {{ t('folder.moveOwn') }}
      </AppButton>
      <AppButton kind="go" data-testid="move-all" @click="actions.moveNow(all)">
        {{ t('folder.moveCount', { n: all.length }) }}
      </AppButton>
    </footer>
  </DialogBox>
</template>

<style scoped>
ul {
  overflow-y: auto;
  font-weight: 600;
}
footer {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  justify-content: flex-end;
  gap: 8px;
}
</style>
