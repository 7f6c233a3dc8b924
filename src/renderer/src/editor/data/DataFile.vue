<script setup lang="ts">
import { computed, ref } from 'vue'
import { DELIMITERS, type Delimiter } from '../../../../shared/csv.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { bytes, count } from '../../../../shared/format.ts'
import { dataPath } from '../../../../shared/task/data/data-text.ts'
import { isEncodingProblem, type Encoding } from '../../../../shared/text-encoding.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import FieldFrame from '../../components/FieldFrame.vue'
import IconButton from '../../components/IconButton.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import VariableName from '../fields/VariableName.vue'
import { canDecode, canReread, reread, rewrite } from './attached-files.ts'
import { isUnread, MODES, previewRows, type Chosen, type DataRow } from './data-form.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { useRename } from '../fields/use-rename.ts'
import EncodingSelect from './EncodingSelect.vue'
import NewRow from './NewRow.vue'
import RowUse from './RowUse.vue'
import RowFiles from './RowFiles.vue'

/** One data file: its name, which row each iteration uses, how it is parsed, and its first rows. */
const props = defineProps<{
  row: DataRow
  /** For the task of a project: saves it, and shows what is then read from its files. */
  readInProject?: (() => Promise<void>) | undefined
}>()
defineEmits<{ remove: [] }>()
const { t, messageText, fieldText } = useText()
const { problemAt, touch } = useFieldProblems()
const rename = useRename()
const PREVIEW_ROWS = 50
/** Size of the largest file whose rows can be edited here, in characters. */
const MAX_EDITED = 100_000
const DELIMITER_NAMES = { ',': 'comma', ';': 'semicolon', '\t': 'tab', '|': 'bar' } as const

const path = computed(() => dataPath(props.row.name))
const fileName = computed(() => props.row.file.replace(/^.*[/\\]/, ''))
const size = computed(() =>
  t('data.size', {
    n: props.row.rows,
    rows: count(props.row.rows),
    columns: props.row.columns.length,
    bytes: bytes(props.row.bytes ?? props.row.content?.length ?? null),
  }),
)
const modes = computed(() => MODES.map((value) => ({ value, label: t(`data.mode.${value}`) })))

// Options for parsing the file. Each change parses it again.
const isCsv = computed(() => props.row.format === 'csv')
/** Why the file cannot be read with the chosen options. */
const problem = ref('')
const delimiters = computed(() =>
  DELIMITERS.map((value) => ({ value, label: t(`data.delimiter.${DELIMITER_NAMES[value]}`) })),
)
const delimiter = computed<Delimiter>({
  get: () => props.row.delimiter ?? ',',
  set: (chosen) => readAgain({ delimiter: chosen }),
})
/** Without its bytes, only a project can read a file again. */
const hasEncoding = computed(
  () =>
    canDecode(props.row) ||
    (props.readInProject !== undefined &&
      !props.row.waiting &&
      (isUnread(props.row) || props.row.encoding?.startsWith('utf') === false)),
)
/** The project is reading the file. */
const isAwaited = ref(false)
/** Why the file has no rows. */
const unread = computed(() => {
  if (props.row.typed) return messageText(props.row.typed.problem)
  if (props.row.waiting) return explained(props.row.waiting.problem)
  if (!isUnread(props.row) || isAwaited.value) return ''
  const encoding = (props.row.encoding ?? 'utf-8').toUpperCase()
  return props.readInProject
    ? `${t('data.otherEncoding', { name: fileName.value, encoding })} ${t('data.pickEncoding')}`
    : t('data.unread')
})
const firstRows = computed(() =>
  (['names', 'values'] as const).map((value) => ({ value, label: t(`data.firstRow.${value}`) })),
)
/** If the first row holds values, the columns get generated names. */
const firstRow = computed<'names' | 'values'>({
  get: () => (props.row.isHeadless ? 'values' : 'names'),
  set: (holds) =>
    readAgain(
      holds === 'names'
        ? { columns: undefined, header: undefined }
        : { columns: props.row.columns.map((_, i) => `column${i + 1}`), header: false },
    ),
})

