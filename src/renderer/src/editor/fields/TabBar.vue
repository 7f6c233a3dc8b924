<script lang="ts">
export interface Tab<Name extends string> {
  name: Name
  label: string
  /** A short note on the content; in red if `isWarning`. */
  note?: string
  isWarning?: boolean
  hasProblem?: boolean
  hasWarning?: boolean
}
</script>

<script setup lang="ts" generic="Name extends string">
import { TabsList, TabsTrigger } from 'reka-ui'
import { useText } from '../../locales/use-text.ts'

/** A row of tabs. Each can have a short note on its content, and a mark if it has a problem or a warning. */
defineProps<{ tabs: readonly Tab<Name>[]; label: string }>()
const { t } = useText()
</script>

<template>
  <TabsList class="list" :aria-label="label">
    <TabsTrigger v-for="tab in tabs" :key="tab.name" class="tab" :value="tab.name" :data-tab="tab.name"
      >{{ tab.label }}<b v-if="tab.note" :class="{ bad: tab.isWarning }">{{ tab.note }}</b
      ><i v-if="tab.hasProblem" class="bad" role="img" :aria-label="t('editor.hasProblem')">●</i
      ><i v-else-if="tab.hasWarning" class="warn" role="img" :aria-label="t('warnings.has')">▲</i></TabsTrigger
    >
  </TabsList>
</template>

<style scoped>
.list {
  display: flex;
  flex: none;
  gap: 18px;
  padding: 0 14px;
  border-bottom: 1px solid var(--border);
  overflow-x: auto;
  scrollbar-width: none;
}
.tab {
  flex: none;
  height: 37px;
  color: var(--text-2);
  white-space: nowrap;
}
.tab:hover {
  color: var(--text);
}
.tab[data-state='active'] {
  color: var(--text);
  font-weight: 600;
  box-shadow: inset 0 -2px var(--accent);
}
.tab:focus-visible {
  outline-offset: -2px;
}
b {
  display: inline-block;
  max-width: 20vw;
  margin-left: 5px;
  overflow: hidden;
  font-weight: 500;
  color: var(--text-3);
  text-overflow: ellipsis;
  vertical-align: bottom;
}
b.bad {
  color: var(--bad);
}
i {
  margin-left: 5px;
  font-style: normal;
  font-size: 9px;
  vertical-align: 1px;
}
</style>
