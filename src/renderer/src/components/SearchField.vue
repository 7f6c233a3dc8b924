<script setup lang="ts">
import { useTemplateRef } from 'vue'
import AppIcon from './AppIcon.vue'

defineProps<{ label: string; keys?: string }>()
const text = defineModel<string>({ required: true })
const input = useTemplateRef<HTMLInputElement>('input')
defineExpose({ focus: () => input.value?.focus() })
</script>

<template>
  <label class="search">
    <AppIcon name="search" :size="14" />
    <input ref="input" v-model="text" type="text" :placeholder="label" :aria-label="label" @keydown.esc="text = ''" />
    <kbd v-if="keys && text === ''" aria-hidden="true">{{ keys }}</kbd>
  </label>
</template>

<style scoped>
.search {
  display: flex;
  align-items: center;
  gap: 8px;
  width: 220px;
  height: 32px;
  padding: 0 10px;
  border: 1px solid var(--border-2);
  border-radius: 7px;
  background: var(--surface);
  color: var(--text-3);
}
.search:focus-within {
  border-color: var(--accent);
}
input {
  flex: 1;
  min-width: 0;
  padding: 0;
  border: 0;
  background: none;
  color: var(--text);
  outline: none;
}
kbd {
  font: 500 11px/16px var(--font);
}
@media (max-width: 900px) {
  .search {
    width: 150px;
  }
  kbd {
    display: none;
  }
}
</style>
