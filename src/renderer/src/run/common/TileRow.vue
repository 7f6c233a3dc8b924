<template>
  <dl class="card tiles"><slot /></dl>
</template>

<style scoped>
.tiles {
  display: grid;
  grid-auto-flow: column;
  grid-auto-columns: minmax(0, 1fr);
  gap: 1px;
  flex: none;
  margin: 0;
  background: var(--border);
  overflow: hidden;
}
</style>
