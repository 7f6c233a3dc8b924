<script setup lang="ts">
import { ref, watch } from 'vue'

/** Fields that are folded away until the user asks for them. `inUse`: one of them has a value, so they are shown. */
const props = defineProps<{ title: string; inUse?: boolean }>()
const isOpen = ref(props.inUse)
watch(
  () => props.inUse,
  (inUse) => (isOpen.value ||= inUse),
)
</script>

<template>
  <details :open="isOpen" @toggle="isOpen = ($event.target as HTMLDetailsElement).open">
    <summary>{{ title }}</summary>
    <slot v-if="isOpen" />
  </details>
</template>

<style scoped>
summary {
  width: fit-content;
  font-size: 12px;
  line-height: 24px;
  color: var(--text-2);
  cursor: pointer;
}
[open] > summary {
  margin-bottom: 6px;
}
</style>
