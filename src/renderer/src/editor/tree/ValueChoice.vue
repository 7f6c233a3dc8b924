<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'

/** Chooses a variable such as `step.item`, or a field of an extracted one: `step.item.price`. */
defineProps<{ options: { value: string; label: string }[]; label: string; path: string }>()
const name = defineModel<string>({ required: true })
const { t } = useText()
const owner = computed({
  get: () => /^step\.[^.]+/.exec(name.value)?.[0] ?? name.value,
  set: (chosen) => (name.value = chosen),
})
const field = computed({
  get: () => name.value.slice(owner.value.length + 1),
  set: (text) => (name.value = text.trim() === '' ? owner.value : `${owner.value}.${text.trim()}`),
})
</script>

<template>
  <LabelledControl :label="label">
    <ChoiceSelect v-model="owner" :data-path="path" :options="options" :label="label" />
  </LabelledControl>
  <TextField
    v-if="owner.startsWith('step.')"
    v-model="field"
    bare
    mono
    :path="`${path}.field`"
    :label="t('tree.field')"
  />
</template>
