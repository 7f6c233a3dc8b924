<script setup lang="ts">
import { computed, nextTick, useTemplateRef } from 'vue'
import { joinPath } from '../../../../shared/plain-input.ts'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import { hasScripts, isWritten, SIDES, type ScriptField } from '../code/code-form.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import { addGroup } from './code-edits.ts'
import type { CodeContext } from './code-names.ts'
import { nameInPart, type CodePart } from './code-selection.ts'
import CodeVariables from './CodeVariables.vue'
import GroupFields from './GroupFields.vue'
import ScriptEditor from './ScriptEditor.vue'

/** The code of the task or of the selected scenario: a list of its parts, beside the selected one. */
const props = defineProps<{ context: CodeContext }>()
const part = defineModel<CodePart>({ required: true })
const { t } = useText()
const { problemAt } = useFieldProblems()
const groupFields = useTemplateRef<{ focus: () => void }>('groupFields')
const list = useTemplateRef<HTMLElement>('list')
const ownScenario = computed(() => (part.value.isOwn ? props.context.scenario : undefined))
const owner = computed(() => ownScenario.value ?? props.context.form)
const path = computed(() =>
  ownScenario.value === undefined ? 'task.code' : `task.${joinPath('scenarios', ownScenario.value.name.trim())}.code`,
)
const scope = computed({
  get: () => (part.value.isOwn ? 'own' : 'shared'),
  set: (chosen) => (part.value = { ...part.value, isOwn: chosen === 'own' }),
})
const scopes = computed(() =>
  (['shared', 'own'] as const).map((value) => ({
    value,
    label: t(`scope.${value}`, { name: props.context.scenario?.name ?? '' }),
  })),
)
const parts = computed(() => {
  const { shared, modules = {}, groups = {}, variables = {} } = owner.value.code
  const entry = (key: CodePart['key'], label: string, note: string | false, ...paths: string[]) => ({
    key,
    label,
    note,
    hasProblem: paths.some((one) => problemAt(one) !== undefined),
  })
  const count = Object.values(variables).flat().length
  const at = (field: string): string => `${path.value}.${field}`
  return [
    entry('shared', t('stepCode.part.shared'), isWritten(shared) && 'JS', at('shared')),
    ...Object.keys(modules).map((name) => entry(`modules.${name}`, name, 'JS', joinPath(at('modules'), name))),
    entry(
      'every',
      t('stepCode.part.every'),
      SIDES.some((side) => isWritten(owner.value.code[side])) && 'JS',
      ...SIDES.map(at),
    ),
    entry('variables', t('stepCode.part.variables'), count > 0 && String(count), at('variables')),
    ...Object.entries(groups).map(([name, code]) =>
      entry(`groups.${name}`, name, hasScripts(code) && 'JS', joinPath(at('groups'), name)),
    ),
  ]
})
/** Undo, or another scenario, can take the selected group away. */
const key = computed(() => (parts.value.some((one) => one.key === part.value.key) ? part.value.key : 'shared'))
const group = computed(() => nameInPart(key.value, 'groups'))
const moduleName = computed(() => nameInPart(key.value, 'modules'))
const fields = computed<readonly ScriptField[]>(() => (key.value === 'shared' ? ['shared'] : SIDES))

function select(chosen: CodePart['key']): void {
  part.value = { ...part.value, key: chosen }
}

async function add(): Promise<void> {
  select(`groups.${addGroup(props.context.form, owner.value)}`)
  await nextTick()
  groupFields.value?.focus()
}

/** Whether the scenario would have this script from the task. */
function inherits(field: ScriptField): boolean {
  return ownScenario.value !== undefined && group.value === null && isWritten(props.context.form.code[field])
}

function placeholderOf(field: ScriptField): string {
  if (!inherits(field)) return t(`stepCode.about.${field}`)
  return t(owner.value.code[field] === undefined ? 'stepCode.inherited' : 'stepCode.switchedOff')
}

function toggleInherited(field: ScriptField): void {
  if (owner.value.code[field] === undefined) owner.value.code[field] = ''
  else delete owner.value.code[field]
}
</script>

