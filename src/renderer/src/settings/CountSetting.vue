<script setup lang="ts">
import { AppError } from '../../../shared/errors.ts'
import { count } from '../../../shared/format.ts'
import { parseDecimal } from '../../../shared/quantity.ts'
import { useText } from '../locales/use-text.ts'
import { withFields } from '../stores/settings-document.ts'
import { useSettings } from '../stores/settings.ts'
import TextSetting from './TextSetting.vue'

/** A setting that is a whole number. If the least is 1, it may also be empty. */
const {
  path,
  least = 1,
  most,
} = defineProps<{ label: string; path: string; value: number | null; least?: 0 | 1; most: number }>()
const [store, { t }] = [useSettings(), useText()]

async function save(text: string): Promise<void> {
  const number = text.trim() === '' && least === 1 ? null : (parseDecimal(text.trim()) ?? NaN)
  if (number !== null && !(Number.isInteger(number) && number >= least && number <= most))
    throw new AppError('bad-input', t('settings.countWrong', { least, most: count(most) }))
  await store.change(withFields({}, { [path]: number }))
}
</script>

<template>
  <TextSetting narrow :label="label" :path="path" :value="value === null ? '' : count(value)" :save="save" />
</template>
