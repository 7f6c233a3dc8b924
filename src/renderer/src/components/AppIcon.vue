<script setup lang="ts">
/** Line icons of 16 px in the text colour. They are decorative: a text label always accompanies them. */
const PATHS = {
  tasks: '<path d="M3 3.5h10M3 8h10M3 12.5h6"/>',
  nodes:
    '<rect x="2.5" y="2.5" width="11" height="4.5" rx="1"/><rect x="2.5" y="9" width="11" height="4.5" rx="1"/><path d="M5 4.75h.01M5 11.25h.01"/>',
  history: '<circle cx="8" cy="8" r="5.5"/><path d="M8 5v3.2l2.2 1.3"/>',
  capacity: '<path d="M2.5 13h3v-3h3V7h3V4h2"/><path d="M11.5 2.200 13.500 4l-2 1.800"/>',
  environments: '<path d="M8 2.5 13.5 5.5 8 8.5 2.5 5.5zM2.5 8.2 8 11.2l5.5-3M2.5 10.8 8 13.8l5.5-3"/>',
  settings:
    '<circle cx="8" cy="8" r="2"/><path d="M8 2.5v1.6M8 11.9v1.6M2.5 8h1.6M11.9 8h1.6M4.1 4.1l1.1 1.1M10.8 10.8l1.1 1.1M11.9 4.1l-1.1 1.1M5.2 10.8l-1.1 1.1"/>',
  bad: '<circle cx="8" cy="8" r="6.3"/><path d="M5.8 5.8l4.4 4.4M10.2 5.8l-4.4 4.4"/>',
  ok: '<circle cx="8" cy="8" r="6.3"/><path d="M5.2 8.2l2 2 3.7-4.3"/>',
  warn: '<path d="M8 2.2 14.5 13.5h-13z"/><path d="M8 6.5v3.2M8 11.6v.01"/>',
  pending: '<circle cx="8" cy="8" r="6.3" stroke-dasharray="2.5 2.450"/>',
  info: '<circle cx="8" cy="8" r="6.3"/><path d="M8 7.3v3.7M8 5v.01"/>',
  close: '<path d="M4 4l8 8M12 4l-8 8"/>',
  more: '<path d="M3.5 8h.01M8 8h.01M12.5 8h.01" stroke-width="2"/>',
  table: '<rect x="2.5" y="3" width="11" height="10" rx="1.5"/><path d="M2.5 6.5h11M2.5 9.8h11M6.5 6.5V13"/>',
  chart: '<path d="M2.5 3v10h11"/><path d="M4.8 10l2.7-3 2.2 1.8L13 4.8"/>',
  enlarge: '<path d="M9.5 3H13v3.5M13 3 9.2 6.8M6.5 13H3V9.5M3 13l3.8-3.8"/>',
  shrink: '<path d="M12.7 6.8H9.2V3.3M13 3 9.2 6.8M3.3 9.2h3.5v3.5M3 13l3.8-3.8"/>',
  chevron: '<path d="M4.5 6.5 8 10l3.5-3.5"/>',
  search: '<circle cx="7" cy="7" r="4"/><path d="M10 10l3.5 3.5"/>',
  undo: '<path d="M5.5 3 2.5 6l3 3"/><path d="M2.5 6H10a3.5 3.5 0 0 1 0 7H7"/>',
  redo: '<path d="m10.5 3 3 3-3 3"/><path d="M13.5 6H6a3.5 3.5 0 0 0 0 7h3"/>',
  code: '<path d="M5 4.5 1.5 8 5 11.5M11 4.5 14.5 8 11 11.5M9.2 3.5l-2.4 9"/>',
  gauge: '<path d="M3.2 12.5a6 6 0 1 1 9.6 0"/><path d="M8 9l2.6-3"/>',
  link: '<circle cx="3.2" cy="8" r="1.7"/><circle cx="12.8" cy="8" r="1.7"/><path d="M5 8h6"/>',
  record: '<circle cx="8" cy="8" r="6.3"/><circle cx="8" cy="8" r="2.4" fill="currentColor"/>',
  import: '<path d="M8 2v8M4.8 7 8 10.2 11.2 7M2.5 10.5v3h11v-3"/>',
  plus: '<path d="M8 3.5v9M3.5 8h9"/>',
} as const

export type IconName = keyof typeof PATHS

withDefaults(defineProps<{ name: IconName; size?: number }>(), { size: 16 })
</script>

<template>
  <!-- eslint-disable vue/no-v-html -- constant paths of this file -->
  <svg
    :width="size"
    :height="size"
    viewBox="0 0 16 16"
    fill="none"
    stroke="currentColor"
    stroke-width="1.4"
    stroke-linecap="round"
    stroke-linejoin="round"
    aria-hidden="true"
    v-html="PATHS[name]"
  />
</template>

<style scoped>
svg {
  flex: none;
  display: block;
}
</style>
