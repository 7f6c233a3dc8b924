<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useText } from '../locales/use-text.ts'
import CodeEditor from './code/CodeEditor.vue'
import ProblemList from './code/ProblemList.vue'
import { lineFinder } from './code/yaml-lines.ts'
import type { Draft } from './draft/draft.ts'
import { createTypedText } from './draft/typed-text.ts'
import { problemsOf } from './use-script.ts'

/** The task as a text that can be edited. A task of a project shows the text of its file. */
const { draft } = defineProps<{ draft: Draft }>()
const { t, messageText } = useText()
const editor = useTemplateRef<{ goToLine: (line: number) => void }>('editor')
const edit = createTypedText(draft)
// The text of a file lacks the changes in the forms until they are saved.
if (draft.path !== null) void draft.leave()
const problems = computed(() => {
  const ofForms = draft.form.typed === null ? [...draft.problems, ...(draft.saveError?.problems ?? [])] : []
  const found = edit.error === null ? ofForms : problemsOf(edit.error)
  if (found.length === 0) return []
  const lineOf = lineFinder(edit.text)
  return found.map((problem) => {
    const line = lineOf(problem.path)
    return { line, place: t('code.line', { line }), message: messageText(problem) }
  })
})
</script>

<template>
  <div class="card yaml">
    <CodeEditor
      ref="editor"
      v-model="edit.text"
      path="yaml"
      :language="/\.json$/i.test(draft.path ?? '') ? 'json' : 'yaml'"
      testid="task-text"
      :label="t('yaml.label')"
      :problems="problems"
    />
    <ProblemList
      v-if="problems.length > 0"
      :problems="problems"
      data-testid="text-problems"
      @go="editor?.goToLine($event.line)"
    />
    <footer v-if="(edit.isOutdated || edit.error) && draft.state !== 'conflict'" :class="{ choice: edit.isOutdated }">
      <span class="warn">{{ t(edit.isOutdated ? 'yaml.outdated' : 'yaml.notApplied') }}</span>
      <button v-if="edit.isOutdated" type="button" class="link" @click="edit.keep">{{ t('yaml.keep') }}</button>
      <button type="button" class="link" @click="edit.discard">{{ t('yaml.discard') }}</button>
    </footer>
    <footer v-else class="dim">{{ draft.path ?? t('yaml.stored') }}</footer>
  </div>
</template>

<style scoped>
.yaml {
  display: flex;
  flex: 1;
  flex-direction: column;
  min-height: 320px;
  overflow: hidden;
}
footer {
  display: flex;
  flex: none;
  gap: 16px;
  padding: 8px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
/* At the top, where no notification covers it. */
.choice {
  order: -1;
  border-top: 0;
  border-bottom: 1px solid var(--border);
}
</style>
