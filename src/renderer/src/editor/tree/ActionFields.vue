<script setup lang="ts">
import { computed } from 'vue'
import { DEFAULT_WAIT } from '../../../../shared/task/steps/with-others.ts'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import { assignedBy } from '../steps/flow-form.ts'
import { useRename } from '../fields/use-rename.ts'
import type { TreeRow } from './tree-rows.ts'

/** For each kind: the label of its first field, and its other fields. */
const KINDS = {
  pause: ['tree.pauseLength', []],
  pauseUntil: ['tree.moment', ['every']],
  rateLimit: ['steps.name', []],
  set: ['steps.name', ['value']],
  append: ['tree.list', ['value']],
  count: ['steps.name', ['from', 'by', 'to', 'digits', 'rowOf']],
  put: ['tree.queue', ['value']],
  take: ['tree.queue', ['as', 'wait']],
  code: ['steps.name', []],
} as const
const PLACEHOLDERS: Record<string, string> = {
  pause: '1s-3s',
  pauseUntil: '30s',
  append: 'step.messages',
  from: '1',
  by: '1',
  wait: DEFAULT_WAIT,
}

/** The fields of a block without children. */
const props = defineProps<{ row: TreeRow }>()
const { t } = useText()
const rename = useRename()
const node = computed(() => props.row.node)
const assigned = computed(() => assignedBy(node.value))
const variable = computed(() => `{{step.${assigned.value}}}`)
const form = computed(() => KINDS[props.row.kind as keyof typeof KINDS])

function setValue(text: string): void {
  if (props.row.kind === 'set' || props.row.kind === 'count') rename(node.value, text)
  else node.value.value = text
}
function change(field: string, text: string): void {
  if (field === 'as') return rename(node.value, text)
  node.value.settings = { ...node.value.settings, [field]: text }
}
</script>

<template>
  <TextField
    :model-value="node.value"
    bare
    :mono="!row.kind.startsWith('pause') && row.kind !== 'code'"
    :path="`${row.path}.${row.kind === 'code' ? 'name' : row.kind}`"
    :label="t(form[0])"
    :placeholder="PLACEHOLDERS[row.kind] ?? ''"
    @update:model-value="setValue"
  />
  <TextField
    v-for="field in form[1]"
    :key="field"
    bare
    :class="{ whole: field === 'value' }"
    :mono="field === 'value' || field === 'as'"
    :variables="field === 'value'"
    :model-value="node.settings?.[field] ?? ''"
    :path="`${row.path}.${field}`"
    :label="t(field === 'as' ? 'tree.takenAs' : `tree.${field}`)"
    :placeholder="PLACEHOLDERS[field] ?? ''"
    @update:model-value="change(field, $event)"
  />
  <SwitchField
    v-if="row.kind === 'count'"
    class="whole switch"
    :model-value="node.settings?.['shared'] === 'true'"
    :label="t('tree.shared')"
    @update:model-value="change('shared', String($event))"
  />
  <p v-if="assigned" class="whole dim">{{ t('tree.useValue', { name: variable }) }}</p>
</template>

<style scoped>
.whole {
  grid-column: 1 / -1;
}
.switch {
  justify-self: start;
}
</style>
