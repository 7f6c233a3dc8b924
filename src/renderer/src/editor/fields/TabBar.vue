<script lang="ts">
export interface Tab<Name extends string> {
  name: Name
  label: string
  /** A short note on the content; in red if `isWarning`. */
  note?: string
  isWarning?: boolean
  hasProblem?: boolean
  hasWarning?: boolean
  /** It waits in the menu until it is opened, or has a problem or a warning. */
  isUnused?: boolean
}
</script>

<script setup lang="ts" generic="Name extends string">
import {
  DropdownMenuContent,
  DropdownMenuItem,
  DropdownMenuPortal,
  DropdownMenuRoot,
  DropdownMenuTrigger,
  TabsList,
  TabsTrigger,
} from 'reka-ui'
import { computed, nextTick, ref, shallowReactive, useTemplateRef, watch } from 'vue'
import AppIcon from '../../components/AppIcon.vue'
import { useCommandItems } from '../../composables/use-commands.ts'
import { useText } from '../../locales/use-text.ts'

/**
 * A row of tabs, and a menu with the unused ones. Each can have a short note on its content, and a mark if it has a
 * problem or a warning. The slot fills the rest of the row.
 */
const props = defineProps<{ tabs: readonly Tab<Name>[]; label: string }>()
const open = defineModel<Name>({ required: true })
const { t } = useText()
const row = useTemplateRef<HTMLElement>('row')
/** A tab that was open stays, so that the others do not move under the pointer. */
const visited = shallowReactive(new Set<Name>())
watch(open, (name) => visited.add(name), { immediate: true })
const hidden = computed(() =>
  props.tabs.filter((tab) => tab.isUnused && !tab.hasProblem && !tab.hasWarning && !visited.has(tab.name)),
)
const shown = computed(() => props.tabs.filter((tab) => !hidden.value.includes(tab)))
const isChoosing = ref(false)
let isChosen = false
useCommandItems(() =>
  props.tabs.map(({ name, label }) => ({ label: `${props.label}: ${label}`, run: () => (open.value = name) })),
)

function choose(name: Name): void {
  isChosen = true
  isChoosing.value = false
  open.value = name
}

async function focusChosen(event: Event): Promise<void> {
  if (!isChosen) return
  isChosen = false
  event.preventDefault()
  await nextTick()
  if (document.activeElement === document.body) row.value?.querySelector<HTMLElement>('[aria-selected=true]')?.focus()
}
</script>

<template>
  <div ref="row" class="row">
    <TabsList class="list" :aria-label="label">
      <TabsTrigger v-for="tab in shown" :key="tab.name" class="tab" :value="tab.name" :data-tab="tab.name"
        >{{ tab.label }}<b v-if="tab.note" :class="{ bad: tab.isWarning }">{{ tab.note }}</b
        ><i v-if="tab.hasProblem" class="bad" role="img" :aria-label="t('editor.hasProblem')">●</i
        ><i v-else-if="tab.hasWarning" class="warn" role="img" :aria-label="t('warnings.has')">▲</i></TabsTrigger
      >
    </TabsList>
    <DropdownMenuRoot v-model:open="isChoosing">
      <DropdownMenuTrigger
        v-if="hidden.length > 0"
        class="more"
        :aria-label="t('editor.otherTabs')"
        :title="hidden.map((tab) => tab.label).join(' · ')"
        :data-tabs="hidden.map((tab) => tab.name).join(' ')"
      >
        <AppIcon name="plus" :size="14" /><AppIcon name="chevron" :size="12" />
      </DropdownMenuTrigger>
      <DropdownMenuPortal v-if="isChoosing">
        <DropdownMenuContent class="popup" align="start" :side-offset="4" @close-auto-focus="focusChosen">
          <DropdownMenuItem
            v-for="tab in hidden"
            :key="tab.name"
            class="item"
            :data-testid="`open-${tab.name}-tab`"
            @select="choose(tab.name)"
          >
            {{ tab.label }}
          </DropdownMenuItem>
        </DropdownMenuContent>
      </DropdownMenuPortal>
    </DropdownMenuRoot>
    <slot />
  </div>
</template>

<style scoped>
.row {
  display: flex;
  flex: none;
  align-items: center;
  gap: 10px;
  padding: 0 14px;
  border-bottom: 1px solid var(--border);
}
.list {
  display: flex;
  gap: 18px;
  overflow-x: auto;
  scrollbar-width: none;
}
.more {
  display: flex;
  flex: none;
  align-items: center;
  height: 26px;
  padding: 0 6px;
  border-radius: var(--radius-control);
  color: var(--text-2);
}
.more:is(:hover, [data-state='open']) {
  background: var(--raised);
  color: var(--text);
}
.tab {
  flex: none;
  height: var(--tab-height, 37px);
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
