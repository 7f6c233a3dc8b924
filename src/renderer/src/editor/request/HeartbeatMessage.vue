<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../../locales/use-text.ts'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { SENT_FIELDS, type BeatForm } from './heartbeat-form.ts'

/** A message of a heartbeat, with its format. `at`: the path of the object that has it. */
defineProps<{ at: string; label: string; placeholder: string }>()
const message = defineModel<BeatForm>({ required: true })
const { t } = useText()
const kinds = computed(() =>
  (['text', 'hex', 'base64'] as const).map((value) => ({ value, label: t(`message.${value}`) })),
)
</script>

<template>
  <TextField
    :model-value="message.text ?? ''"
    mono
    variables
    :path="`${at}.${SENT_FIELDS[message.as]}`"
    :label="label"
    :placeholder="placeholder"
    @update:model-value="message = { ...message, text: $event || null }"
  />
  <SelectField
    :model-value="message.as"
    :options="kinds"
    :label="t('heartbeat.format', { name: label })"
    @update:model-value="message = { ...message, as: $event }"
  />
</template>
