<script setup lang="ts">
import { useTemplateRef } from 'vue'
import { OPENABLE } from '../../../shared/imports/openable-files.ts'
import { useOpenCollection } from '../composables/use-open-collection.ts'
import { useOpenFiles } from '../composables/use-open-files.ts'
import { useText } from '../locales/use-text.ts'
import FilePicker from './FilePicker.vue'

/** Hidden file fields that open tasks, stored runs, files of other tools, and the folders of collections. */
const picker = useTemplateRef<{ open: () => void }>('picker')
const folderPicker = useTemplateRef<{ open: () => void }>('folderPicker')
const [{ openFiles }, { openPicked }] = [useOpenFiles(), useOpenCollection()]
const { t } = useText()
defineExpose({
  open: () => picker.value?.open(),
  // The app reads from the disk, and so finds the environments beside the folder too.
  openFolder: () =>
    window.stampede === undefined ? folderPicker.value?.open() : void window.stampede.chooseCollection(),
})
</script>

<template>
  <FilePicker
    ref="picker"
    multiple
    :accept="OPENABLE.map((ending) => `.${ending}`).join(',')"
    :aria-label="t('tasks.import')"
    data-testid="import-file"
    @choose="openFiles"
  />
  <FilePicker
    ref="folderPicker"
    webkitdirectory
    :aria-label="t('tasks.importFolder')"
    data-testid="import-folder"
    @choose="openPicked"
  />
</template>
