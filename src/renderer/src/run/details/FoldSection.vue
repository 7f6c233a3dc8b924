<script setup lang="ts" generic="Name extends string">
import AppIcon from '../../components/AppIcon.vue'

/** A section of the details of a run or a comparison. While it is closed, its content does not exist, and `summary` stands for it. */
defineProps<{
  folds: { isOpen: (name: Name) => boolean; toggle: (name: Name) => void }
  name: Name
  title: string
  summary?: string | undefined
  tone?: string | undefined
}>()
</script>

<template>
  <div class="section" :data-fold="name">
    <h2>
      <button type="button" :aria-expanded="folds.isOpen(name)" @click="folds.toggle(name)">
        <AppIcon name="chevron" class="icon" />{{ title }}
        <small v-if="summary" class="truncate" :class="tone ?? 'dim'">{{ summary }}</small>
      </button>
    </h2>
    <div v-if="folds.isOpen(name)" class="content"><slot /></div>
  </div>
</template>

<style scoped>
.section {
  flex: none;
}
.section + .section {
  border-top: 1px solid var(--border-2);
}
h2 {
  font-size: 13px;
  font-weight: 600;
}
h2 button {
  display: flex;
  align-items: center;
  gap: 8px;
  width: 100%;
  height: 38px;
  padding: 0 6px;
  border-radius: var(--radius-control);
  white-space: nowrap;
}
h2 button:hover {
  color: var(--accent);
}
.icon {
  color: var(--text-2);
}
[aria-expanded='false'] .icon {
  transform: rotate(-90deg);
}
small {
  margin-left: 4px;
  font-size: 12px;
  font-weight: 400;
}
.content {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  padding-bottom: 14px;
}
/* The section already has the title of its only card. */
.content :deep(.untitled > header > h2) {
  display: none;
}
</style>
