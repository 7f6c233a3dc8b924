<script setup lang="ts">
import type { ProjectView } from '../../../shared/contract/project.ts'
import NoticeStrip from '../components/NoticeStrip.vue'
import { useText } from '../locales/use-text.ts'

/** Task files that cannot be read, each with its errors. */
defineProps<{ files: ProjectView['broken'] }>()
const { t, fieldText } = useText()
const placeOf = (path: string): string => path.replace(/^line (\d+)$/, (_, line: string) => t('folder.line', { line }))
/** Such a file has no mistake to correct. */
const onlyLacksSecrets = ({ error }: ProjectView['broken'][number]): boolean =>
  error.problems?.every(({ messages }) => messages?.message?.key === 'data.secretFileMissing') === true
</script>

<template>
  <NoticeStrip v-if="files.length > 0" :label="t('folder.broken', { n: files.length })">
    <template #title>
      <b class="bad">{{ t('folder.broken', { n: files.length }) }}</b>
      <span v-if="!files.every(onlyLacksSecrets)" class="dim">{{ t('folder.brokenHint', { n: files.length }) }}</span>
    </template>
    <div v-for="{ path, error } in files" :key="path" class="file" data-testid="broken-file">
      <span class="mono">{{ path }}</span>
      <div>
        <div v-for="(one, i) in error.problems ?? [{ ...error, path: '' }]" :key="i">
          {{ one.path && `${placeOf(one.path)}:` }} {{ fieldText(one, 'message') }}
          <span v-if="one.hint" class="dim">{{ fieldText(one, 'hint') }}</span>
        </div>
      </div>
    </div>
  </NoticeStrip>
</template>

<style scoped>
b {
  margin-right: 10px;
}
.file {
  display: grid;
  grid-template-columns: minmax(0, 1fr) minmax(0, 4fr);
  align-items: baseline;
  gap: 14px;
  margin-top: 6px;
}
</style>
