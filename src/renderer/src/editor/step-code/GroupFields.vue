<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import AppButton from '../../components/AppButton.vue'
import FieldFrame from '../../components/FieldFrame.vue'
import { useText } from '../../locales/use-text.ts'
import type { ScenariosForm } from '../scenarios/scenario-form.ts'
import { removeGroup, renameGroup, setInGroup, stepsOfOwner, type CodeOwner } from './code-edits.ts'

/** The name of a group, and the steps that are in it. */
const props = defineProps<{ task: ScenariosForm; owner: CodeOwner; name: string }>()
const emit = defineEmits<{ renamed: [name: string]; removed: [] }>()
const { t } = useText()
const input = useTemplateRef<HTMLInputElement>('input')
defineExpose({ focus: () => input.value?.select() })
/** The group keeps its last valid name while this is empty or taken. */
const typed = ref(props.name)
watch(
  () => props.name,
  (name) => typed.value.trim() !== name && (typed.value = name),
)
const problem = computed(() => (typed.value.trim() === props.name.trim() ? '' : t('stepCode.groupNameRule')))
const steps = computed(() =>
  stepsOfOwner(props.task, props.owner).map((step, i) => {
    const scenario = props.owner === props.task && props.task.scenarios.find((one) => one.steps.includes(step))
    return { step, label: (scenario ? `${scenario.name}: ` : '') + (step.name || String(i + 1)) }
  }),
)

function rename(): void {
  const name = typed.value.trim()
  if (renameGroup(props.task, props.owner, props.name, name)) emit('renamed', name)
}

function remove(): void {
  removeGroup(props.task, props.owner, props.name)
  emit('removed')
}
</script>

<template>
  <div class="group">
    <FieldFrame :label="t('stepCode.groupName')" :problem="problem">
      <input
        ref="input"
        v-model="typed"
        type="text"
        spellcheck="false"
        autocomplete="off"
        :aria-invalid="problem !== ''"
        @input="rename"
        @blur="typed = name"
      />
    </FieldFrame>
    <fieldset>
      <legend>{{ t('stepCode.groupSteps') }}</legend>
      <div>
        <label v-for="({ step, label }, i) in steps" :key="i">
          <input
            type="checkbox"
            :checked="step.groups?.includes(name) === true"
            @change="setInGroup(step, name, ($event.target as HTMLInputElement).checked)"
          />{{ label }}
        </label>
      </div>
    </fieldset>
    <AppButton small @click="remove">{{ t('stepCode.removeGroup') }}</AppButton>
  </div>
</template>

<style scoped>
.group {
  display: grid;
  grid-template-columns: minmax(120px, 220px) minmax(0, 1fr) auto;
  gap: 20px;
  align-items: start;
  padding: 12px 14px;
  border-bottom: 1px solid var(--border);
}
fieldset {
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
legend {
  margin-bottom: 6px;
  padding: 0;
  color: var(--text-2);
  font-size: 12px;
}
fieldset > div {
  display: flex;
  flex-wrap: wrap;
  gap: 0 16px;
  max-height: 84px;
  overflow-y: auto;
}
fieldset label {
  display: flex;
  align-items: center;
  gap: 4px;
  min-height: 24px;
  overflow-wrap: anywhere;
}
fieldset input {
  accent-color: var(--accent);
}
</style>
