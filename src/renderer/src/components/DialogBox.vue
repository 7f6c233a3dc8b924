<script setup lang="ts">
import { DialogClose, DialogContent, DialogOverlay, DialogPortal, DialogRoot, DialogTitle } from 'reka-ui'
import { useTemplateRef } from 'vue'
import { useText } from '../locales/use-text.ts'
import IconButton from './IconButton.vue'

/** A centred dialog with a title and a close button. `width` is in px. */
defineOptions({ inheritAttrs: false })
defineProps<{ title: string; width: number }>()
const open = defineModel<boolean>('open', { required: true })
const { t } = useText()
const content = useTemplateRef<HTMLElement>('content')

/** The focus starts at the first control of the content, not at the close button. */
function focusContent(event: Event): void {
  const first = content.value?.querySelector<HTMLElement>(
    ':is(input, select, textarea, button):not(:disabled), a[href]',
  )
  if (first == null) return
  event.preventDefault()
  first.focus()
}
</script>

<template>
  <DialogRoot v-model:open="open">
    <DialogPortal>
      <DialogOverlay class="veil" />
      <DialogContent
        class="dialog"
        :style="{ width: `${width}px` }"
        :aria-describedby="undefined"
        v-bind="$attrs"
        @open-auto-focus="focusContent"
      >
        <div class="head">
          <DialogTitle class="title">{{ title }}</DialogTitle>
          <DialogClose as-child><IconButton icon="close" :label="t('shell.close')" /></DialogClose>
        </div>
        <div ref="content" class="content"><slot /></div>
      </DialogContent>
    </DialogPortal>
  </DialogRoot>
</template>

<style scoped>
.veil {
  position: fixed;
  inset: 0;
  z-index: 20;
  background: rgb(0 0 0 / 45%);
}
.dialog {
  position: fixed;
  z-index: 21;
  top: 50%;
  left: 50%;
  display: flex;
  flex-direction: column;
  gap: 12px;
  max-width: calc(100vw - 32px);
  max-height: 84vh;
  padding: 14px 20px 16px;
  transform: translate(-50%, -50%);
  border: 1px solid var(--border-2);
  border-radius: 12px;
  background: var(--surface);
  box-shadow: var(--pop-shadow);
  overflow: auto;
}
.head {
  display: flex;
  align-items: center;
  justify-content: space-between;
}
.content {
  display: contents;
}
.title {
  font-size: 14px;
  font-weight: 600;
}
</style>
