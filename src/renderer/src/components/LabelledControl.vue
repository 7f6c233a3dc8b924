<script setup lang="ts">
/**
 * A visible label for a control that already has an accessible name. With `beside`, the label is on the left and screen
 * readers skip it.
 */
defineProps<{ label: string; beside?: boolean }>()
</script>

<template>
  <div :class="{ beside }">
    <span class="label" :aria-hidden="beside || undefined">{{ label }}</span>
    <slot />
  </div>
</template>

<style scoped>
.label {
  display: block;
  margin-bottom: 5px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
.beside {
  display: grid;
  grid-template-columns: 150px minmax(0, 1fr);
  gap: 12px;
  align-items: center;
}
.beside > .label {
  margin: 0;
}
</style>
