<script setup lang="ts">
import { computed } from 'vue'
import { defaultCheckOf, parsedChecks } from '../../../shared/task/expressions/check.ts'
import { useText } from '../locales/use-text.ts'
import { codeFor, isWritten } from './code/code-form.ts'
import type { Draft } from './draft/draft.ts'
import SectionTitle from './fields/SectionTitle.vue'
import ExtractRows from './steps/ExtractRows.vue'
import { checkText, type CheckRow } from './checks/check-form.ts'
import CheckRows from './checks/CheckRows.vue'

/**
 * Shows the checks of the selected step, the checks that it inherits from the task, and the values that it extracts for
 * later steps.
 */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()

interface Scope {
  title: string
  note: string
  path: string
  rows: CheckRow[]
}
const scopes = computed<Scope[]>(() => {
  const { workload, scenario, step, selected, form } = props.draft
  const inherited = t('editor.inherited')
  const ofStep: Scope = {
    title: t('steps.checksOf', { name: step.name || String(selected + 1) }),
    note: t('editor.checksSub'),
    path: `steps[${String(selected)}].checks`,
    rows: step.checks,
  }
  const ofAll: Scope = workload.stepwise
    ? { title: t('steps.checksOfAll'), note: inherited, path: 'checks', rows: workload.checks }
    : { title: t('editor.checks'), note: t('editor.checksSub'), path: 'checks', rows: workload.checks }
  const ofScenarios: Scope = {
    title: t('scenarios.checksOfAll'),
    note: inherited,
    path: 'task.checks',
    rows: form.checks,
  }
  return [...(workload.stepwise ? [ofStep] : []), ofAll, ...(scenario === undefined ? [] : [ofScenarios])]
})

/** The default check, which applies unless another one replaces it. */
const defaultCheck = computed(() => {
  const { protocol, step } = props.draft
  const checks = scopes.value.flatMap(({ rows }) => rows.map((row) => checkText(row)))
  const text = defaultCheckOf({ checks, request: { url: '', stream: step.request.stream || undefined } }, protocol)
  if (text === null) return ''
  const check = parsedChecks([text])[0]!
  if (check.subject !== 'status' || check.operator === 'in') return t('editor.defaultGrpcCheck')
  return t(hasCodeAfter() ? 'stepCode.defaultCheck' : 'editor.defaultCheck', { status: String(check.value) })
})

function hasCodeAfter(): boolean {
  const { form, scenario, step } = props.draft
  const code = codeFor(form, scenario)
  return [code, step, ...(step.groups ?? []).map((name) => code.groups?.[name])].some((one) => isWritten(one?.after))
}
</script>

<template>
  <div class="checks">
    <template v-for="(scope, i) in scopes" :key="scope.path">
      <section>
        <SectionTitle :title="scope.title" :note="scope.note" />
        <p v-if="i === 0 && defaultCheck" class="dim">{{ defaultCheck }}</p>
        <CheckRows :rows="scope.rows" :path="scope.path" :protocol="draft.protocol" />
      </section>
      <ExtractRows
        v-if="i === 0 && draft.workload.stepwise"
        :key="draft.selected"
        :task="draft.form"
        :steps="draft.workload.steps"
        :selected="draft.selected"
      />
    </template>
  </div>
</template>

<style scoped>
.checks {
  display: flex;
  flex-direction: column;
  gap: 14px;
}
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
}
section + section {
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
