<script setup lang="ts">
import { onMounted, ref, useTemplateRef } from 'vue'
import type { Run } from '../../../shared/results/run.ts'
import AppButton from '../components/AppButton.vue'
import { tagTexts } from '../labels/task-text.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useRuns } from '../stores/runs.ts'
import { parseTags } from './parse-tags.ts'

/** The note and the tags of a run, edited in its row. */
const props = defineProps<{ run: Run }>()
const emit = defineEmits<{ done: [] }>()
const [runs, notices] = [useRuns(), useNotices()]
const { t } = useText()
const note = ref(props.run.note ?? '')
const tags = ref(tagTexts(props.run).join(', '))
const first = useTemplateRef<HTMLInputElement>('first')
onMounted(() => first.value?.focus())

async function save(): Promise<void> {
  try {
    await runs.annotate(props.run.id, { note: note.value.trim(), tags: parseTags(tags.value, props.run.tags) })
    emit('done')
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <form @submit.prevent="save" @keydown.esc="emit('done')">
    <label
      >{{ t('history.noteText')
      }}<input ref="first" v-model="note" type="text" maxlength="2000" data-testid="note-input"
    /></label>
    <label>{{ t('history.noteTags') }}<input v-model="tags" type="text" class="mono" /></label>
    <AppButton small kind="go" data-testid="note-save" @click="save">{{ t('history.save') }}</AppButton>
    <AppButton small @click="emit('done')">{{ t('history.cancel') }}</AppButton>
    <button type="submit" hidden />
  </form>
</template>

<style scoped>
form {
  display: flex;
  align-items: end;
  gap: 8px;
  padding: 8px 0 10px;
}
label {
  display: flex;
  flex: 1;
  flex-direction: column;
  gap: 2px;
  font-size: 12px;
  color: var(--text-2);
}
input {
  height: 28px;
  padding: 0 8px;
  border: 1px solid var(--control);
  border-radius: var(--radius-control);
  background: var(--field);
  color: var(--text);
}
</style>
