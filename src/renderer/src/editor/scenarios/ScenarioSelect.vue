<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import type { ScenarioForm } from './scenario-form.ts'

/** Selects the scenario on the pages that do not show the tree. */
const props = defineProps<{ scenarios: readonly ScenarioForm[] }>()
const selected = defineModel<number>({ required: true })
const { t } = useText()
const value = computed({ get: () => String(selected.value), set: (index) => (selected.value = Number(index)) })
const options = computed(() =>
  props.scenarios.map(({ name, disabled }, i) => ({
    value: String(i),
    label: (name || t('scenarios.unnamed')) + (disabled ? ` (${t('tree.disabled')})` : ''),
  })),
)
</script>

<template>
  <LabelledControl beside class="scenario" :label="t('tree.scenario')">
    <ChoiceSelect v-model="value" :options="options" :label="t('scenarios.shown')" data-testid="scenario-select" />
  </LabelledControl>
</template>

<style scoped>
div.scenario {
  grid-template-columns: max-content minmax(0, 280px);
}
</style>
