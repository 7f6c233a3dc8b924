<script setup lang="ts">
import {
  DropdownMenuContent,
  DropdownMenuItem,
  DropdownMenuLabel,
  DropdownMenuPortal,
  DropdownMenuRoot,
  DropdownMenuTrigger,
} from 'reka-ui'
import { computed } from 'vue'
import AppIcon from '../../components/AppIcon.vue'
import { useText } from '../../locales/use-text.ts'
import { keysOf, MENUS, type MenuName, type TreeCommand } from './tree-commands.ts'
import type { TreeEdits } from './tree-edits.ts'

/**
 * A menu of the tree, below its button or at the element `at`. The command is reported when the menu has closed, so
 * that it can move the focus. The blocks to wrap in have no button of their own. The slot holds further items.
 */
const props = defineProps<{ name: 'add' | 'more'; edits: TreeEdits; at: Element | null }>()
const opened = defineModel<MenuName | null>({ required: true })
const emit = defineEmits<{ closed: [command: TreeCommand | null] }>()
const { t } = useText()
const isOpen = computed({
  get: () => (opened.value === 'wrap' ? 'more' : opened.value) === props.name,
  set: (open) => (opened.value = open ? props.name : null),
})
let chosen: TreeCommand | null = null

function choose(command: TreeCommand): void {
  chosen = command
}

function closed(event: Event): void {
  event.preventDefault()
  emit('closed', chosen)
  chosen = null
}
</script>

<template>
  <DropdownMenuRoot v-model:open="isOpen">
    <DropdownMenuTrigger
      class="opener"
      :data-testid="`tree-${name}`"
      :aria-label="t(`tree.menu.${name}`)"
      :title="t(`tree.menu.${name}`)"
    >
      <template v-if="name === 'add'">{{ t('tree.menu.add') }}<AppIcon name="chevron" :size="12" /></template>
      <AppIcon v-else name="more" :size="14" />
    </DropdownMenuTrigger>
    <DropdownMenuPortal v-if="isOpen">
      <DropdownMenuContent
        v-bind="at ? { reference: at, side: 'right' } : {}"
        class="popup"
        align="start"
        :side-offset="4"
        :style="{ maxHeight: 'var(--reka-dropdown-menu-content-available-height)' }"
        @close-auto-focus="closed"
      >
        <DropdownMenuLabel v-if="opened === 'wrap'" class="title dim">{{ t('tree.menu.wrap') }}</DropdownMenuLabel>
        <DropdownMenuItem
          v-for="command in MENUS[opened ?? name]"
          :key="command.label"
          class="item"
          :data-testid="command.testId"
          :disabled="command.edit(edits) === null"
          @select="choose(command)"
        >
          {{ t(command.label) }}<span class="keys" aria-hidden="true">{{ keysOf(command) }}</span>
        </DropdownMenuItem>
        <slot v-if="opened === name" />
      </DropdownMenuContent>
    </DropdownMenuPortal>
  </DropdownMenuRoot>
</template>

<style scoped>
.title {
  padding: 4px 8px;
  font-size: 12px;
}
.keys {
  margin-left: auto;
  padding-left: 20px;
  font-size: 11px;
}
</style>
