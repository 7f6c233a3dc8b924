<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import LabelledControl from '../components/LabelledControl.vue'
import { useText } from '../locales/use-text.ts'
import SectionTitle from './fields/SectionTitle.vue'
import VariableName from './fields/VariableName.vue'
import type { TreeRow } from './tree/tree-rows.ts'
import type { TriedRow } from './tree/tried-path.ts'
import RecordedValues from './try/RecordedValues.vue'
import CodeLog from './try/CodeLog.vue'
import type { CodeContext } from './step-code/code-names.ts'
import ScriptEditor from './step-code/ScriptEditor.vue'

/** The script of a block with code, and what it did in the last "Try once". */
const props = defineProps<{ context: CodeContext; row: TreeRow; tried: TriedRow['response'] }>()
const EXAMPLE = "pm.variables.set('wait', 1 + Math.random())"
/** With any other value, the iteration goes on and counts as failed. */
const ENDING = ['stop', 'next-iteration', 'stop-user'] as const
const { t, fieldText } = useText()
const failures = computed(() =>
  [...ENDING, 'fail-at-end' as const].map((value) => ({ value, label: t(`steps.failure.${value}`) })),
)
const onFailure = computed({
  get: () => ENDING.find((one) => one === (props.row.node.settings?.['onFailure'] ?? 'stop')) ?? 'fail-at-end',
  set: (value) => (props.row.node.settings = value === 'stop' ? {} : { onFailure: value }),
})
</script>

<template>
  <ScriptEditor
    class="editor"
    field="code"
    title="JavaScript"
    :context="context"
    :holder="row.node"
    :path="`${row.path}.code`"
    :placeholder="EXAMPLE"
  />
  <section v-if="tried?.code" class="tried" data-testid="tried-code">
    <SectionTitle :title="t('editor.tryOnce')" />
    <p v-if="tried.error" class="bad">{{ fieldText(tried.error, 'message') }}</p>
    <p v-for="(check, i) in tried.checks" :key="i" class="mono">
      <b :class="check.ok ? 'ok' : 'bad'">{{ check.ok ? '✓' : '✕' }}</b> {{ check.expression }}
    </p>
    <p v-for="(value, name) in tried.extracted" :key="name" class="mono">
      <VariableName :name="`step.${name}`" /> = {{ value }}
    </p>
    <RecordedValues v-if="tried.recorded" :values="tried.recorded" />
    <CodeLog :code="tried.code" />
  </section>
  <LabelledControl class="failure" :label="t('steps.onFailure')">
    <ChoiceSelect v-model="onFailure" :options="failures" :label="t('steps.onFailure')" />
  </LabelledControl>
</template>

<style scoped>
.editor {
  min-height: 240px;
  border: 1px solid var(--border);
  border-radius: 6px;
}
.tried {
  display: grid;
  gap: 4px;
  overflow-wrap: anywhere;
}
.failure {
  align-self: start;
}
</style>
