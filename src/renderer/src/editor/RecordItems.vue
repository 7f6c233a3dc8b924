<script setup lang="ts">
import { DropdownMenuItem } from 'reka-ui'
import { useRouter } from 'vue-router'
import { useText } from '../locales/use-text.ts'
import { AT_START, recordRoute, type TargetKind } from '../stores/record-target.ts'
import { useNotices } from '../stores/notices.ts'
import type { Draft } from './draft.ts'
import { nodesIn } from './steps/flow-form.ts'
import { withParents, type TreeRow } from './tree/tree-rows.ts'

/** Items for a menu of the tree, which start a recording that goes into this task. `jump` asks the parent to focus a field with a problem. */
const props = defineProps<{ draft: Draft; row: TreeRow; menu: 'add' | 'more' }>()
const emit = defineEmits<{ jump: [path: string] }>()
const [router, notices, { t }] = [useRouter(), useNotices(), useText()]
const ITEMS = {
  add: [
    ['steps', 'record.stepsHere'],
    ['scenario', 'record.scenario'],
  ],
  more: [['version', 'record.again']],
} as const

/** The transaction or step of the selected row. New steps cannot go between those of a transaction. */
function placeOf(row: TreeRow): string {
  const around = withParents(row)
  if (around.some(({ kind }) => kind === 'setup' || kind === 'user' || kind === 'refresh')) return AT_START
  if (row.path === '' || row.path === 'flow') return ''
  const isNamed = ({ kind }: { kind: string }): boolean => kind === 'transaction' || kind === 'step'
  const node = around.findLast(isNamed)?.node ?? nodesIn([row.node]).find(isNamed)
  return (node?.kind === 'step' ? row.form.steps[node.step]?.name : node?.value)?.trim() ?? ''
}

async function record(as: TargetKind): Promise<void> {
  const { draft, row } = props
  const [scenario = '', after] = [row.scenario?.name.trim(), as === 'steps' ? placeOf(row) : '']
  try {
    const task = await draft.flush()
    if (task !== null) return void (await router.push(recordRoute({ as, task, scenario, after })))
    draft.showAll = true
    emit('jump', draft.problems[0]?.path ?? '')
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <DropdownMenuItem v-for="[as, label] in ITEMS[menu]" :key="as" class="item" @select="record(as)">
    {{ t(label) }}
  </DropdownMenuItem>
</template>
