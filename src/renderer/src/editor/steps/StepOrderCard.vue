<script setup lang="ts">
import { computed } from 'vue'
import CardBox from '../../components/CardBox.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import CodeEditor from '../code/CodeEditor.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import { setStepOrder, type StepOrder, type StepsForm } from './step-form.ts'

/** How an iteration executes its steps: in sequence, at random or in a flow, and how long cookies last. */
const props = defineProps<{ form: StepsForm }>()
const { t } = useText()
const orders = computed(() =>
  (['sequence', 'weighted', 'flow'] as const).map((value) => ({ value, label: t(`steps.${value}`) })),
)
const order = computed<StepOrder>({ get: () => props.form.stepOrder, set: (value) => setStepOrder(props.form, value) })
const cookies = computed(() =>
  (['auto', 'iteration', 'user', 'off'] as const).map((value) => ({ value, label: t(`steps.cookies.${value}`) })),
)
</script>

<template>
  <CardBox :title="t('steps.order')" :sub="t('steps.orderSub')">
    <div class="content">
      <div class="choices">
        <SegmentedControl
          v-model="order"
          :options="orders"
          :label="t('steps.order')"
          data-path="stepOrder"
          data-testid="step-order"
        />
        <ChoiceSelect v-model="form.cookies" data-path="cookies" :options="cookies" :label="t('steps.cookies')" />
      </div>
      <template v-if="order === 'flow'">
        <div class="flow">
          <CodeEditor
            v-model="form.flow"
            path="flow"
            :label="t('steps.flow')"
            language="json"
            placeholder='["login", { "repeat": 3, "do": ["browse"] }]'
            testid="flow-input"
          />
        </div>
        <p class="dim">{{ t('steps.flowHint') }}</p>
        <FieldProblem path="flow" />
      </template>
    </div>
  </CardBox>
</template>

<style scoped>
.content {
  display: flex;
  flex-direction: column;
  gap: 10px;
  padding: 6px 14px 14px;
}
.choices {
  display: flex;
  flex-wrap: wrap;
  gap: 8px 16px;
}
.choices :deep(.segment) {
  line-height: 28px;
  padding: 0 12px;
}
.flow {
  display: flex;
  height: 180px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-control);
}
</style>
