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
@media (640px < width <= 1000px) {
  .tiles {
    display: flex;
    flex-wrap: wrap;
  }
  .tiles > :deep(.tile) {
    flex: 1 1 110px;
    min-width: min-content;
  }
}
@media (max-width: 640px) {
  .tiles {
    grid-auto-flow: row;
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
  .tiles > :deep(:last-child:nth-child(odd)) {
    grid-column: 1 / -1;
  }
}
</style>
