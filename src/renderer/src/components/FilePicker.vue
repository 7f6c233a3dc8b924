<script setup lang="ts">
import { useTemplateRef } from 'vue'

/** A hidden file input that lets a button or link open the file dialog. `accept` and `multiple` are passed on to it. */
const emit = defineEmits<{ choose: [files: File[]] }>()
const input = useTemplateRef<HTMLInputElement>('input')
defineExpose({ open: () => input.value?.click() })

function choose(event: Event): void {
  const field = event.target as HTMLInputElement
  const files = [...(field.files ?? [])]
  field.value = '' // So that the same file can be chosen again.
  if (files.length > 0) emit('choose', files)
}
</script>

<template>
  <input ref="input" type="file" class="sr-only" tabindex="-1" @change="choose" />
</template>
