<script setup lang="ts">
import { computed } from 'vue'
import { loadAmount } from '../../../../shared/task/scenarios/load-amount.ts'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { useText } from '../../locales/use-text.ts'

/** What the load of all scenarios amounts to, in users and visits per hour. */
const props = defineProps<{ spec: TaskSpec }>()
const { sentenceText, sentences } = useText()
const amount = computed(() => loadAmount(props.spec))
</script>

<template>
  <div class="amount" data-testid="load-amount">
    <p v-for="(line, i) in amount.lines" :key="i">{{ sentenceText(line) }}</p>
    <p v-if="amount.notes.length > 0" class="notes">{{ sentences(amount.notes.map((note) => sentenceText(note))) }}</p>
  </div>
</template>

<style scoped>
.amount {
  padding: 8px 10px;
  border-radius: var(--radius-control);
  background: var(--raised);
}
.notes {
  color: var(--text-2);
  font-size: 12px;
}
</style>
