<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { formatJson } from '../fields/json-text.ts'
import { jsonValue, type ResponseValue } from './response-value.ts'
import { jsonPieces } from './body-view.ts'

/** A JSON text whose values can be selected with the mouse or the arrow keys. The whole text is a single tab stop. */
const props = defineProps<{ text: string }>()
const chosen = defineModel<ResponseValue | null>({ required: true })
const box = useTemplateRef<HTMLElement>('box')
const pieces = computed(() => jsonPieces(formatJson(props.text)))
/** Indexes of the pieces that are values. */
const values = computed(() => pieces.value.flatMap((piece, i) => (piece.path === undefined ? [] : [i])))
/** Index of the selected piece. */
const selected = ref(-1)
/** The piece that the Tab key reaches. */
const tabStop = computed(() => (selected.value < 0 ? values.value[0] : selected.value))
watch([() => props.text, chosen], () => {
  if (chosen.value === null) selected.value = -1
})

function select(index: number): void {
  const { path, text } = pieces.value[index] ?? {}
  if (path === undefined || text === undefined) return
  selected.value = index
  chosen.value = jsonValue(path, text)
}
function move(event: KeyboardEvent): void {
  const by = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }[event.key]
  if (by === undefined) return
  event.preventDefault()
  const at = values.value.indexOf(selected.value)
  const next = values.value[Math.min(Math.max(at + by, 0), values.value.length - 1)]
  if (next === undefined) return
  select(next)
  void nextTick(() => box.value?.querySelector<HTMLElement>('[aria-pressed="true"]')?.focus())
}
</script>

<template>
  <!-- The buttons inside have the focus. Their key events bubble up to this element. -->
  <pre
    ref="box"
    class="values"
    @keydown="move"
  ><template v-for="(piece, i) in pieces" :key="i"><button v-if="piece.path" type="button" class="value" :class="piece.kind" :tabindex="i === tabStop ? 0 : -1" :aria-pressed="i === selected" :title="piece.path" @click="select(i)">{{ piece.text }}</button><span v-else :class="piece.kind">{{ piece.text }}</span></template></pre>
</template>

<style scoped>
.values {
  margin: 0;
  font: inherit;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
.value {
  border-radius: 3px;
  font: inherit;
  white-space: pre-wrap;
  cursor: pointer;
}
.value:hover {
  background: var(--raised);
  box-shadow: 0 0 0 2px var(--raised);
}
.value[aria-pressed='true'] {
  background: color-mix(in srgb, var(--accent) 10%, transparent);
  box-shadow: 0 0 0 1px var(--accent);
}
.key {
  color: var(--accent);
}
.string {
  color: var(--ok);
}
.number {
  color: var(--text);
}
</style>
