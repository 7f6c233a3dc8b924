<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import { awaitableBy, type ScenarioForm, type ScenariosForm } from './scenario-form.ts'

/** Chooses the scenarios that must have ended before this one begins. */
const props = defineProps<{ form: ScenariosForm; scenario: ScenarioForm }>()
const { t } = useText()
const names = computed(() => [...new Set([...awaitableBy(props.form, props.scenario), ...props.scenario.after])])
</script>

<template>
  <fieldset v-if="names.length > 0">
    <legend>{{ t('scenarios.after') }}</legend>
    <div>
      <label v-for="name in names" :key="name">
        <input v-model="scenario.after" type="checkbox" :value="name" />{{ name }}
      </label>
    </div>
    <FieldProblem path="load.after" />
  </fieldset>
</template>

<style scoped>
fieldset {
  grid-column: 1 / -1;
  min-width: 0;
  margin: 0;
  padding: 0;
  border: 0;
}
legend {
  margin-bottom: 5px;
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
label {
  display: flex;
  align-items: center;
  gap: 4px;
  min-height: 24px;
  overflow-wrap: anywhere;
}
input {
  accent-color: var(--accent);
}
</style>
