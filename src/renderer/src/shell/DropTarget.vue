<script setup lang="ts">
import { onBeforeUnmount, onMounted, ref } from 'vue'
import { useText } from '../locales/use-text.ts'

/**
 * Accepts files and folders dropped anywhere on the window, and shows a hint while they are dragged over it. An element that
 * handles dropped files itself opts out by calling `preventDefault`.
 */
const emit = defineEmits<{
  enter: []
  files: [files: File[]]
  folder: [entry: FileSystemDirectoryEntry, file: File | null]
}>()
const { t } = useText()
const above = ref(false)
const hasFiles = (event: DragEvent): boolean => event.dataTransfer?.types.includes('Files') === true

function over(event: DragEvent): void {
  if (!hasFiles(event) || event.defaultPrevented) return
  event.preventDefault()
  if (!above.value) emit('enter')
  above.value = true
}
function leave(event: DragEvent): void {
  if (event.relatedTarget === null) above.value = false
}
function drop(event: DragEvent): void {
  above.value = false
  if (!hasFiles(event) || event.defaultPrevented) return
  event.preventDefault()
  const folder = [...(event.dataTransfer?.items ?? [])].find((item) => item.webkitGetAsEntry()?.isDirectory)
  if (folder === undefined) emit('files', [...(event.dataTransfer?.files ?? [])])
  else emit('folder', folder.webkitGetAsEntry() as FileSystemDirectoryEntry, folder.getAsFile())
}
onMounted(() => {
  window.addEventListener('dragover', over)
  window.addEventListener('dragleave', leave)
  window.addEventListener('drop', drop)
})
onBeforeUnmount(() => {
  window.removeEventListener('dragover', over)
  window.removeEventListener('dragleave', leave)
  window.removeEventListener('drop', drop)
})
</script>

<template>
  <div v-if="above" class="veil" role="status" data-testid="drop-target">
    <p>{{ t('drop.here') }}<small>{{ t('drop.kinds') }}</small></p>
  </div>
</template>

<style scoped>
.veil {
  position: fixed;
  inset: 8px;
  z-index: 50;
  display: grid;
  place-items: center;
  border: 2px dashed var(--accent);
  border-radius: 12px;
  background: color-mix(in srgb, var(--bg) 82%, transparent);
  pointer-events: none;
}
p {
  font-size: 16px;
  line-height: 24px;
  font-weight: 600;
  text-align: center;
}
small {
  display: block;
  font-size: 13px;
  font-weight: 400;
  color: var(--text-2);
}
</style>