/** Stored rows are already trimmed or not, so the choice lasts only while their file can be read again. */
const canTrim = computed(() => isCsv.value && (props.row.content === null || canReread(props.row)))
const TRIMS = { auto: undefined, on: true, off: false }
const trims = computed(() =>
  (['auto', 'on', 'off'] as const).map((value) => ({ value, label: t(`data.trim.${value}`) })),
)
const trim = computed<keyof typeof TRIMS>({
  get: () => trims.value.find(({ value }) => TRIMS[value] === props.row.trim)!.value,
  set(chosen) {
    if (props.row.content !== null || props.row.waiting) readAgain({ trim: TRIMS[chosen] })
    if (problem.value === '') props.row.trim = TRIMS[chosen]
  },
})

function nameColumns(event: Event): void {
  readAgain({ columns: (event.target as HTMLInputElement).value.split(',').map((column) => column.trim()) })
}
function readAgain(chosen: Chosen): void {
  const refused = reread(props.row, chosen)
  problem.value = refused === null ? '' : explained(refused)
}
function explained(found: Problem): string {
  if (found.messages?.message?.key === 'data.spaces') return `${fieldText(found, 'message')} ${t('data.pickTrim')}`
  return isEncodingProblem(found) ? `${fieldText(found, 'message')} ${t('data.pickEncoding')}` : messageText(found)
}
async function chooseEncoding(encoding: Encoding): Promise<void> {
  if (canDecode(props.row)) return readAgain({ encoding })
  Object.assign(props.row, { encoding, content: null, hash: null, bytes: null, rows: 0, columns: [], header: null })
  isAwaited.value = true
  await props.readInProject?.().finally(() => (isAwaited.value = false))
}

const isEditing = ref(false)
/** The last valid text as it was typed. It is shown as long as the rows are those that it has given. */
const lastTyped = ref<{ text: string; content: string | null }>()
/** The rows as text, while they are being edited. */
const edited = computed(() => {
  const { typed, content } = props.row
  if (typed) return typed.text
  return !isEditing.value ? null : lastTyped.value?.content === content ? lastTyped.value.text : content
})
const canEdit = computed(() => (props.row.content?.length ?? Infinity) <= MAX_EDITED)
function edit(event: Event): void {
  const text = (event.target as HTMLTextAreaElement).value
  const refused = rewrite(props.row, text)
  isEditing.value = true
  if (refused === null) lastTyped.value = { text, content: props.row.content }
  else props.row.typed = { text, problem: refused }
}
function toggleEditing(): void {
  isEditing.value = edited.value === null
  props.row.typed = undefined
}

/** The secret columns for which the task has only masks. */
const lacking = computed(() => {
  const found = problemAt(path.value)
  return found?.messages?.message?.key === 'mask.columns' ? (found.value ?? '').split(', ') : []
})

const preview = computed(() => previewRows(props.row, PREVIEW_ROWS))
/** The opening braces of a variable, for the hint on how to use a column. */
const BRACES = '{{'
</script>

