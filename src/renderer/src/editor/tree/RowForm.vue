<script setup lang="ts">
import { computed } from 'vue'
import AppButton from '../../components/AppButton.vue'
import CardBox from '../../components/CardBox.vue'
import FieldFrame from '../../components/FieldFrame.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import { useRename } from '../fields/use-rename.ts'
import { followTree, isPlainList } from '../steps/step-order.ts'
import BlockFields from './BlockFields.vue'
import { TreeEdits } from './tree-edits.ts'
import { switchOf, type TreeRow } from './tree-rows.ts'
import type { TreeState } from './tree-state.ts'
import { lackText } from './row-text.ts'
import { focusAdded } from '../fields/focus-added.ts'

/** The form of a scenario, a section or a block. The default slot holds the settings of virtual users. */
const props = defineProps<{
  tree: TreeState
  row: TreeRow
  variables: readonly string[]
  data: readonly { name: string }[]
}>()
const { t, messageText } = useText()
const rename = useRename()
const edits = new TreeEdits(props.tree)
const kind = computed(() => props.row.kind as Exclude<TreeRow['kind'], 'step'>)
const hasSettings = computed(() => props.row.path === 'flow' && props.row.form.stepwise)
const orders = computed(() =>
  (['sequence', 'weighted'] as const).map((value) => ({ value, label: t(`steps.${value}`) })),
)
const order = computed({
  get: () => (props.row.form.stepOrder === 'weighted' ? 'weighted' : 'sequence'),
  set: (value) => followTree(Object.assign(props.row.form, { stepOrder: value })),
})
const name = computed({ get: () => props.row.scenario?.name ?? '', set: (text) => rename(props.row.scenario!, text) })
const isEnabled = computed({
  get: () => switchOf(props.row)?.disabled === false,
  set: (on) => (switchOf(props.row)!.disabled = !on),
})
const addBranch = computed(() =>
  kind.value === 'if' ? edits.addBranch('else') : kind.value === 'choose' ? edits.addBranch('choice') : null,
)
const nextRow = computed(() => props.row.node.nextRow ?? [])
/** The data files of which a loop can take a new row in each round. A removed one stays until it is switched off. */
const loopData = computed(() =>
  ['repeat', 'until', 'while', 'forEach'].includes(kind.value)
    ? new Set([...props.data.map((file) => file.name), ...nextRow.value])
    : [],
)

function chooseNextRow(file: string, isOn: boolean): void {
  props.row.node.nextRow = isOn ? [...nextRow.value, file] : nextRow.value.filter((other) => other !== file)
}
</script>

<template>
  <CardBox :title="t(`tree.${kind}`)" data-testid="block-form">
    <div class="content" data-row-form>
      <p class="dim">{{ t(`tree.about.${kind}`) }}</p>
      <FieldFrame v-if="kind === 'scenario'" class="name" :label="t('scenarios.name')">
        <input v-model="name" type="text" spellcheck="false" autocomplete="off" data-path="scenario.name" />
      </FieldFrame>
      <BlockFields :row="row" :variables="variables" />
      <slot v-if="kind === 'code'" name="code" />
      <div v-for="file in loopData" :key="file">
        <SwitchField
          :model-value="nextRow.includes(file)"
          :label="t('tree.nextRow', { name: file })"
          @update:model-value="chooseNextRow(file, $event)"
        />
      </div>
      <p v-for="(problem, i) in tree.problems.value.get(row.key)" :key="i" class="bad" role="alert">
        {{ lackText(problem, t) ?? messageText(problem) }}
      </p>
      <p v-for="(warning, i) in tree.warnings.value.get(row.key)" :key="`warning ${i}`" class="warn" role="status">
        ▲ {{ messageText(warning) }}
      </p>
      <AppButton v-if="addBranch" small class="own" @click="focusAdded(addBranch)">{{
        t(kind === 'if' ? 'tree.addElse' : 'tree.addChoice')
      }}</AppButton>
      <SwitchField v-if="switchOf(row)" v-model="isEnabled" class="own" :label="t('tree.enabled')" />
      <LabelledControl v-if="hasSettings && isPlainList(row.form)" class="own" :label="t('steps.order')">
        <SegmentedControl
          v-model="order"
          :options="orders"
          :label="t('steps.order')"
          data-path="stepOrder"
          data-testid="step-order"
        />
      </LabelledControl>
      <slot v-if="hasSettings || kind === 'user'" />
    </div>
  </CardBox>
</template>

<style scoped>
.content {
  display: flex;
  flex-direction: column;
  gap: 14px;
  padding: 4px 14px 14px;
  overflow-y: auto;
}
.name {
  max-width: 340px;
}
.own {
  align-self: start;
}
.own :deep(.segment) {
  padding: 0 12px;
  line-height: 28px;
}
</style>
