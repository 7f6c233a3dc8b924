<script setup lang="ts">
import { computed } from 'vue'
import AppButton from '../components/AppButton.vue'
import BannerLine from '../components/BannerLine.vue'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import BrokenFiles from './BrokenFiles.vue'

/** Asks what to do if the file of the edited task was changed, broken or removed by another program. */
const props = defineProps<{
  draft: {
    id: string | null
    path: string | null
    spec: object | null
    hasConflict: boolean
    isFileLost: boolean
    resolve: (keep: 'file' | 'edit') => Promise<string[]>
  }
}>()
const [tasks, notices, { t }] = [useTasks(), useNotices(), useText()]
const advice = computed(() => {
  if (props.draft.spec === null) return t('folder.completeFirst')
  return t(props.draft.isFileLost ? 'folder.untouched' : 'folder.choose')
})

async function resolve(keep: 'file' | 'edit'): Promise<void> {
  try {
    const copies = await props.draft.resolve(keep)
    if (copies.length > 0) notices.show({ level: 'info', text: t('folder.copied', { paths: copies.join(', ') }) })
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <BannerLine
    v-if="draft.hasConflict || draft.isFileLost"
    icon="warn"
    tone="warn"
    :lead="t(draft.isFileLost ? 'folder.unusable' : 'folder.changed', { path: draft.path ?? '' })"
    :rest="advice"
    data-testid="file-conflict"
  >
    <AppButton small :disabled="draft.spec === null" data-testid="keep-file" @click="resolve('file')">
      {{ t(draft.isFileLost ? 'folder.saveCopy' : 'folder.keepFile') }}
    </AppButton>
    <AppButton
      v-if="!draft.isFileLost"
      small
      :disabled="draft.spec === null"
      data-testid="keep-edit"
      @click="resolve('edit')"
    >
      {{ t('folder.keepEdit') }}
    </AppButton>
  </BannerLine>
  <BrokenFiles :files="tasks.project.broken.filter(({ id }) => id === draft.id)" />
</template>