<template>
  <section class="file" :aria-label="row.file" data-testid="data-entry">
    <header>
      <b class="truncate" :title="row.file">{{ fileName }}</b>
      <span class="dim">{{ isUnread(row) ? '' : size }}</span>
      <IconButton icon="close" :label="t('data.remove', { name: row.name })" @click="$emit('remove')" />
    </header>
    <div class="fields">
      <TextField
        :model-value="row.name"
        mono
        bare
        :path="row.waiting ? `${path}.name` : path"
        :label="t('data.name')"
        @update:model-value="rename(row, $event)"
      />
      <LabelledControl :label="t('data.mode')">
        <ChoiceSelect v-model="row.mode" :options="modes" :label="t('data.mode')" data-testid="data-mode" />
      </LabelledControl>
      <LabelledControl v-if="isCsv && row.content !== null" :label="t('data.delimiter')">
        <ChoiceSelect v-model="delimiter" :options="delimiters" :label="t('data.delimiter')" />
      </LabelledControl>
      <EncodingSelect
        v-if="hasEncoding"
        class="encoding"
        :encoding="row.encoding"
        :path="`${path}.encoding`"
        @choose="chooseEncoding"
      />
      <LabelledControl v-if="isCsv && canReread(row)" :label="t('data.firstRow')">
        <ChoiceSelect
          v-model="firstRow"
          :options="firstRows"
          :label="t('data.firstRow')"
          data-testid="data-first-row"
        />
      </LabelledControl>
      <SelectField v-if="canTrim" v-model="trim" :options="trims" :label="t('data.trim')" />
      <FieldFrame v-if="row.isHeadless" class="names" :label="t('data.columns')">
        <input
          class="mono"
          type="text"
          spellcheck="false"
          autocomplete="off"
          :value="row.columns.join(', ')"
          data-testid="data-columns"
          @change="nameColumns"
        />
      </FieldFrame>
    </div>
    <RowUse :row="row" @click="touch(path)" />
    <p class="dim">
      {{ t(`data.note.${row.mode}`)
      }}<template v-if="row.content === null && !hasEncoding && !row.waiting">
        {{ t('data.byPath', { path: row.file }) }}</template
      >
    </p>
    <p
      v-if="problem || unread"
      :class="problem || hasEncoding || row.waiting || row.typed ? 'bad' : 'warn'"
      role="alert"
    >
      {{ problem || unread }}
    </p>
    <FieldProblem v-if="!row.waiting && !row.typed" :path="path" />
    <FieldProblem v-if="!problemAt(path)" :path="`${path}.mode`" />
    <textarea
      v-if="edited !== null"
      class="text-box mono"
      spellcheck="false"
      autocomplete="off"
      wrap="off"
      :value="edited"
      :rows="Math.min(16, edited.split('\n').length + 2)"
      :aria-label="t('data.rowsOf', { name: row.name })"
      :data-path="`${path}.content`"
      data-testid="data-rows"
      @input="edit"
    />
    <div v-else-if="row.columns.length > 0" class="scroll" tabindex="0" role="group" :aria-label="t('data.preview')">
      <table class="table mono">
        <thead>
          <tr>
            <th v-for="column in row.columns" :key="column" scope="col" :class="{ lacking: lacking.includes(column) }">
              <span v-if="lacking.includes(column)" class="bad" role="img" :aria-label="t('data.noValues')">✕ </span>
              <VariableName :name="`${row.name}.${column}`" />
            </th>
          </tr>
        </thead>
        <tbody>
          <tr v-for="(cells, i) in preview" :key="i">
            <td
              v-for="(cell, j) in cells"
              :key="j"
              class="truncate"
              :class="{ lacking: lacking.includes(row.columns[j]!) }"
              :title="cell"
            >
              {{ cell }}
            </td>
          </tr>
        </tbody>
      </table>
    </div>
    <NewRow v-if="row.content !== null && edited === null" :row="row" />
    <footer v-if="row.columns.length > 0">
      <span class="dim">{{ t('data.use', { braces: BRACES }) }}</span>
      <button v-if="canEdit" type="button" class="link" data-testid="edit-rows" @click="toggleEditing">
        {{ t(edited === null ? 'data.editRows' : 'data.endEditing') }}
      </button>
    </footer>
    <p v-if="!isCsv" class="dim">{{ t('data.wholeRow') }} <VariableName :name="`json ${row.name}`" /></p>
    <RowFiles :row="row" />
  </section>
</template>

<style scoped>
.file {
  display: flex;
  flex-direction: column;
  gap: 8px;
  padding-bottom: 4px;
}
header {
  display: flex;
  align-items: center;
  gap: 8px;
  height: 28px;
  margin-right: -6px;
}
header b {
  font-weight: 600;
}
header .dim {
  flex: 1;
  font-size: 12px;
  white-space: nowrap;
}
.fields {
  display: grid;
  grid-template-columns: minmax(120px, 1fr) minmax(150px, 1.2fr) repeat(2, minmax(110px, 1fr));
  gap: 12px;
  align-items: start;
}
.fields :deep(.trigger) {
  width: 100%;
}
.encoding {
  grid-column: span 2;
}
.names {
  grid-column: span 3;
}
p {
  font-size: 12px;
  line-height: 16px;
}
textarea {
  height: auto;
  padding: 8px 10px;
  line-height: 18px;
  resize: vertical;
}
footer {
  display: flex;
  justify-content: space-between;
  gap: 16px;
  font-size: 12px;
}
footer .link {
  flex: none;
}
.scroll {
  position: relative;
  max-height: 260px;
  border: 1px solid var(--border);
  border-radius: var(--radius-control);
  overflow: auto;
}
.table th {
  padding-top: 6px;
}
.table :is(th, td) {
  padding-right: 16px;
  text-align: left;
}
.table :is(th, td):first-child {
  padding-left: 12px;
}
.table td {
  max-width: 240px;
  color: var(--text-2);
}
.table .lacking {
  background: color-mix(in srgb, var(--bad) 12%, var(--surface));
}
</style>
