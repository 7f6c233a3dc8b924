<script setup lang="ts">
import { ref, useTemplateRef } from 'vue'
import FilePicker from '../../components/FilePicker.vue'
import { useText } from '../../locales/use-text.ts'
import { attachFiles, type Refusal } from './attached-files.ts'
import type { DataRow } from './data-form.ts'
import DataFile from './DataFile.vue'
import NewAccounts from './NewAccounts.vue'
import { focusAdded } from '../fields/focus-added.ts'

/** The task's data files, added by file dialog or drag and drop. */
const props = defineProps<{ data: DataRow[]; readInProject?: (() => Promise<void>) | undefined }>()
const text = useText()
const { t } = text
const picker = useTemplateRef<{ open: () => void }>('picker')
/** Files are dragged over the tab. */
const isOver = ref(false)
const refusals = ref<Refusal[]>([])

async function attach(files: Iterable<File>): Promise<void> {
  refusals.value = await attachFiles(props.data, files, text)
}
function drop(event: DragEvent): void {
  isOver.value = false
  void attach([...(event.dataTransfer?.files ?? [])])
}
</script>

<template>
  <div
    class="data"
    :class="{ over: isOver }"
    @dragover.prevent="isOver = true"
    @dragleave.self="isOver = false"
    @drop.prevent="drop"
  >
    <DataFile
      v-for="(row, i) in data"
      :key="i"
      :row="row"
      :read-in-project="readInProject"
      @remove="data.splice(i, 1)"
    />
    <p v-for="refusal in refusals" :key="refusal.file" class="bad" role="alert">
      <b>{{ refusal.file }}</b> {{ refusal.text }}
    </p>
    <NewAccounts v-if="data.every(({ mode }) => mode !== 'user')" :data="data" />
    <div class="place">
      <button type="button" class="link" data-path="data" data-testid="attach-data" @click="picker?.open()">
        {{ t('data.attach') }}
      </button>
      <span class="dim">{{ t('data.drop') }}</span>
    </div>
    <FilePicker
      ref="picker"
      multiple
      accept=".csv,.tsv,.txt,.jsonl,.ndjson"
      :aria-label="t('data.attach')"
      data-testid="data-file"
      @choose="focusAdded(() => attach($event))"
    />
  </div>
</template>

<style scoped>
.data {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: 16px;
  min-height: 100%;
}
.place {
  display: flex;
  align-items: center;
  gap: 12px;
  padding: 12px 14px;
  border: 1px dashed var(--border-2);
  border-radius: var(--radius-control);
  font-size: 12px;
}
.place .link {
  font-size: 13px;
  font-weight: 550;
  white-space: nowrap;
}
.over .place {
  border-color: var(--accent);
  background: color-mix(in srgb, var(--accent) 8%, transparent);
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
