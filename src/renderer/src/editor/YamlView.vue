<script setup lang="ts">
import { computed, onBeforeUnmount, useTemplateRef } from 'vue'
import { onBeforeRouteLeave, onBeforeRouteUpdate } from 'vue-router'
import { stringify } from 'yaml'
import type { Problem } from '../../../shared/errors.ts'
import { readYaml } from '../../../shared/task-text/read-yaml.ts'
import { taskYaml } from '../../../shared/task-text/task-yaml.ts'
import { parseWrittenTask } from '../../../shared/environments/written-task.ts'
import { useText } from '../locales/use-text.ts'
import CodeEditor from './code/CodeEditor.vue'
import ProblemList from './code/ProblemList.vue'
import { createTextEdit } from './code/text-edit.ts'
import { lineFinder } from './code/yaml-lines.ts'
import { keepWaiting } from './data/data-form.ts'
import type { Draft } from './draft/draft.ts'
import { openTexts, unappliedText } from './open-text.ts'
import { specInput, taskForm } from './draft/task-form.ts'
import { problemsOf } from './use-script.ts'
import { useEnvironments } from '../stores/environments.ts'

/** The task as a text that can be edited. A task of a project shows the text of its file. */
const { draft } = defineProps<{ draft: Draft }>()
const { t, messageText } = useText()
const editor = useTemplateRef<{ goToLine: (line: number) => void }>('editor')
const unapplied = unappliedText(draft)
const edit = createTextEdit({ read, write }, unapplied.edit)
unapplied.edit = null
openTexts.set(draft, edit)
// The text of a file lacks the changes in the forms until they are saved.
if (draft.file !== null) void draft.leave()
void edit.apply()
const problems = computed(() => {
  const found = edit.isPending ? edit.problems : [...draft.problems, ...(draft.saveError?.problems ?? [])]
  if (found.length === 0) return []
  const lineOf = lineFinder(edit.text)
  return found.map((problem) => {
    const line = lineOf(problem.path)
    return { line, place: t('code.line', { line }), message: messageText(problem) }
  })
})

onBeforeRouteLeave(applyBeforeLeaving)
onBeforeRouteUpdate(applyBeforeLeaving)
onBeforeUnmount(async () => {
  if (unappliedText(draft) === unapplied) await edit.apply()
  if (openTexts.get(draft) === edit) openTexts.delete(draft)
  if (edit.isPending) unapplied.edit = edit.edit
})

async function applyBeforeLeaving(): Promise<void> {
  await edit.apply()
}

function read(): string {
  if (draft.file !== null) return draft.file.text
  return draft.spec === null ? stringify(specInput(draft.form), { lineWidth: 0 }) : taskYaml(draft.spec)
}

async function write(text: string): Promise<readonly Problem[]> {
  try {
    const input = await readYaml(text, 'YAML')
    if (draft.file !== null) {
      await draft.saveText(text)
      return []
    }
    const parsed = parseWrittenTask(input, useEnvironments().all)
    if (!parsed.ok) return parsed.problems
    const written = taskForm(parsed.value)
    keepWaiting(written.data, draft.form.data)
    Object.assign(draft.form, written)
    draft.removals.notice(true)
    draft.selectScenario(draft.place)
    return []
  } catch (error) {
    return problemsOf(error)
  }
}
</script>

<template>
  <div class="card yaml">
    <CodeEditor
      ref="editor"
      v-model="edit.text"
      path="yaml"
      :language="draft.file?.format ?? 'yaml'"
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
    <footer v-if="edit.isOutdated || edit.problems.length > 0">
      <span class="warn">{{ t(edit.isOutdated ? 'yaml.outdated' : 'yaml.notApplied') }}</span>
      <button v-if="edit.isOutdated" type="button" class="link" @click="edit.apply(true)">{{ t('yaml.keep') }}</button>
      <button type="button" class="link" @click="edit.discard">{{ t('yaml.discard') }}</button>
    </footer>
    <footer v-else class="dim">{{ draft.file?.path ?? t('yaml.stored') }}</footer>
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
</style>
