<script setup lang="ts">
import { reactive, shallowRef, useTemplateRef, watch } from 'vue'
import { bytes } from '../../../../shared/format.ts'
import { MAX_BODY_BYTES } from '../../../../shared/task/schema/parts/body-schema.ts'
import type { UploadSpec } from '../../../../shared/task/task.ts'
import FilePicker from '../../components/FilePicker.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import { base64Of, bytesIn } from '../fields/file-base64.ts'
import LargeFile from './LargeFile.vue'
import type { PartRow } from './request-form.ts'
import RowPath from './RowPath.vue'
import { focusAdded } from '../fields/focus-added.ts'

/** The parts of a multipart form: texts and files. */
const props = defineProps<{ parts: PartRow[] }>()
const { t } = useText()
const picker = useTemplateRef<{ open: () => void }>('picker')
/** Chosen files that are too large to be stored in the task. */
const large = shallowRef<File[]>([])
watch(
  () => props.parts,
  () => (large.value = []),
)

/** Text fields whose file name and content type are shown although they are empty. */
const detailed = reactive(new Set<PartRow>())

function isFile({ base64, file, upload, filename, contentType }: PartRow): boolean {
  return base64 !== null || file !== undefined || upload !== undefined || filename !== '' || contentType !== ''
}

function addText(): void {
  const name = `field${String(props.parts.length + 1)}`
  props.parts.push({ name, value: '', base64: null, filename: '', contentType: '' })
}
function addRowFile(): void {
  props.parts.push({ name: 'file', value: '', base64: null, file: '', filename: '', contentType: '' })
}
function addUpload(file: File, upload: UploadSpec): void {
  props.parts.push({ name: 'file', value: '', base64: null, upload, filename: file.name, contentType: file.type })
  large.value = large.value.filter((other) => other !== file)
}
async function addFiles(files: File[]): Promise<void> {
  large.value = files.filter(({ size }) => size > MAX_BODY_BYTES)
  for (const file of files.filter(({ size }) => size <= MAX_BODY_BYTES)) {
    const base64 = await base64Of(file)
    props.parts.push({ name: 'file', value: '', base64, filename: file.name, contentType: file.type })
  }
}
</script>

<template>
  <div class="parts">
    <div v-for="(part, i) in parts" :key="i" class="part">
      <TextField
        v-model="part.name"
        hide-label
        mono
        :path="`request.multipart[${i}].name`"
        :label="t('body.field')"
        :placeholder="t('body.field')"
      />
      <RowPath v-if="part.file !== undefined" v-model="part.file" hide-label :path="`request.multipart[${i}].file`" />
      <TextField
        v-else-if="part.base64 === null && !part.upload"
        v-model="part.value"
        hide-label
        mono
        variables
        :path="`request.multipart[${i}].value`"
        :label="t('editor.value')"
        :placeholder="t('editor.value')"
      />
      <span v-else class="bytes truncate dim" :title="part.upload?.path">{{
        bytes(part.upload?.bytes ?? bytesIn(part.base64 ?? ''))
      }}</span>
      <template v-if="isFile(part) || detailed.has(part)">
        <TextField
          v-model="part.filename"
          hide-label
          mono
          variables
          :path="`request.multipart[${i}].filename`"
          :label="t('body.filename')"
          :placeholder="t('body.filename')"
          @focusin="detailed.add(part)"
        />
        <TextField
          v-model="part.contentType"
          hide-label
          mono
          :path="`request.multipart[${i}].contentType`"
          :label="t('body.type')"
          :placeholder="t('body.type')"
          @focusin="detailed.add(part)"
        />
      </template>
      <button
        v-else
        type="button"
        class="link more"
        :title="t('body.details')"
        :aria-label="t('body.details')"
        @click="detailed.add(part)"
      >
        …
      </button>
      <IconButton class="remove" icon="close" :label="t('editor.remove')" @click="parts.splice(i, 1)" />
    </div>
    <LargeFile v-for="file in large" :key="file.name" :name="file.name" @found="addUpload(file, $event)" />
    <div class="add">
      <button type="button" class="link" data-path="request.multipart" @click="focusAdded(addText)">
        {{ t('body.addText') }}
      </button>
      <button type="button" class="link" @click="picker?.open()">{{ t('body.addFile') }}</button>
      <button type="button" class="link" @click="focusAdded(addRowFile)">{{ t('body.addRowFile') }}</button>
    </div>
    <FilePicker
      ref="picker"
      multiple
      :aria-label="t('body.addFile')"
      data-testid="part-file"
      @choose="focusAdded(() => addFiles($event))"
    />
  </div>
</template>

<style scoped>
.parts {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: 6px;
}
.part {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) 24px 28px;
  gap: 6px 8px;
  align-items: start;
}
.bytes {
  padding: 6px 10px;
}
.add {
  display: flex;
  flex-wrap: wrap;
  gap: 4px 16px;
}
.add .link {
  font-weight: 550;
}
.part > :nth-child(3) {
  grid-column: 1;
}
.part > .link.more {
  grid-area: 1 / 3;
  height: 28px;
}
.remove {
  grid-area: 1 / 4;
}
</style>
