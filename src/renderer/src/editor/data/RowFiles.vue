<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import { bytes } from '../../../../shared/format.ts'
import { MAX_BODY_BYTES } from '../../../../shared/task/schema/parts/body-schema.ts'
import { storedUploadBytes } from '../../../../shared/task/schema/parts/data-schema.ts'
import { baseNameOf } from '../../../../shared/task/data/uploads.ts'
import FilePicker from '../../components/FilePicker.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { base64Of, bytesIn } from '../fields/file-base64.ts'
import MoreFields from '../fields/MoreFields.vue'
import type { DataRow } from './data-form.ts'

/** The files that the rows of a data file name for uploads, if they are stored in the task. */
const props = defineProps<{ row: DataRow }>()
const { t } = useText()
const picker = useTemplateRef<{ open: () => void }>('picker')
const files = computed(() => Object.entries(props.row.files ?? {}))
const isTooLarge = ref(false)

async function add(chosen: File[]): Promise<void> {
  const kept = Object.fromEntries(files.value.filter(([path]) => chosen.every(({ name }) => name !== baseNameOf(path))))
  isTooLarge.value = chosen.reduce((sum, { size }) => sum + size, storedUploadBytes([{ files: kept }])) > MAX_BODY_BYTES
  if (isTooLarge.value) return
  for (const file of chosen) kept[file.name] = await base64Of(file)
  props.row.files = kept
}
function remove(index: number): void {
  props.row.files = files.value.length === 1 ? undefined : Object.fromEntries(files.value.toSpliced(index, 1))
}
</script>

<template>
  <MoreFields class="uploads" :title="t('uploads.title')" :in-use="files.length > 0">
    <p class="dim">{{ t('uploads.note') }}</p>
    <ul>
      <li v-for="([path, file], i) in files" :key="path">
        <span class="mono truncate">{{ path }}</span>
        <small class="dim">{{ bytes(typeof file === 'string' ? bytesIn(file) : file.bytes) }}</small>
        <IconButton icon="close" :label="t('data.remove', { name: path })" @click="remove(i)" />
      </li>
    </ul>
    <p v-if="isTooLarge" class="bad" role="alert">{{ t('uploads.tooLarge') }}</p>
    <button type="button" class="link" @click="picker?.open()">{{ t('uploads.add') }}</button>
    <FilePicker ref="picker" multiple :aria-label="t('uploads.add')" data-testid="row-files" @choose="add" />
  </MoreFields>
</template>

<style scoped>
.uploads {
  position: relative;
}
p {
  font-size: 12px;
}
ul {
  display: flex;
  flex-wrap: wrap;
  gap: 0 16px;
  max-height: 140px;
  margin: 4px 0;
  padding: 0;
  overflow: auto;
}
li {
  display: flex;
  align-items: center;
  gap: 6px;
  min-width: 0;
}
</style>
