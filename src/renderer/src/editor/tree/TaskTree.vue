<script setup lang="ts">
import { computed, nextTick, ref, shallowRef, useTemplateRef, watch } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import { useCommandItems } from '../../composables/use-commands.ts'
import { comboOf } from '../../composables/use-keys.ts'
import { useText } from '../../locales/use-text.ts'
import { navigate, useTreeDrag } from './tree-input.ts'
import {
  ADD_SCENARIO,
  ADD_STEP,
  commandFor,
  MENU_KEYS,
  MENUS,
  type MenuName,
  type TreeCommand,
} from './tree-commands.ts'
import { TreeEdits } from './tree-edits.ts'
import { withParents, type TreeRow } from './tree-rows.ts'
import type { TreeState } from './tree-state.ts'
import TreeItem from './TreeItem.vue'
import TreeMenu from './TreeMenu.vue'
import type { TriedRow } from './tried-path.ts'
import { hasOwnCode } from '../step-code/code-edits.ts'
import type { FlowNode } from '../steps/flow-form.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import { arrivalText } from './arrival-text.ts'

/**
 * The scenarios, blocks and steps of a task, in the order of execution. `tried` is what "Try once" did.
 * The `open` event asks to focus the form of the selected row, or its name.
 */
const props = defineProps<{ tree: TreeState; tried?: ReadonlyMap<FlowNode, TriedRow> | undefined }>()
const emit = defineEmits<{ open: [what: 'form' | 'name'] }>()
defineExpose({ focus })
const text = useText()
const { t } = text
const { draft, visible, current, selection, collapsed, problems, warnings, arrivals, anchor, select } = props.tree
const notices = useNotices()
const edits = new TreeEdits(props.tree)
const drag = useTreeDrag(props.tree, edits)
const list = useTemplateRef<HTMLElement>('list')
const menus = computed<MenuName[]>(() => (draft.form.script === null ? ['add', 'wrap', 'more'] : ['add', 'more']))
const menu = ref<MenuName | null>(null)
const menuAt = shallowRef<Element | null>(null)
const topRows = computed(() => visible.value.filter(({ parent }) => parent === null))
/** The last edit, for screen readers. */
const announcement = ref('')

const currentElement = (): HTMLElement | null => list.value?.querySelector('[tabindex="0"]') ?? null

// The focus stays in the tree when its row is moved or removed, as by undo.
watch(
  current,
  async () => {
    const hadFocus = list.value?.contains(document.activeElement) === true
    await nextTick()
    const focused = document.activeElement
    if (hadFocus && (focused === document.body || list.value?.contains(focused))) focus()
    currentElement()?.scrollIntoView({ block: 'nearest' })
  },
  { immediate: true },
)

watch(arrivals, (all) => {
  if (all.length === 0) return
  const isComplete = all.every(({ outcome }) => outcome === 'added' || outcome === 'renamed')
  notices.show({ level: isComplete ? 'info' : 'warn', text: arrivalText(all, text) }, isComplete ? UNDO_MS : undefined)
})

useCommandItems(() =>
  menus.value.flatMap((name) =>
    MENUS[name]
      .filter((command) => command.menu === undefined && command !== ADD_SCENARIO && command.edit !== ADD_STEP.edit)
      .map((command) => ({
        label: `${t(`tree.menu.${name}`)}: ${t(command.label)}`,
        disabled: command.edit(edits) === null,
        run: () => run(command),
      })),
  ),
)

function focus(): void {
  currentElement()?.focus()
}

function run(command: TreeCommand | null): void {
  if (command?.menu !== undefined) {
    menu.value = command.menu
    return
  }
  menuAt.value = null
  const edit = command?.edit(edits)
  if (command && edit) {
    edit()
    const { index = 0, level = 1 } = current.value ?? {}
    announcement.value = t('tree.done', { command: t(command.label), position: index + 1, level })
    if (command.opens !== undefined) return emit('open', command.opens)
  }
  void nextTick(focus)
}

function onKey(event: KeyboardEvent): void {
  const combo = comboOf(event)
  const [command, name] = [commandFor(combo), menus.value.find((one) => one === MENU_KEYS[combo])]
  if (command !== undefined) run(command)
  else if (name !== undefined) [menu.value, menuAt.value] = [name, currentElement()]
  else if (combo === 'Enter') emit('open', 'form')
  else if (!navigate(props.tree, combo, event.shiftKey)) return
  event.preventDefault()
}

