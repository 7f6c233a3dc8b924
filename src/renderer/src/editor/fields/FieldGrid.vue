<template>
  <div class="field-grid"><slot /></div>
</template>

<style scoped>
/* Fields in two columns, or in one if there is little room. Notes and children with the class `whole` take a row. */
.field-grid {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(max(170px, 40%), 1fr));
  gap: 12px;
  align-items: start;
  max-width: 640px;
}
.field-grid > :deep(:is(.whole, p, h3, .switch)) {
  grid-column: 1 / -1;
}
.field-grid > :deep(p) {
  font-size: 12px;
  line-height: 16px;
}
.field-grid :deep(.trigger) {
  width: 100%;
}
</style>
