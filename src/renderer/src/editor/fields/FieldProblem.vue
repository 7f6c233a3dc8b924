<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from './field-problems.ts'

/** Shows a field's problem and how to fix it. With `warnings`, shows its warning if it has no problem. */
const props = defineProps<{ path: string; warnings?: boolean }>()
const { problemAt, warningAt } = useFieldProblems()
const { messageText } = useText()
const problem = computed(() => problemAt(props.path))
const warning = computed(() => (props.warnings === true ? warningAt(props.path) : undefined))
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
