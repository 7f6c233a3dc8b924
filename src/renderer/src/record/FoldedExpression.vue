<script setup lang="ts">
/** Says in plain words what an expression does. A click shows the expression. */
defineProps<{ words: string; expression: string }>()
</script>

<template>
  <details>
    <summary>{{ words }}</summary>
    <code>{{ expression }}</code>
  </details>
</template>

<style scoped>
details {
  white-space: normal;
}
summary {
  min-height: 24px;
  margin-block: -3px;
  padding-block: 3px;
  cursor: pointer;
}
summary::marker {
  color: var(--text-3);
}
code {
  color: var(--text-2);
  overflow-wrap: anywhere;
}
</style>
