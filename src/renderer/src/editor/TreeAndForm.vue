<script setup lang="ts">
import { DropdownMenuItem } from 'reka-ui'
import { computed, defineAsyncComponent, nextTick, ref, useTemplateRef } from 'vue'
import type { TryResult } from '../../../shared/contract/try-event.ts'
import { tryNotes } from '../../../shared/contract/try-notes.ts'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import PaneDivider from './fields/PaneDivider.vue'
import PauseSum from './PauseSum.vue'
import { useRecordItems } from './use-record-items.ts'
import UserSettings from './UserSettings.vue'
import RowForm from './tree/RowForm.vue'
import TaskTree from './tree/TaskTree.vue'
import type { TreeState } from './tree/tree-state.ts'
import type { TriedRow } from './tree/tried-path.ts'
import { namesOfCode } from './step-code/code-names.ts'
import type { FlowNode } from './steps/flow-form.ts'
import LoginOffer from './strips/LoginOffer.vue'

/**
 * The tree beside the form of its selected row. The slot is the form of a step; a single request has no tree. The `jump`
 * event asks the parent to focus a field.
 */
const props = defineProps<{
  draft: Draft
  tree: TreeState
  tried?: ReadonlyMap<FlowNode, TriedRow> | undefined
  result?: TryResult | null | undefined
}>()
const emit = defineEmits<{ jump: [path: string] }>()
const FlowCode = defineAsyncComponent(() => import('./FlowCode.vue'))
const { sentenceText } = useText()
const root = useTemplateRef<HTMLElement>('root')
const list = useTemplateRef<{ focus: () => void }>('list')
const row = props.tree.current
const recordItems = useRecordItems(props.draft, props.tree, (path) => emit('jump', path))
/** The tree's share of the width, in percent. */
const width = ref<number | null>(null)
const variables = computed(() => {
  const { form, scenario } = props.draft
  const named = (['vars', 'draw'] as const).flatMap((kind) =>
    [...form[kind], ...(scenario?.[kind] ?? [])].map(({ name }) => `${kind}.${name}`),
  )
  const columns = form.data.flatMap(({ name, columns: names }) => names.map((column) => `${name}.${column}`))
  const ofCode = namesOfCode(form, scenario).flatMap((name) => (/^[A-Za-z_][\w-]*$/.test(name) ? `step.${name}` : []))
  return [...new Set([...ofCode, ...columns, ...named, ...form.env.map(({ name }) => `env.${name}`)])]
})

async function open(what: 'form' | 'name'): Promise<void> {
  await nextTick()
  const { selected, workload, taskPath } = props.draft
  if (row.value?.kind === 'step')
    return emit(
      'jump',
      taskPath(what === 'name' && workload.stepwise ? `steps[${String(selected)}].name` : 'request.url'),
    )
  const field = root.value?.querySelector<HTMLElement>('[data-row-form] :is(input, button)')
  ;(field ?? list.value)?.focus()
  if (field instanceof HTMLInputElement) field.select()
}

function backToTree(event: KeyboardEvent): void {
  if (!event.defaultPrevented && !(event.target as HTMLElement).isContentEditable) list.value?.focus()
}
</script>

<template>
  <div ref="root" class="tree-and-form" :class="{ stacked: draft.form.script !== null }" @keydown.esc="backToTree">
    <TaskTree
      v-if="row && (draft.scenario || draft.workload.stepwise)"
      ref="list"
      class="tree"
      :style="{ '--width': width === null ? undefined : `${width}%` }"
      :tree="tree"
      :tried="tried"
      @open="open"
    >
      <template #items="{ menu }">
        <DropdownMenuItem v-for="item in recordItems(menu)" :key="item.label" class="item" @select="item.run">
          {{ item.label }}
        </DropdownMenuItem>
      </template>
      <p v-for="note in tryNotes(result ?? {})" :key="note.key" class="stopped warn" role="status">
        {{ sentenceText(note) }}
      </p>
      <LoginOffer :draft="draft" />
      <PauseSum :draft="draft" />
    </TaskTree>
    <PaneDivider
      v-if="row && (draft.scenario || draft.workload.stepwise)"
      v-model="width"
      class="gap"
      name="tree"
      beside
    />
    <RowForm
      v-if="row && row.kind !== 'step' && (draft.scenario || draft.workload.stepwise)"
      :key="row.key"
      class="form"
      :tree="tree"
      :row="row"
      :variables="variables"
      :data="draft.form.data"
    >
      <UserSettings :draft="draft" />
      <template #code><FlowCode :context="draft" :row="row" :tried="tried?.get(row.node)?.response" /></template>
    </RowForm>
    <slot v-else />
  </div>
</template>

<style scoped>
.tree-and-form {
  display: flex;
  flex: 1 1 0px;
  min-height: 520px;
}
.tree {
  flex: none;
  width: var(--width, clamp(240px, 32%, 420px));
  min-width: 200px;
  max-width: calc(100% - 440px);
}
.form {
  flex: 1;
  min-width: 0;
}
.stopped {
  padding: 6px 14px;
  font-size: 12px;
}
.stacked {
  flex: none;
  flex-direction: column;
  min-height: 0;
}
.stacked .gap {
  visibility: hidden;
}
.stacked .tree {
  width: auto;
  max-width: none;
  max-height: 260px;
}
@media (max-width: 900px) {
  .tree-and-form {
    flex-direction: column;
  }
  .gap {
    visibility: hidden;
  }
  .tree {
    width: auto;
    max-width: none;
    max-height: 220px;
  }
}
</style>
