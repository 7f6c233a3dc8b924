<script setup lang="ts">
import { computed } from 'vue'
import type { CopiedEnvironments, MovedTask } from '../../../shared/contract/project.ts'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import NeedsList from './NeedsList.vue'

/** Says what came along to the project folder, and what git does not get. */
const props = defineProps<{ tasks: readonly MovedTask[] }>()
defineEmits<{ close: [] }>()
const { t } = useText()
const namesOf = (field: keyof CopiedEnvironments): string =>
  [...new Set(props.tasks.flatMap((task) => task[field]))].join(', ')
const copied = computed(() => namesOf('copiedEnvironments'))
const kept = computed(() => namesOf('keptEnvironments'))
</script>

<template>
  <DialogBox open :title="t('handOver.movedTitle')" :width="640" data-testid="moved" @update:open="$emit('close')">
    <p>
      {{ t('folder.moved', { n: tasks.length }) }} {{ copied && t('handOver.copiedEnvironments', { names: copied }) }}
    </p>
    <p v-if="kept" class="warn" role="alert">{{ t('handOver.keptEnvironments', { names: kept }) }}</p>
    <template v-for="task in tasks" :key="task.id">
      <h3 v-if="tasks.length > 1">{{ task.spec.name }}</h3>
      <NeedsList :needs="task.needs" :title="t('handOver.pipelineNeeds')" :file-note="t('handOver.ignored')" />
    </template>
    <AppButton class="done" kind="go" @click="$emit('close')">{{ t('handOver.done') }}</AppButton>
  </DialogBox>
</template>

<style scoped>
h3 {
  padding-top: 10px;
  border-top: 1px solid var(--border);
  font-size: 14px;
}
.done {
  flex: none;
  align-self: flex-end;
}
</style>
