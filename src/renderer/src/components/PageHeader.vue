<script setup lang="ts">
defineProps<{ title: string }>()
</script>

<template>
  <header class="page-header">
    <h1>{{ title }}</h1>
    <slot name="beside" />
    <div class="grow" />
    <slot />
  </header>
</template>

<style scoped>
.page-header {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: flex-end;
  gap: 10px;
  flex: none;
  min-height: 66px;
  padding: 10px 0;
}
h1 {
  white-space: nowrap;
}
.grow {
  flex: 1;
}
</style>
