<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import CodeArea from '../fields/CodeArea.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import type { Token } from '../fields/json-text.ts'

/** The source text of a k6 script, and its errors. */
const props = defineProps<{ script: ScriptSpec; problems: readonly Problem[] }>()
const { t, messageText } = useText()
/** Syntax highlighting needs a JavaScript parser, which is loaded only with this card. */
const colour = shallowRef((text: string): Token[] => [{ text, kind: 'plain' }])
void import('./script-colours.ts').then(({ colourScript }) => (colour.value = colourScript))
const source = computed({
  get: () => props.script.modules[props.script.file] ?? '',
  set: (text) => (props.script.modules[props.script.file] = text),
})
const extent = computed(() => {
  const [modules, files] = [props.script.modules, props.script.files ?? {}].map((one) => Object.keys(one).length)
  return [t('editor.scriptModules', { n: modules! }), ...(files === 0 ? [] : [t('editor.scriptFiles', { n: files! })])]
})
/** The first line with an error. */
const wrongLine = computed(() => {
  const places = props.problems.map(({ path }) => /^(.*):(\d+)$/.exec(path))
  return places.flatMap((place) => (place?.[1] === props.script.file ? [Number(place[2])] : []))[0]
})
</script>

<template>
  <CardBox class="script" :title="script.file">
    <template #right>{{ extent.join(' · ') }}</template>
    <CodeArea
      v-model="source"
      path="script"
      testid="script-source"
      :label="t('editor.script')"
      :colour="colour"
      :wrong-line="wrongLine"
    />
    <div v-if="problems.length > 0" class="problems" role="alert" tabindex="0" data-testid="script-problems">
      <p v-for="problem in problems" :key="problem.path + problem.message">
        <b v-if="problem.path" class="mono">{{ problem.path }}</b> {{ messageText(problem) }}
      </p>
    </div>
    <FieldProblem path="script" />
  </CardBox>
</template>

<style scoped>
.script {
  display: flex;
  flex-direction: column;
  min-width: 0;
  min-height: 300px;
}
.problems {
  flex: none;
  max-height: 160px;
  margin: 0;
  padding: 8px 14px;
  overflow: auto;
  color: var(--bad);
  overflow-wrap: anywhere;
}
</style>
