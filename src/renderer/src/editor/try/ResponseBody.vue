<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useCopy } from '../../composables/export-text.ts'
import { useText } from '../../locales/use-text.ts'
import { jsonFault, looksLikeJson } from '../fields/json-text.ts'
import { formatMarkup, looksLikeMarkup } from '../fields/markup-text.ts'
import JsonValues from './JsonValues.vue'
import { markedText, type ResponseValue } from './response-value.ts'
import { useFind } from './use-find.ts'

/**
 * Shows a response body, either raw or formatted as JSON, HTML or XML. The user can select a JSON value or any piece of
 * text. `isWhole` is false if the body was truncated.
 */
const props = defineProps<{ body: string; isWhole: boolean }>()
const chosen = defineModel<ResponseValue | null>({ required: true })
const { t } = useText()
const copy = useCopy()
const box = useTemplateRef<HTMLElement>('box')

const kind = computed(() => {
  if (looksLikeMarkup(props.body)) return 'markup'
  return props.isWhole && looksLikeJson(props.body) && jsonFault(props.body) === null ? 'json' : 'text'
})
const view = ref<'pretty' | 'raw'>('pretty')
const views = computed(() => (['pretty', 'raw'] as const).map((value) => ({ value, label: t(`try.${value}`) })))
const isJson = computed(() => kind.value === 'json' && view.value === 'pretty')
const text = computed(() =>
  kind.value === 'markup' && view.value === 'pretty' ? formatMarkup(props.body) : props.body,
)
const { text: wanted, matches, index, current, go } = useFind(box, () => [text.value, isJson.value])
watch([() => props.body, view], () => (chosen.value = null))

/** Sets `chosen` to the text that the user has highlighted with the mouse or the keyboard. */
function mark(): void {
  const selection = getSelection()
  if (isJson.value || selection === null || selection.isCollapsed || selection.rangeCount === 0) return
  select(selection.getRangeAt(0))
}

let lastFound: Range | undefined
/** The first call selects the current search match. Each further call moves to the next or previous match. */
function find(by: 1 | -1): void {
  if (current.value === lastFound) go(by)
  lastFound = current.value
  if (current.value === undefined) return
  if (isJson.value) current.value.startContainer.parentElement?.closest('button')?.click()
  else select(current.value)
}

function select(range: Range): void {
  if (box.value?.contains(range.commonAncestorContainer) !== true || range.toString().trim() === '') return
  const before = range.cloneRange()
  before.setStart(box.value, 0)
  before.setEnd(range.startContainer, range.startOffset)
  chosen.value = markedText(props.body, (before.toString().split('\n').at(-1) ?? '').trimStart(), range.toString())
}
</script>

<template>
  <div class="tools">
    <SegmentedControl v-if="kind !== 'text'" v-model="view" :options="views" :label="t('try.view')" />
    <label class="text-box">
      <input
        v-model="wanted"
        type="text"
        spellcheck="false"
        autocomplete="off"
        :placeholder="t('try.find')"
        :aria-label="t('try.find')"
        data-testid="find-in-body"
        @keydown.enter.exact.prevent="find(1)"
        @keydown.shift.enter.prevent="find(-1)"
        @keydown.esc="wanted = ''"
      />
      <small v-if="wanted" role="status">{{ matches.length === 0 ? 0 : index + 1 }}/{{ matches.length }}</small>
    </label>
    <button type="button" class="link" @click="copy(body)">{{ t('try.copy') }}</button>
  </div>
  <!-- The element scrolls, so the keyboard must reach it. -->
  <div ref="box" class="body mono" tabindex="0" role="region" :aria-label="t('try.body')" @mouseup="mark" @keyup="mark">
    <JsonValues v-if="isJson" v-model="chosen" :text="body" />
    <pre v-else>{{ text }}</pre>
  </div>
  <p v-if="!isWhole" class="dim cut">{{ t('try.cut') }}</p>
  <p v-else-if="isJson && chosen === null" class="dim cut">{{ t('try.click') }}</p>
</template>

<style scoped>
.tools {
  display: flex;
  align-items: center;
  gap: 10px;
  flex: none;
  padding: 8px 14px 0;
  font-size: 12px;
}
.text-box {
  display: flex;
  flex: 0 1 200px;
  align-items: center;
  gap: 6px;
  height: 26px;
  margin-left: auto;
}
input {
  flex: 1;
  min-width: 0;
  padding: 0;
  border: 0;
  background: none;
  outline: none;
}
.body {
  flex: 1;
  min-height: 0;
  padding: 10px 14px;
  overflow: auto;
  outline-offset: -3px;
  line-height: 18px;
  color: var(--text-2);
}
pre {
  margin: 0;
  font: inherit;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.cut {
  flex: none;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
</style>

<style>
::highlight(found) {
  background: color-mix(in srgb, var(--warn) 35%, transparent);
}
::highlight(found-current) {
  background: var(--warn);
  color: var(--bg);
}
</style>
