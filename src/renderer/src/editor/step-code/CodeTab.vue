<script setup lang="ts">
import { computed } from 'vue'
import ActionMenu, { type MenuItem } from '../../components/ActionMenu.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { codeFor, isWritten, SIDES, type CodeForm } from '../code/code-form.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import { addGroup, ownerOf, setInGroup } from './code-edits.ts'
import type { CodeContext } from './code-names.ts'
import type { CodePart } from './code-selection.ts'
import ScriptEditor from './ScriptEditor.vue'
import { focusAdded } from '../fields/focus-added.ts'

/** The scripts of the selected step, and links to the other code that applies to it. */
const props = defineProps<{ context: CodeContext }>()
const emit = defineEmits<{ open: [part: CodePart] }>()
const { t } = useText()
const code = computed(() => codeFor(props.context.form, props.context.scenario))
const path = computed(() => `steps[${String(props.context.selected)}]`)
const everySide = computed(() => SIDES.find((side) => isWritten(code.value[side])))

function open(key: CodePart['key'], field: keyof CodeForm): void {
  const { form, scenario } = props.context
  emit('open', { key, isOwn: ownerOf(form, scenario, field) !== form })
}

function groups(): MenuItem[] {
  const { form, scenario, step } = props.context
  const others = Object.keys(code.value.groups ?? {}).filter((name) => step.groups?.includes(name) !== true)
  const create = (): void => {
    const name = addGroup(form, ownerOf(form, scenario, 'groups'))
    setInGroup(step, name, true)
    open(`groups.${name}`, 'groups')
  }
  return [
    ...others.map((name) => ({ label: name, run: () => setInGroup(step, name, true) })),
    { label: t('stepCode.newGroup'), focuses: true, run: () => void focusAdded(create) },
  ]
}
</script>

<template>
  <div class="tab">
    <ScriptEditor
      v-for="side in SIDES"
      :key="`${context.place} ${path}.${side}`"
      :context="context"
      :holder="context.step"
      :field="side"
      :path="`${path}.${side}`"
      :title="t(`stepCode.${side}`)"
      :placeholder="t(`stepCode.about.${side}`)"
    />
  </div>
  <footer data-testid="other-code">
    <span v-if="isWritten(code.shared) || everySide || context.step.groups?.length" class="dim">{{
      t('stepCode.also')
    }}</span>
    <button v-if="isWritten(code.shared)" type="button" class="link" @click="open('shared', 'shared')">
      {{ t('stepCode.part.shared') }}
    </button>
    <button v-if="everySide" type="button" class="link" @click="open('every', everySide)">
      {{ t('stepCode.part.every') }}
    </button>
    <span v-for="name in context.step.groups" :key="name" class="group">
      <button type="button" class="link" @click="open(`groups.${name}`, 'groups')">{{ name }}</button>
      <IconButton
        icon="close"
        :label="t('stepCode.leaveGroup', { name })"
        @click="setInGroup(context.step, name, false)"
      />
    </span>
    <span class="add"><ActionMenu opener="text" :label="t('stepCode.joinGroup')" :items="groups" /></span>
    <FieldProblem class="problem" :path="`${path}.groups`" />
  </footer>
</template>

<style scoped>
.tab {
  display: flex;
  flex: 1;
  flex-direction: column;
  min-height: 0;
  overflow-y: auto;
}
footer {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  align-items: center;
  gap: 0 14px;
  padding: 3px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
footer :deep(button) {
  min-height: 24px;
}
.group {
  display: inline-flex;
  align-items: center;
}
.group > :last-child {
  width: 24px;
  height: 24px;
}
.add {
  margin-left: auto;
}
footer .problem {
  width: 100%;
  margin: 0 0 4px;
}
</style>
