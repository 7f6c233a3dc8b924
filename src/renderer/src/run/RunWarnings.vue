<script setup lang="ts">
import { computed } from 'vue'
import type { Run } from '../../../shared/results/run.ts'
import { notesOf } from '../../../shared/results/verdict/outcome.ts'
import { useText } from '../locales/use-text.ts'

/** The warnings and remarks of a run, each on a line of its own. Until it has ended, the warnings from before its start. */
const props = defineProps<{ run: Run }>()
const { t, fieldText } = useText()
const notes = computed(() => {
  const { endedAt, preparation } = props.run
  if (endedAt !== null) return notesOf(props.run)
  return (preparation?.warnings ?? []).flatMap((one) => (one.changesResult ? { ...one, isWarning: true } : []))
})
</script>

<template>
  <ul v-if="notes.length > 0" :aria-label="t('run.warnings')" data-testid="warnings">
    <li v-for="note in notes" :key="note.text">
      <i :class="{ warning: note.isWarning }" aria-hidden="true">{{ note.isWarning ? '▲' : '·' }}</i>
      {{ fieldText(note, 'text') }}
    </li>
  </ul>
</template>

<style scoped>
ul {
  display: grid;
  flex-basis: 100%;
  gap: 2px;
  padding: 0 0 2px 30px;
}
li {
  display: flex;
  gap: 8px;
  overflow-wrap: anywhere;
}
i {
  font-size: 10px;
  font-style: normal;
}
.warning {
  color: var(--warn);
}
</style>