/** The list handles the events of all its rows, of which there can be a thousand. */
function onRow<E extends Event>(event: E, handle: (row: TreeRow, event: E) => void): void {
  const key = (event.target as Element).closest<HTMLElement>('[data-key]')?.dataset.key
  const row = visible.value.find((one) => one.key === key)
  if (row !== undefined) handle(row, event)
}

const isOnTwist = ({ target }: Event): boolean => (target as Element).closest('.twist') !== null

function click(row: TreeRow, event: MouseEvent): void {
  select(row.key, event.shiftKey ? (anchor.value ?? current.value!.key) : null)
  if (isOnTwist(event) && row.children.length > 0 && !collapsed.delete(row.key)) collapsed.add(row.key)
}

function rename(_: TreeRow, event: Event): void {
  if (!isOnTwist(event)) emit('open', 'name')
}

function openMenu(row: TreeRow, event: MouseEvent): void {
  event.preventDefault()
  if (!selection.value.includes(row)) select(row.key)
  menuAt.value = (event.target as Element).closest('[data-key]')
  menu.value = 'more'
}

/** A collapsed row also shows a problem of the rows that it hides. */
function problemOf(
  row: TreeRow,
  byRow: Map<string, Problem[]>,
  isHiding = collapsed.has(row.key),
): Problem | undefined {
  const own = byRow.get(row.key)?.[0]
  return own ?? (isHiding ? row.children.map((child) => problemOf(child, byRow, true)).find(Boolean) : undefined)
}
</script>

<template>
  <section class="card" :aria-label="t('tree.title')">
    <header>
      <TreeMenu
        v-for="name in ['add', 'more'] as const"
        :key="name"
        v-model="menu"
        :name="name"
        :edits="edits"
        :at="menuAt"
        @closed="run"
      >
        <slot name="items" :menu="name" />
      </TreeMenu>
    </header>
    <div
      ref="list"
      role="tree"
      class="rows"
      aria-multiselectable="true"
      data-testid="task-tree"
      :aria-label="t('tree.title')"
      @keydown="onKey"
      @click="onRow($event, click)"
      @dblclick="onRow($event, rename)"
      @contextmenu="onRow($event, openMenu)"
      @dragstart="onRow($event, drag.begin)"
      @dragenter="onRow($event, drag.over)"
      @dragover="onRow($event, drag.over)"
      @drop="drag.drop"
      @dragend="drag.end"
    >
      <TreeItem
        v-for="row in visible"
        :key="row.key"
        :row="row"
        :text="text"
        :problem="problemOf(row, problems)"
        :warning="problemOf(row, warnings)"
        :class="{ within: selection.length > 1 && withParents(row.parent).some((one) => selection.includes(one)) }"
        :has-code="row.kind === 'step' && hasOwnCode(draft.form, row.scenario, row.form.steps[row.node.step]!)"
        :tried="tried?.get(row.node)"
        :tabindex="row === current ? 0 : -1"
        :aria-selected="selection.includes(row)"
        :aria-expanded="row.children.length > 0 ? !collapsed.has(row.key) : undefined"
        :aria-setsize="(row.parent?.children ?? topRows).length"
        :data-drop="drag.target.value?.row === row ? drag.target.value.side : undefined"
      />
    </div>
    <p class="sr-only" aria-live="polite">{{ announcement }}</p>
    <slot />
  </section>
</template>

<style scoped>
section {
  position: relative;
  display: flex;
  flex-direction: column;
  min-height: 0;
}
header {
  display: flex;
  flex: none;
  justify-content: space-between;
  padding: 5px 6px;
  border-bottom: 1px solid var(--border);
}
header :deep(.opener) {
  display: flex;
  align-items: center;
  gap: 3px;
  height: 26px;
  padding: 0 8px;
  border-radius: var(--radius-control);
  color: var(--text-2);
  white-space: nowrap;
}
header :deep(.opener:is(:hover, [data-state='open'])) {
  background: var(--raised);
  color: var(--text);
}
.rows {
  flex: 1 1 auto;
  min-height: 0;
  padding: 6px;
  overflow-y: auto;
}
</style>
