<script setup lang="ts">
import { watch } from 'vue'
import { useText } from '../../locales/use-text.ts'
import { remember, remembered } from '../../stores/remembered.ts'

/**
 * The gap between the two panes of its parent, which the pointer or the arrow keys move. The model is the share of the
 * first pane in percent, or null for the parent's default, to which a double click returns. It is remembered by `name`.
 * `beside`: the panes lie side by side.
 */
const props = defineProps<{ name: string; beside?: boolean }>()
const share = defineModel<number | null>({ required: true })
const { t } = useText()
const [LEAST, MOST, STEP] = [15, 85, 5]
const KEYS: Record<string, number> = { ArrowUp: -STEP, ArrowLeft: -STEP, ArrowDown: STEP, ArrowRight: STEP }
const key = `stampede.pane.${props.name}`

const stored = Number(remembered(key))
if (stored >= LEAST && stored <= MOST) share.value = stored
watch(share, (now) => remember(key, String(now ?? '')))

function shareAt(divider: HTMLElement, { x, y }: { x: number; y: number }): number {
  const box = divider.parentElement!.getBoundingClientRect()
  return 100 * (props.beside ? (x - box.x) / box.width : (y - box.y) / box.height)
}

function moveTo(percent: number): void {
  share.value = Math.round(10 * Math.min(MOST, Math.max(LEAST, percent))) / 10
}

function grab(event: PointerEvent): void {
  if (event.button === 0) (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId)
}

function drag(event: PointerEvent): void {
  const divider = event.currentTarget as HTMLElement
  if (divider.hasPointerCapture(event.pointerId)) moveTo(shareAt(divider, event))
}

function press(event: KeyboardEvent): void {
  const by = KEYS[event.key]
  if (by === undefined) return
  event.preventDefault()
  const divider = event.currentTarget as HTMLElement
  moveTo((share.value ?? shareAt(divider, divider.getBoundingClientRect())) + by)
}
</script>

<template>
  <div
    role="separator"
    tabindex="0"
    class="divider"
    :class="{ beside }"
    :aria-label="t('editor.resize')"
    :aria-orientation="beside ? 'vertical' : 'horizontal'"
    :aria-valuenow="Math.round(share ?? 50)"
    :aria-valuemin="LEAST"
    :aria-valuemax="MOST"
    :title="t('editor.resize')"
    :data-testid="`divider-${name}`"
    @pointerdown.prevent="grab"
    @pointermove="drag"
    @dblclick="share = null"
    @keydown="press"
  />
</template>

<style scoped>
.divider {
  display: grid;
  flex: none;
  place-content: center;
  min-width: var(--gap);
  min-height: var(--gap);
  outline-offset: -3px;
  cursor: row-resize;
  touch-action: none;
}
.divider::before {
  content: '';
  width: 36px;
  height: 3px;
  border-radius: 2px;
  background: var(--text-3);
  opacity: 0.4;
}
.beside {
  cursor: col-resize;
}
.beside::before {
  width: 3px;
  height: 36px;
}
.divider:is(:hover, :active)::before {
  background: var(--accent);
  opacity: 1;
}
</style>
