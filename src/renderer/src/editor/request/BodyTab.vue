<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import { bytes } from '../../../../shared/format.ts'
import { MAX_BODY_BYTES } from '../../../../shared/task/schema/parts/body-schema.ts'
import type { UploadSpec } from '../../../../shared/task/task.ts'
import FilePicker from '../../components/FilePicker.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import CodeEditor from '../code/CodeEditor.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import { formatJson, jsonFault, looksLikeJson, withoutComma } from '../fields/json-text.ts'
import PairTable from '../fields/PairTable.vue'
import { base64Of, bytesIn } from '../fields/file-base64.ts'
import LargeFile from './LargeFile.vue'
import MultipartRows from './MultipartRows.vue'
import { setBodyKind, type RequestForm } from './request-form.ts'
import RowPath from './RowPath.vue'

/** Edits the request body as text, form, multipart or file. Switching the type keeps the input for the others. */
const props = defineProps<{ request: RequestForm }>()
const { t } = useText()
const kind = computed({ get: () => props.request.bodyKind, set: (chosen) => setBodyKind(props.request, chosen) })
const kinds = computed(() =>
  (['text', 'form', 'multipart', 'file'] as const).map((value) => ({ value, label: t(`body.${value}`) })),
)

// Body as text. JSON is highlighted, and its first syntax error is shown.
const json = computed(() => looksLikeJson(props.request.body))
const fault = computed(() => (json.value ? jsonFault(props.request.body) : null))
const note = computed(() => {
  if (props.request.body === '') return ''
  if (!json.value) return t('editor.plainText')
  if (fault.value === null) return t('editor.validJson')
  return t(fault.value.kind === 'comma' ? 'editor.jsonComma' : 'editor.jsonFault', { line: fault.value.line })
})
const size = computed(() => bytes(new TextEncoder().encode(props.request.body).length))
const lacksType = computed(
  () => !props.request.headers.some(({ name }) => name.trim().toLowerCase() === 'content-type'),
)

// Adds a Content-Type header when the user starts to type JSON, as other tools do. The user can remove it.
watch(
  () => [props.request, kind.value === 'text' && json.value] as const,
  ([request, isJson], [before, wasJson]) => {
    if (request === before && isJson && !wasJson && lacksType.value) addType()
  },
)

function removeComma(): void {
  if (fault.value !== null) props.request.body = withoutComma(props.request.body, fault.value)
}
function addType(): void {
  props.request.headers.push({ name: 'Content-Type', value: 'application/json' })
}

// Body from a file, which is sent byte for byte.
const picker = useTemplateRef<{ open: () => void }>('picker')
const fileName = ref('')
/** The name of a chosen file that is too large to be stored in the task. */
const large = ref('')
watch(
  () => props.request,
  () => ([fileName.value, large.value] = ['', '']),
)

function removeFile(): void {
  props.request.bodyBase64 = null
  delete props.request.upload
}
function setUpload(upload: UploadSpec): void {
  Object.assign(props.request, { bodyBase64: null, upload })
  large.value = ''
}
async function read([file]: File[]): Promise<void> {
  if (file === undefined) return
  large.value = file.size > MAX_BODY_BYTES ? file.name : ''
  if (large.value !== '') return
  props.request.bodyBase64 = await base64Of(file)
  fileName.value = file.name
}
</script>

<template>
  <div class="kind">
    <SegmentedControl v-model="kind" :options="kinds" :label="t('body.kind')" />
    <span class="dim">{{ request.bodyKind === 'text' ? '' : t(`body.note.${request.bodyKind}`) }}</span>
  </div>
  <template v-if="request.bodyKind === 'text'">
    <CodeEditor
      v-model="request.body"
      path="request.body"
      :label="t('editor.body')"
      :problems="fault ? [{ line: fault.line, message: note }] : []"
      :placeholder="t('editor.noBody')"
    />
    <footer v-if="note">
      <span :class="fault ? 'warn' : 'dim'">{{ note }}</span>
      <button v-if="fault?.kind === 'comma'" type="button" class="link" @click="removeComma">
        {{ t('editor.fix') }}
      </button>
      <template v-else-if="json && !fault">
        <button type="button" class="link" @click="request.body = formatJson(request.body)">
          {{ t('editor.format') }}
        </button>
        <button v-if="lacksType" type="button" class="link" @click="addType">{{ t('body.addType') }}</button>
      </template>
      <span class="dim size">{{ size }}</span>
    </footer>
    <FieldProblem class="problem" path="request.body" />
  </template>
  <div v-else class="rows">
    <PairTable
      v-if="request.bodyKind === 'form'"
      v-model="request.form"
      path="request.form"
      :name-label="t('body.field')"
    />
    <template v-else-if="request.bodyKind === 'multipart'">
      <MultipartRows :parts="request.parts" />
      <FieldProblem path="request.multipart" />
    </template>
    <template v-else>
      <div class="file">
        <span v-if="request.bodyBase64 !== null"
          >{{ fileName || t('body.bytes') }} <small class="dim">{{ bytes(bytesIn(request.bodyBase64)) }}</small></span
        >
        <span v-else-if="request.upload"
          >{{ request.upload.path }} <small class="dim">{{ bytes(request.upload.bytes) }}</small></span
        >
        <span v-else class="dim">{{ t('body.noFile') }}</span>
        <button type="button" class="link" data-path="request.bodyBase64" @click="picker?.open()">
          {{ t('pem.choose') }}
        </button>
        <button v-if="request.bodyBase64 !== null || request.upload" type="button" class="link" @click="removeFile">
          {{ t('editor.remove') }}
        </button>
        <FilePicker ref="picker" :aria-label="t('body.file')" data-testid="body-file" @choose="read" />
      </div>
      <RowPath
        v-if="request.bodyBase64 === null && !request.upload"
        v-model="request.bodyFile"
        class="row-path"
        path="request.bodyFile"
      />
      <LargeFile v-if="large" :key="large" :name="large" @found="setUpload" />
      <FieldProblem path="request.bodyBase64" />
    </template>
  </div>
</template>

<style scoped>
.kind {
  display: flex;
  align-items: center;
  gap: 12px;
  flex: none;
  padding: 12px 14px 0;
  font-size: 12px;
}
footer {
  display: flex;
  gap: 12px;
  flex: none;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
.size {
  margin-left: auto;
}
.problem {
  margin: 0;
  padding: 0 14px 8px;
}
.rows {
  flex: 1;
  padding: 12px 14px;
  overflow: auto;
}
.file {
  position: relative;
  display: flex;
  align-items: baseline;
  gap: 12px;
}
.row-path {
  margin-top: 14px;
}
.file ~ p {
  margin-top: 8px;
  font-size: 12px;
}
</style>