<template>
  <div v-if="context.scenario" class="scope">
    <SegmentedControl v-model="scope" :options="scopes" :label="t('scope.label')" />
    <span class="dim">{{ t('stepCode.scopeNote') }}</span>
  </div>
  <div class="parts" data-testid="shared-code">
    <div ref="list" class="card list" role="group" :aria-label="t('editor.sharedCode')">
      <template v-for="one in parts" :key="one.key">
        <button type="button" class="part" :aria-current="one.key === key" @click="select(one.key)">
          <span class="truncate">{{ one.label }}</span>
          <i v-if="one.hasProblem" class="bad" role="img" :aria-label="t('editor.hasProblem')">●</i>
          <small v-if="one.note">{{ one.note }}</small>
        </button>
        <h3 v-if="one.key === 'variables'">{{ t('stepCode.groups') }}</h3>
      </template>
      <button type="button" class="link" @click="add">{{ t('stepCode.newGroup') }}</button>
    </div>
    <div :key="path" class="card selected">
      <CodeVariables v-if="key === 'variables'" :task="context.form" :owner="owner" :path="`${path}.variables`" />
      <ScriptEditor
        v-else-if="moduleName !== null"
        :key="key"
        :context="context"
        :holder="owner.code.modules!"
        :field="moduleName"
        :path="joinPath(`${path}.modules`, moduleName)"
        :title="t('code.module')"
        placeholder="module.exports = { … }"
      />
      <template v-else>
        <GroupFields
          v-if="group !== null"
          ref="groupFields"
          :task="context.form"
          :owner="owner"
          :name="group"
          @renamed="select(`groups.${$event}`)"
          @removed="list?.querySelector('button')?.focus()"
        />
        <p v-else class="about dim">{{ t(key === 'shared' ? 'stepCode.note.shared' : 'stepCode.note.every') }}</p>
        <ScriptEditor
          v-for="field in fields"
          :key="`${key} ${field}`"
          :context="context"
          :holder="group === null ? owner.code : owner.code.groups![group]!"
          :field="field"
          :path="`${group === null ? path : joinPath(`${path}.groups`, group)}.${field}`"
          :title="t(field === 'shared' ? 'stepCode.part.shared' : `stepCode.${field}`)"
          :placeholder="placeholderOf(field)"
        >
          <button
            v-if="inherits(field) && !isWritten(owner.code[field])"
            type="button"
            class="link"
            @click="toggleInherited(field)"
          >
            {{ t(owner.code[field] === undefined ? 'stepCode.switchOff' : 'stepCode.inherit') }}
          </button>
        </ScriptEditor>
        <FieldProblem v-if="context.problems.some((one) => `task.${one.path}` === path)" class="problem" :path="path" />
      </template>
    </div>
  </div>
</template>

<style scoped>
.scope {
  display: flex;
  align-items: center;
  gap: 12px;
  margin-bottom: var(--gap);
  font-size: 12px;
}
.parts {
  display: grid;
  flex: 1 1 0px;
  grid-template: minmax(0, 1fr) / clamp(170px, 20%, 260px) minmax(0, 1fr);
  gap: var(--gap);
  min-height: 440px;
}
.list,
.selected {
  display: flex;
  flex-direction: column;
  overflow-y: auto;
}
.list {
  padding: 6px;
}
.part {
  display: flex;
  flex: none;
  align-items: center;
  gap: 6px;
  height: 28px;
  padding: 0 8px;
  border-radius: var(--radius-control);
  outline-offset: -2px;
}
.part:hover,
.part[aria-current='true'] {
  background: var(--raised);
}
.part[aria-current='true'] {
  box-shadow: inset 2px 0 var(--accent);
}
small {
  margin-left: auto;
  color: var(--text-2);
  font-size: 11px;
}
i {
  font-style: normal;
  font-size: 9px;
}
h3 {
  margin: 8px 0 2px;
  padding: 8px 8px 0;
  border-top: 1px solid var(--border);
  color: var(--text-2);
  font-size: 11.5px;
  font-weight: 400;
}
.list > .link {
  padding: 5px 8px;
}
.about {
  padding: 10px 14px;
  border-bottom: 1px solid var(--border);
  font-size: 12px;
}
.selected .problem {
  margin: 0;
  padding: 8px 14px;
}
</style>
