<script setup lang="ts">
import { computed } from 'vue'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import { hasDraft } from '../stores/draft-key.ts'
import type { Outcome } from './use-outcome.ts'

/** What saving the recording does to the chosen task, besides adding its steps. */
const props = defineProps<{ outcome: Outcome }>()
const { t, fieldText } = useText()
const lines = computed(() => {
  const { task, preview } = props.outcome
  const notes = (preview?.notes ?? []).map((note) => ({ text: fieldText(note, 'text'), isWarning: note.isWarning }))
  return task !== null && hasDraft(task.id) ? [{ text: t('finish.hasDraft'), isWarning: true }, ...notes] : notes
})
</script>

<template>
  <CardBox v-if="outcome.task && lines.length > 0" :title="t('finish.notes', { name: outcome.task.spec.name })">
    <ul data-testid="record-notes">
      <li v-for="{ text, isWarning } in lines" :key="text" :class="{ warn: isWarning }">{{ text }}</li>
    </ul>
  </CardBox>
</template>

<style scoped>
ul {
  margin: 0;
  padding: 4px 14px 12px;
  overflow-wrap: anywhere;
}
</style>
