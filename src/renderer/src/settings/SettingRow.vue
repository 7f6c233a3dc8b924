<script setup lang="ts">
/** One setting: label, explanation and control. */
defineProps<{ label: string; note?: string | undefined; for?: string | undefined }>()
</script>

<template>
  <div class="setting">
    <div class="text">
      <label :for="$props.for">{{ label }}</label>
      <small v-if="note">{{ note }}</small>
    </div>
    <div class="control"><slot /></div>
  </div>
</template>

<style scoped>
.setting {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 320px);
  gap: 16px;
  align-items: center;
  min-height: 44px;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
}
.setting:first-of-type {
  border-top: 0;
}
small {
  display: block;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
  text-wrap: pretty;
}
.control {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  justify-content: flex-end;
  gap: 6px 8px;
  min-width: 0;
}
@media (max-width: 640px) {
  .setting {
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
}
</style>
