<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import FilePicker from '../../components/FilePicker.vue'
import { readClipboard } from '../../composables/export-text.ts'
import { useText } from '../../locales/use-text.ts'
import { useNotices } from '../../stores/notices.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { base64Of } from '../fields/file-base64.ts'
import { roughText } from '../../../../shared/text-encoding.ts'

/**
 * Reads a certificate or key as PEM text from a file or the clipboard. With `binary`, it stores the file's bytes as
 * base64 instead. Keys are never shown again.
 */
const props = defineProps<{ label: string; path: string; secret?: boolean; binary?: boolean; none: string }>()
const pem = defineModel<string | undefined>({ required: true })
const { problemAt, touch } = useFieldProblems()
const { t, messageText } = useText()
const notices = useNotices()
const picker = useTemplateRef<{ open: () => void }>('picker')
const isSet = computed(() => (pem.value ?? '') !== '')
const state = computed(() => {
  if (!isSet.value) return props.none
  return t(props.secret ? 'pem.setSecret' : 'pem.set', { n: pem.value?.match(/-----BEGIN/g)?.length ?? 1 })
})
const problem = computed(() => problemAt(props.path))

async function read([file]: File[]): Promise<void> {
  if (file !== undefined) pem.value = props.binary ? await base64Of(file) : roughText(await file.bytes())
  touch(props.path)
}
async function paste(): Promise<void> {
  const text = await readClipboard()
  if (text === null) notices.show({ level: 'info', text: t('pem.clipboard') })
  else if (text !== '') pem.value = text
  touch(props.path)
}
</script>

<template>
  <div class="pem">
    <span class="label">{{ label }}</span>
    <span :class="{ dim: !isSet }">{{ state }}</span>
    <span class="actions">
      <button type="button" class="link" :data-path="path" @click="picker?.open()">{{ t('pem.choose') }}</button>
      <button v-if="!binary" type="button" class="link" @click="paste">{{ t('pem.paste') }}</button>
      <button v-if="isSet" type="button" class="link" @click="pem = ''">{{ t('editor.remove') }}</button>
    </span>
    <FilePicker
      ref="picker"
      :accept="binary ? '.pfx,.p12' : '.pem,.crt,.cer,.key'"
      :aria-label="label"
      @choose="read"
    />
    <p v-if="problem" class="bad" role="alert">{{ messageText(problem) }}</p>
  </div>
</template>

<style scoped>
.pem {
  display: grid;
  grid-template-columns: 150px minmax(0, 1fr) auto;
  gap: 4px 12px;
  align-items: baseline;
  position: relative;
}
.label {
  font-size: 12px;
  color: var(--text-2);
}
.actions {
  display: flex;
  gap: 12px;
}
p {
  grid-column: 2 / 4;
  font-size: 12px;
  line-height: 16px;
}
</style>
