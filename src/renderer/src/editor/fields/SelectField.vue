<script setup lang="ts" generic="Value extends string">
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'

/** A drop-down list with a visible label. */
defineProps<{ label: string; options: readonly { value: Value; label: string }[] }>()
const chosen = defineModel<Value>({ required: true })
</script>

<template>
  <LabelledControl :label="label"><ChoiceSelect v-model="chosen" :options="options" :label="label" /></LabelledControl>
</template>
