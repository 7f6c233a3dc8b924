<script setup lang="ts">
import { computed } from 'vue'
import { latency } from '../../../shared/format.ts'

/** The response times of the last runs as small bars, oldest first. */
const props = defineProps<{ values: readonly (number | null)[]; label: string }>()
const HEIGHT = 16
const bars = computed(() => {
  const highest = Math.max(...props.values.map((value) => value ?? 0))
  return props.values.map((value, i) => ({
    x: i * 7,
    height: value === null || highest === 0 ? 0 : Math.max((value / highest) * HEIGHT, 2),
  }))
})
const spoken = computed(() => `${props.label}: ${props.values.map((value) => latency(value)).join(', ')}`)
</script>

<template>
  <svg :width="54" :height="HEIGHT" role="img" :aria-label="spoken">
    <title>{{ spoken }}</title>
    <rect v-for="bar in bars" :key="bar.x" :x="bar.x" :y="HEIGHT - bar.height" width="5" :height="bar.height" rx="1" />
  </svg>
</template>

<style scoped>
svg {
  display: block;
}
rect {
  fill: var(--text-3);
  opacity: 0.65;
}
rect:last-of-type {
  fill: var(--p99);
  opacity: 1;
}
</style>
