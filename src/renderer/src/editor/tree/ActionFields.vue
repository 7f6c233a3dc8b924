<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import type { TreeRow } from './tree-rows.ts'

/** The fields of a pause, a value that is set, or a counter. */
const props = defineProps<{ row: TreeRow }>()
const { t } = useText()
const node = computed(() => props.row.node)
const variable = computed(() => `{{step.${node.value.value}}}`)
const fields = computed(() =>
  props.row.kind === 'set' ? (['value'] as const) : (['from', 'by', 'to', 'digits', 'rowOf'] as const),
)

function change(field: string, text: string): void {
  node.value.settings = { ...node.value.settings, [field]: text }
}
</script>

<template>
  <TextField
    v-if="row.kind === 'pause'"
    v-model="node.value"
    bare
    :path="`${row.path}.pause`"
    :label="t('tree.pauseLength')"
    placeholder="1s-3s"
  />
  <template v-else>
    <TextField v-model="node.value" bare mono :path="`${row.path}.${row.kind}`" :label="t('steps.name')" />
    <TextField
      v-for="field in fields"
      :key="field"
      bare
      :class="{ whole: field === 'value' }"
      :mono="field === 'value'"
      :variables="field === 'value'"
      :model-value="node.settings?.[field] ?? ''"
      :path="`${row.path}.${field}`"
      :label="t(`tree.${field}`)"
      :placeholder="field === 'from' || field === 'by' ? '1' : ''"
      @update:model-value="change(field, $event)"
    />
    <SwitchField
      v-if="row.kind === 'count'"
      class="whole switch"
      :model-value="node.settings?.['shared'] === 'true'"
      :label="t('tree.shared')"
      @update:model-value="change('shared', String($event))"
    />
    <p class="whole dim">{{ t('tree.useValue', { name: variable }) }}</p>
  </template>
</template>

<style scoped>
.whole {
  grid-column: 1 / -1;
}
.switch {
  justify-self: start;
}
</style>
