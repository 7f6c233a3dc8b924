<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from './ChoiceSelect.vue'
import { useText } from '../locales/use-text.ts'
import { useEnvironments } from '../stores/environments.ts'

/**
 * Chooses the environment for runs and for *Try once*. It is hidden while there is none to choose. With a model, it shows
 * that environment instead of the one that was chosen last.
 */
const props = defineProps<{ modelValue?: string }>()
const emit = defineEmits<{ 'update:modelValue': [name: string] }>()
const store = useEnvironments()
const { t } = useText()
const shown = computed(() => props.modelValue ?? store.selected)
/** Values begin with `=`, because a select cannot have an empty value. */
const chosen = computed({
  get: () => `=${shown.value}`,
  set: (value) => emit('update:modelValue', (store.selected = value.slice(1))),
})
const isMissing = computed(() => shown.value !== '' && !store.all.some(({ name }) => name === shown.value))
const options = computed(() => [
  { value: '=', label: t('environments.none') },
  ...store.all.map(({ name }) => ({ value: `=${name}`, label: name })),
  ...(isMissing.value ? [{ value: chosen.value, label: t('environments.missing', { name: shown.value }) }] : []),
])
</script>

<template>
  <span v-if="options.length > 1" class="environment" :class="{ warn: isMissing }" :title="t('environments.forRuns')">
    <ChoiceSelect v-model="chosen" :options="options" :label="t('environments.one')" data-testid="environment-select" />
  </span>
</template>

<style scoped>
.environment {
  display: inline-flex;
  flex: none;
  max-width: 170px;
}
</style>
