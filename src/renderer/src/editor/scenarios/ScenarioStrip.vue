<script setup lang="ts">
import { RadioGroupItem, RadioGroupRoot } from 'reka-ui'
import { computed } from 'vue'
import ActionMenu from '../../components/ActionMenu.vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { addScenario, duplicateScenario, removeScenario, renameScenario, type ScenariosForm } from './scenario-form.ts'

/** Selects and renames the scenario that the editor shows. A dot marks a scenario with a problem. */
const props = defineProps<{ form: ScenariosForm; pathOf: (name: string) => string }>()
const selected = defineModel<number>('selected', { required: true })
const { problemAt, problemsAt, touch } = useFieldProblems()
const { t, messageText } = useText()
const value = computed({ get: () => String(selected.value), set: (index) => (selected.value = Number(index)) })
const name = computed({
  get: () => props.form.scenarios[selected.value]?.name ?? '',
  set: (text) => renameScenario(props.form, selected.value, text),
})
const path = computed(() => `task.${props.pathOf(name.value)}`)
/** What is wrong with the name itself. Other problems of the scenario are shown at its fields. */
const problem = computed(() => messageText(problemsAt(path.value).find((found) => `task.${found.path}` === path.value)))
const menu = computed(() => [
  { label: t('steps.duplicate'), run: () => (selected.value = duplicateScenario(props.form, selected.value)) },
  { label: t('editor.remove'), danger: true, disabled: props.form.scenarios.length < 2, run: remove },
])

function remove(): void {
  removeScenario(props.form, selected.value)
  selected.value = Math.max(Math.min(selected.value, props.form.scenarios.length - 1), 0)
}
</script>

<template>
  <section class="strip" :aria-label="t('scenarios.title')">
    <RadioGroupRoot
      v-model="value"
      class="scenarios"
      orientation="horizontal"
      :aria-label="t('scenarios.shown')"
      data-testid="scenario-strip"
    >
      <RadioGroupItem v-for="(scenario, i) in form.scenarios" :key="i" :value="String(i)" class="scenario">
        <span class="truncate">{{ scenario.name || t('scenarios.unnamed') }}</span>
        <i v-if="problemAt(`task.${pathOf(scenario.name)}`)" class="bad" role="img" :aria-label="t('editor.hasProblem')"
          >●</i
        >
      </RadioGroupItem>
    </RadioGroupRoot>
    <button type="button" class="link" data-testid="add-scenario" @click="selected = addScenario(form)">
      {{ t('scenarios.add') }}
    </button>
    <div class="grow" />
    <div class="name">
      <span class="dim" aria-hidden="true">{{ t('steps.name') }}</span>
      <input
        v-model="name"
        class="text-box"
        type="text"
        spellcheck="false"
        autocomplete="off"
        data-path="scenario.name"
        :aria-label="t('scenarios.name')"
        :aria-invalid="problem !== ''"
        @blur="touch(path)"
      />
    </div>
    <ActionMenu :label="t('steps.moreOf', { name })" :items="() => menu" />
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
  </section>
</template>

<style scoped>
.strip {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px 12px;
  flex: none;
  margin-bottom: 14px;
}
.scenarios {
  display: flex;
  gap: 4px;
  min-width: 0;
  padding: 2px;
  margin: -2px;
  overflow-x: auto;
  scrollbar-width: none;
}
.scenario {
  display: flex;
  align-items: center;
  gap: 6px;
  flex: none;
  max-width: 200px;
  height: 30px;
  padding: 0 12px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-control);
  color: var(--text-2);
}
.scenario:hover {
  color: var(--text);
}
.scenario[data-state='checked'] {
  border-color: var(--accent);
  background: var(--surface);
  color: var(--text);
  font-weight: 600;
}
i {
  font-style: normal;
  font-size: 9px;
}
.link {
  flex: none;
  font-weight: 550;
}
.grow {
  flex: 1;
}
p {
  flex-basis: 100%;
  font-size: 12px;
  text-align: right;
}
.name {
  display: flex;
  align-items: center;
  gap: 8px;
}
</style>
