<script setup lang="ts">
import { computed, reactive } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useRename } from './use-rename.ts'
import { useFieldProblems } from './field-problems.ts'
import type { Pair } from './pairs.ts'

/**
 * Names and values, one pair per row. The last row is always empty, for a new entry.
 * `plain`: values cannot contain variables.
 * `headers`: common header names and values are suggested.
 * `names`: the task uses the rows by their names, so these uses follow a name.
 * The slot is a further field of each row.
 */
const props = defineProps<{ path: string; nameLabel: string; plain?: boolean; headers?: boolean; names?: boolean }>()
const rows = defineModel<Pair[]>({ required: true })
const { problemsAt, warningAt, warningsAt, touch } = useFieldProblems()
const { t, messageText } = useText()
const rename = props.names ? useRename() : null
const shown = computed(() => [...rows.value, { name: '', value: '' }])
const problems = computed(() => problemsAt(props.path))
const warnings = computed(() => warningsAt(props.path))

function change(index: number, part: Partial<Pair>): void {
  if (rename && part.name !== undefined) {
    const row = rows.value[index] ?? reactive({ name: '', value: '' })
    if (index === rows.value.length) rows.value = [...rows.value, row]
    return rename(row, part.name)
  }
  const next = shown.value.map((row, i) => (i === index ? { ...row, ...part } : row))
  rows.value = next.filter((row, i) => i < rows.value.length || row.name !== '' || row.value !== '')
}
function remove(index: number): void {
  rows.value = rows.value.filter((_, i) => i !== index)
}
/** The parser reports a header as `request.headers["x y"]` or `request.headers.accept`. */
function problemOf(name: string, among = problems.value): Problem | undefined {
  return among.find(({ path }) => path.includes(JSON.stringify(name)) || path.endsWith(`.${name}`))
}
const text = (event: Event): string => (event.target as HTMLInputElement).value
</script>

<template>
  <div class="pairs">
    <div v-for="(row, i) in shown" :key="i" class="pair" :class="{ further: $slots.default }">
      <input
        :value="row.name"
        class="text-box mono"
        type="text"
        spellcheck="false"
        autocomplete="off"
        :placeholder="nameLabel"
        :aria-label="`${nameLabel} ${i + 1}`"
        :aria-invalid="problemOf(row.name) !== undefined"
        :data-path="path"
        :data-header="headers ? '' : undefined"
        @input="change(i, { name: text($event) })"
        @blur="touch(path)"
      />
      <!-- An input would drop the line breaks of a value. -->
      <component
        :is="row.value.includes('\n') ? 'textarea' : 'input'"
        :value="row.value"
        class="text-box mono"
        :type="row.value.includes('\n') ? undefined : 'text'"
        spellcheck="false"
        autocomplete="off"
        :placeholder="t('editor.value')"
        :aria-label="`${t('editor.valueOf')} ${row.name || i + 1}`"
        :data-variables="plain ? undefined : ''"
        :data-header="headers && row.name ? row.name : undefined"
        @input="change(i, { value: text($event) })"
        @blur="touch(path)"
      />
      <slot v-if="i < rows.length" :index="i" />
      <IconButton v-if="i < rows.length" class="remove" icon="close" :label="t('editor.remove')" @click="remove(i)" />
      <p v-if="row.name !== '' && problemOf(row.name)" class="bad" role="alert">
        {{ messageText(problemOf(row.name)) }}
      </p>
      <p v-else-if="row.name !== '' && problemOf(row.name, warnings)" class="warn" role="status">
        ▲ {{ messageText(problemOf(row.name, warnings)) }}
      </p>
    </div>
    <p v-if="warningAt(path)" class="warn" role="status">▲ {{ messageText(warningAt(path)) }}</p>
  </div>
</template>

<style scoped>
.pairs {
  display: flex;
  flex-direction: column;
  gap: 6px;
}
.pair {
  display: grid;
  grid-template-columns: minmax(120px, 32%) minmax(0, 1fr) 28px;
  gap: 8px;
  align-items: center;
}
.further {
  grid-template-columns: minmax(120px, 28%) minmax(0, 1fr) 190px 28px;
}
@media (hover: hover) {
  .pair:not(:hover, :focus-within) .remove {
    opacity: 0;
  }
}
textarea.text-box {
  height: 84px;
  padding-block: 5px;
  resize: vertical;
}
p {
  grid-column: 1 / 3;
  font-size: 12px;
  line-height: 16px;
}
</style>
