<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import CodeEditor from '../code/CodeEditor.vue'
import ProblemList from '../code/ProblemList.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import FieldProblem from '../fields/FieldProblem.vue'

/** The source text of a k6 script, and its errors. */
const props = defineProps<{ script: ScriptSpec; problems: readonly Problem[] }>()
const { t, messageText } = useText()
const editor = useTemplateRef<{ goToLine: (line: number) => void }>('editor')
const chosen = ref('')
/** The module in the editor. */
const file = computed({
  get: () => (Object.hasOwn(props.script.modules, chosen.value) ? chosen.value : props.script.file),
  set: (name) => (chosen.value = name),
})
const choices = computed(() => Object.keys(props.script.modules).map((value) => ({ value, label: value })))
const source = computed({
  get: () => props.script.modules[file.value] ?? '',
  set: (text) => (props.script.modules[file.value] = text),
})
const extent = computed(() => {
  const [modules, files] = [props.script.modules, props.script.files ?? {}].map((one) => Object.keys(one).length)
  return [t('editor.scriptModules', { n: modules! }), ...(files === 0 ? [] : [t('editor.scriptFiles', { n: files! })])]
})
const placed = computed(() =>
  props.problems.map((problem) => {
    const [, module = '', line = 1] = /^(.*?):(\d+)(?::\d+)?$/.exec(problem.path) ?? []
    return { place: problem.path, module, line: Number(line), message: messageText(problem) }
  }),
)

async function show({ module, line }: { module: string; line: number }): Promise<void> {
  file.value = module
  await nextTick()
  editor.value?.goToLine(line)
}
</script>

<template>
  <CardBox class="script" :title="choices.length > 1 ? t('code.module') : script.file">
    <template #right>{{ extent.join(' · ') }}</template>
    <template v-if="choices.length > 1" #beside>
      <ChoiceSelect v-model="file" plain :options="choices" :label="t('code.module')" />
    </template>
    <CodeEditor
      ref="editor"
      v-model="source"
      path="script"
      testid="script-source"
      :label="t('editor.script')"
      :language="file.endsWith('ts') ? 'typescript' : 'javascript'"
      :problems="placed.filter(({ module }) => module === file)"
    />
    <ProblemList v-if="placed.length > 0" :problems="placed" data-testid="script-problems" @go="show" />
    <FieldProblem path="script" />
  </CardBox>
</template>

<style scoped>
.script {
  display: flex;
  flex-direction: column;
  min-width: 0;
  flex: 1;
  min-height: 240px;
}
</style>
