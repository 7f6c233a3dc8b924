<script setup lang="ts">
import { ref, watch } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { useText } from '../../locales/use-text.ts'
import { selectorProblem, type QueryLanguage } from './selector-syntax.ts'
import { createReads } from '../../stores/reads.ts'

/** Shows the syntax error of a selector or JSONPath as soon as the user stops typing. */
const props = defineProps<{ language: QueryLanguage; query: string }>()
const { messageText } = useText()
const TYPING_PAUSE_MS = 400
const problem = ref<Problem>()
const reads = createReads()
watch(
  () => [props.language, props.query] as const,
  ([language, query], _, onCleanup) => {
    reads.outdate()
    problem.value = undefined
    const timer = setTimeout(() => void check(language, query), TYPING_PAUSE_MS)
    onCleanup(() => clearTimeout(timer))
  },
  { immediate: true },
)

async function check(language: QueryLanguage, query: string): Promise<void> {
  // If the parser cannot be loaded, Try once and Run still report the error.
  const answer = selectorProblem(language, query).catch(() => undefined)
  await reads.read(answer, (found) => (problem.value = found))
}
</script>

<template>
  <p v-if="problem" class="bad" role="alert">{{ messageText(problem) }}</p>
</template>

<style scoped>
p {
  margin-bottom: 6px;
  font-size: 12px;
  line-height: 16px;
  overflow-wrap: anywhere;
}
</style>
