<script setup lang="ts">
import { computed, nextTick, useTemplateRef, watch } from 'vue'
import type { TryResult } from '../../../../shared/contract/try-event.ts'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useCopy } from '../../composables/export-text.ts'
import { useText } from '../../locales/use-text.ts'
import { jsonFault, looksLikeJson } from '../fields/json-text.ts'
import { formatMarkup, looksLikeMarkup } from '../fields/markup-text.ts'
import JsonValues from './JsonValues.vue'
import { markedText, type ResponseValue } from './response-value.ts'
import { PAGE_VIEWS, SOURCE_VIEWS, useBodyView } from './body-view.ts'
import { useFind } from './use-find.ts'

/**
 * Shows a response body, either raw or formatted as JSON, HTML or XML; HTML also as its text or as a page. The user can
 * select a JSON value or any piece of text.
 */
const props = defineProps<{ response: Pick<TryResult, 'body' | 'truncated' | 'page' | 'ok'> }>()
const chosen = defineModel<ResponseValue | null>({ default: null })
const { t } = useText()
const copy = useCopy()
const box = useTemplateRef<HTMLElement>('box')

const body = computed(() => props.response.body)
const page = computed(() => props.response.page)
const kind = computed(() => {
  if (page.value !== undefined || looksLikeMarkup(body.value)) return 'markup'
  return !props.response.truncated && looksLikeJson(body.value) && jsonFault(body.value) === null ? 'json' : 'text'
})
const view = useBodyView(() => ({ isPage: page.value !== undefined, ok: props.response.ok }))
const views = computed(() =>
  (page.value === undefined ? SOURCE_VIEWS : PAGE_VIEWS).map((value) => ({ value, label: t(`try.${value}`) })),
)
const isSource = computed(() => view.value === 'pretty' || view.value === 'raw')
const isJson = computed(() => kind.value === 'json' && view.value === 'pretty')
const text = computed(() => {
  if (!isSource.value) return page.value?.text ?? ''
  return kind.value === 'markup' && view.value === 'pretty' ? formatMarkup(body.value) : body.value
})
const note = computed(() => {
  const isCut = isSource.value ? props.response.truncated : page.value?.truncated
  if (isCut) return t(isSource.value ? 'try.cut' : 'try.pageCut')
  return view.value === 'page' ? t('try.inert') : isJson.value ? t('try.click') : ''
})
const { text: wanted, matches, index, current, go, show } = useFind(box, () => [text.value, isJson.value])
watch([body, view], () => (chosen.value = null))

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
  // The bar for the selected value takes some of the room.
  void nextTick(show)
}

function select(range: Range): void {
  if (box.value?.contains(range.commonAncestorContainer) !== true || range.toString().trim() === '') return
  if (!isSource.value) {
    // Checks read the source, in which the same words may be written differently.
    const marked = range.toString().trim()
    chosen.value = body.value.includes(marked) ? { ...markedText(body.value, '', marked), extract: null } : null
    return
  }
  const before = range.cloneRange()
  before.setStart(box.value, 0)
  before.setEnd(range.startContainer, range.startOffset)
  chosen.value = markedText(body.value, (before.toString().split('\n').at(-1) ?? '').trimStart(), range.toString())
}
</script>

<template>
  <div class="tools">
    <SegmentedControl v-if="kind !== 'text'" v-model="view" :options="views" :label="t('try.view')" />
    <span class="dim truncate note" :title="note">{{ note }}</span>
    <label v-if="view !== 'page'" class="text-box">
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
    <button type="button" class="link" @click="copy(view === 'text' ? text : body)">{{ t('try.copy') }}</button>
  </div>
  <!-- The empty sandbox allows nothing: no scripts, forms or windows, and no access to the app. -->
  <iframe
    v-if="page && view === 'page'"
    :key="page.html"
    sandbox=""
    :srcdoc="page.html"
    :title="t('try.pageFrame')"
    data-testid="page-frame"
  />
  <!-- The element scrolls, so the keyboard must reach it. -->
  <div
    v-else
    ref="box"
    class="body"
    :class="{ mono: isSource }"
    tabindex="0"
    role="region"
    :aria-label="t('try.body')"
    @mouseup="mark"
    @keyup="mark"
  >
    <JsonValues v-if="isJson" v-model="chosen" :text="body" />
    <pre v-else-if="isSource">{{ text }}</pre>
    <template v-else-if="page">
      <dl v-if="page.errors.length > 0" data-testid="page-errors">
        <dt>{{ t('try.pageErrors') }}</dt>
        <dd v-for="error in page.errors" :key="error">{{ error }}</dd>
      </dl>
      <pre data-testid="page-text">{{ text || t('try.noText') }}</pre>
    </template>
  </div>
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
  flex: 0 1 160px;
  align-items: center;
  gap: 6px;
  height: 26px;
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
  margin-top: 4px;
  padding: 4px 14px 8px;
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
.note {
  flex: 1 1 0;
  line-height: 26px;
}
iframe {
  flex: 1;
  min-height: 0;
  margin: 8px 14px 10px;
  border: 1px solid var(--border);
  border-radius: 6px;
  /* Pages expect a white background, also in the dark theme. */
  background: #fff;
}
dl {
  margin: 0 0 8px;
  padding-left: 10px;
  border-left: 2px solid var(--bad);
  overflow-wrap: anywhere;
}
dt {
  font-size: 12px;
}
dd {
  margin: 0;
  font-weight: 600;
  color: var(--text);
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
