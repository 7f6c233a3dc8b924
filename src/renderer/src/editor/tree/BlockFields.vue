<script setup lang="ts">
import { computed } from 'vue'
import { DEFAULT_LOOP_LIMIT } from '../../../../shared/task/steps/flow.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import SwitchField from '../../components/SwitchField.vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'
import { CHECK_OPERATORS } from '../checks/check-form.ts'
import TextField from '../fields/TextField.vue'
import { isActionKind } from '../steps/flow-form.ts'
import ActionFields from './ActionFields.vue'
import { namesKnownAt } from '../steps/step-order.ts'
import { useRename } from '../fields/use-rename.ts'
import { shareText } from './row-text.ts'
import type { TreeRow } from './tree-rows.ts'
import ValueChoice from './ValueChoice.vue'
import { isField } from '../../../../shared/task/expressions/field-names.ts'

/** The fields of a block. `variables`: the values that a condition can test besides extracted ones. A loop can use those of code. */
const props = defineProps<{ row: TreeRow; variables: readonly string[] }>()
const { t } = useText()
const rename = useRename()
const node = computed(() => props.row.node)
const path = computed(() => `${props.row.path}.${props.row.kind}`)
const subjects = computed(() =>
  [
    ...new Set([
      ...namesKnownAt(props.row.form, node.value)
        .filter((name) => !isField(name))
        .map((name) => `step.${name}`),
      ...props.variables.filter((name) => node.value.condition !== null || name.startsWith('step.')),
    ]),
  ].map((value) => ({ value, label: value })),
)
const operators = computed(() =>
  CHECK_OPERATORS.json.map((value) => ({ value, label: t(`operator.${value}` as TextKey) })),
)
const itemVariables = computed(() => ({ name: `{{step.${node.value.as}}}`, field: `{{step.${node.value.as}.id}}` }))
const choices = computed(() => [props.row, ...props.row.children].filter(({ kind }) => kind === 'choice'))
</script>

<template>
  <div class="fields">
    <TextField
      v-if="row.kind === 'transaction'"
      bare
      class="whole"
      :model-value="node.value"
      :path="path"
      :label="t('steps.name')"
      @update:model-value="rename(node, $event)"
    />
    <SwitchField
      v-if="row.kind === 'transaction'"
      class="whole switch"
      :model-value="node.includePauses === true"
      :label="t('tree.includePauses')"
      @update:model-value="node.includePauses = $event || undefined"
    />
    <TextField
      v-if="row.kind === 'repeat'"
      v-model="node.value"
      bare
      :path="path"
      :label="t('tree.repetitions')"
      placeholder="2-5"
    />
    <ActionFields v-if="isActionKind(row.kind)" :row="row" />
    <template v-if="node.condition">
      <ValueChoice v-model="node.condition.subject" :path="path" :options="subjects" :label="t('tree.variable')" />
      <LabelledControl :label="t('check.operator')">
        <ChoiceSelect v-model="node.condition.operator" :options="operators" :label="t('check.operator')" />
      </LabelledControl>
      <TextField
        v-if="!node.condition.operator.endsWith('exists')"
        v-model="node.condition.value"
        bare
        mono
        variables
        :path="path"
        :label="t('tree.value')"
      />
    </template>
    <template v-if="row.kind === 'forEach'">
      <ValueChoice v-model="node.value" :path="path" :options="subjects" :label="t('tree.list')" />
      <TextField
        :model-value="node.as"
        bare
        mono
        :path="`${row.path}.as`"
        :label="t('tree.as')"
        @update:model-value="rename(node, $event)"
      />
    </template>
    <TextField
      v-if="['until', 'while', 'forEach'].includes(row.kind)"
      v-model="node.limit"
      bare
      :path="`${row.path}.limit`"
      :label="t('tree.limit')"
      :placeholder="String(DEFAULT_LOOP_LIMIT)"
    />
    <TextField
      v-for="choice in choices"
      :key="choice.key"
      v-model="choice.node.value"
      bare
      placeholder="1"
      :path="`${choice.path}.weight`"
      :label="t('tree.weightOf', { number: choice.index + 1 })"
      :unit="shareText(choice)"
    />
    <p v-if="row.kind === 'forEach'" class="whole dim">{{ t('tree.useItem', itemVariables) }}</p>
    <p v-if="(node.condition || row.kind === 'forEach') && subjects.length === 0" class="whole warn">
      {{ t('tree.noValues') }}
    </p>
  </div>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(180px, 1fr));
  gap: 12px;
  align-items: start;
  max-width: 680px;
}
.fields:empty {
  display: none;
}
.whole {
  grid-column: 1 / -1;
}
.switch {
  justify-self: start;
}
.fields :deep(.trigger) {
  width: 100%;
}
</style>
