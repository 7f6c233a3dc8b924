<script setup lang="ts">
import type { Extension } from '@codemirror/state'
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, useTemplateRef, watch, watchEffect } from 'vue'
import { CHINESE_PHRASES } from '../../locales/code.ts'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { currentOffers } from '../fields/variable-menu.ts'
import type { CodeView, LineProblem } from './code-view.ts'
import { languageOfBody, type CodeLanguage } from './languages.ts'

/** A code editor that fills its parent. Without `language`, JSON and XML are recognised by their first character. */
const props = defineProps<{
  label: string
  path: string
  language?: CodeLanguage
  placeholder?: string
  problems?: readonly LineProblem[]
  /** For a script: replaces the usual completion. */
  extension?: Extension
  testid?: string
}>()
const text = defineModel<string>({ required: true })
const { t, language: locale } = useText()
const { touch, choosing } = useFieldProblems()
const host = useTemplateRef<HTMLElement>('host')
const view = shallowRef<CodeView>()
const hasFailed = ref(false)
const syntax = computed(() => props.language ?? languageOfBody(text.value))
/** The line that was asked for before the editor had loaded. */
let wantedLine: number | undefined

onMounted(async () => {
  const loaded = await import('./code-view.ts').catch(() => null)
  hasFailed.value = loaded === null
  if (loaded === null || host.value === null) return
  const completion = syntax.value.endsWith('script') ? props.extension : loaded.variableCompletion({ offers, choosing })
  view.value = new loaded.CodeView(host.value, text.value, completion ?? null, (edited) => (text.value = edited))
  if (document.activeElement === host.value || wantedLine !== undefined) view.value.focus(wantedLine)
})
onBeforeUnmount(() => {
  view.value?.destroy()
  choosing(false)
})
watch([view, syntax], () => void view.value?.setLanguage(syntax.value))
watch([view, text, () => props.problems], () => {
  view.value?.setText(text.value)
  view.value?.setProblems(props.problems ?? [])
})
watchEffect(() =>
  view.value?.setLabels({
    attributes: { 'aria-label': props.label, ...(props.testid && { 'data-testid': props.testid }) },
    placeholder: props.placeholder ?? '',
    phrases: locale.value === 'zh-CN' ? CHINESE_PHRASES : { Completions: t('variable.offers') },
  }),
)
defineExpose({
  goToLine: (line: number) => (view.value ? view.value.focus(line) : void (wantedLine = line)),
  insertLines: (lines: string) => view.value?.insertLines(lines),
})

/** CodeMirror would insert the text of a dropped file. The app attaches or opens it instead. */
function passFilesOn(event: DragEvent): void {
  if (!event.dataTransfer?.files.length) return
  event.stopPropagation()
  event.preventDefault()
  host.value?.parentElement?.dispatchEvent(new DragEvent('drop', event))
}

function offers(typed: string): { label: string; detail: string }[] {
  return currentOffers.value(typed).map(({ name, source }) => ({ label: name, detail: t(`variable.from.${source}`) }))
}
</script>

<template>
  <div class="code">
    <p v-if="hasFailed" class="bad" role="alert">{{ t('code.notLoaded') }}</p>
    <!-- Holds the focus for the editor until that has loaded. -->
    <div
      v-else
      ref="host"
      class="host mono"
      tabindex="-1"
      :data-path="path"
      @drop.capture="passFilesOn"
      @focus="view?.focus()"
      @focusout="$event.target === host || touch(path)"
    />
  </div>
</template>

<style scoped>
.code {
  position: relative;
  flex: 1;
  min-width: 0;
  min-height: 64px;
  border-radius: inherit;
  isolation: isolate;
}
.code:focus-within {
  z-index: 2;
  box-shadow: inset 0 0 0 1px var(--accent);
}
.host {
  position: absolute;
  inset: 1px;
  border-radius: inherit;
  overflow: hidden;
  outline: none;
}
p {
  padding: 12px 14px;
}
</style>
