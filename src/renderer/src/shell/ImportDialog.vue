<script setup lang="ts">
import { useTemplateRef } from 'vue'
import { OPENABLE } from '../../../shared/imports/openable-files.ts'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import FilePicker from '../components/FilePicker.vue'
import { useCommands } from '../composables/use-commands.ts'
import { useOpenCollection } from '../composables/use-open-collection.ts'
import { useOpenFiles } from '../composables/use-open-files.ts'
import { useText } from '../locales/use-text.ts'

/** The one import. It asks what to choose, because on Linux and Windows no dialog of the system takes files and folders. */
const open = defineModel<boolean>('open', { required: true })
const picker = useTemplateRef<{ open: () => void }>('picker')
const folderPicker = useTemplateRef<{ open: () => void }>('folderPicker')
const [{ openFiles }, { openPicked }] = [useOpenFiles(), useOpenCollection()]
const { t } = useText()

function chooseFiles(): void {
  open.value = false
  picker.value?.open()
}
function chooseFolder(): void {
  open.value = false
  // The app reads from the disk, and so finds the environments beside the folder too.
  if (window.stampede === undefined) folderPicker.value?.open()
  else void window.stampede.chooseCollection()
}
useCommands({ 'open-files': chooseFiles })
</script>

<template>
  <DialogBox v-model:open="open" :title="t('importing.title')" :width="520">
    <div class="zone">
      <div class="buttons">
        <AppButton kind="go" data-testid="open-file" @click="chooseFiles">{{ t('importing.files') }}</AppButton>
        <AppButton data-testid="open-collection" @click="chooseFolder">{{ t('importing.folder') }}</AppButton>
      </div>
      <p>{{ t('importing.drop') }}</p>
    </div>
    <p class="dim">{{ t('drop.kinds') }}</p>
  </DialogBox>
  <div hidden>
    <FilePicker
      ref="picker"
      multiple
      :accept="OPENABLE.map((ending) => `.${ending}`).join(',')"
      data-testid="import-file"
      @choose="openFiles"
    />
    <FilePicker ref="folderPicker" webkitdirectory data-testid="import-folder" @choose="openPicked" />
  </div>
</template>

<style scoped>
.zone {
  padding: 28px 16px 22px;
  border: 1px dashed var(--control);
  border-radius: var(--radius-card);
  text-align: center;
}
.buttons {
  display: flex;
  flex-wrap: wrap;
  justify-content: center;
  gap: 8px;
  margin-bottom: 12px;
}
</style>
