<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from './field-problems.ts'

/** Shows a field's problem and how to fix it, or else its warning. */
const props = defineProps<{ path: string }>()
const { problemAt, warningAt } = useFieldProblems()
const { messageText } = useText()
const problem = computed(() => problemAt(props.path))
const warning = computed(() => warningAt(props.path))
const shown = computed(() => problem.value ?? warning.value)
</script>

<template>
  <p v-if="shown" :class="problem ? 'bad' : 'warn'" role="alert">
    <span aria-hidden="true">{{ problem ? '✕' : '▲' }}</span> {{ messageText(shown) }}
  </p>
</template>

<style scoped>
p {
  margin: -4px 0 8px;
  font-size: 12px;
  line-height: 16px;
  overflow-wrap: anywhere;
}
</style>
