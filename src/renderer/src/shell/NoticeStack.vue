<script setup lang="ts">
import { useText } from '../locales/use-text.ts'
import { useNotices, type NoticeRow } from '../stores/notices.ts'
import AppIcon, { type IconName } from '../components/AppIcon.vue'
import IconButton from '../components/IconButton.vue'

/** Notifications at the bottom of the window that belong to no particular screen. */
const notices = useNotices()
const { t, sentenceText, sentences, messageText, fieldText } = useText()
const ICONS: Record<NoticeRow['level'], IconName> = { info: 'info', warn: 'warn', bad: 'bad' }

function textOf({ text, sentence, error, question }: NoticeRow): string {
  if (sentence !== undefined) return sentenceText(sentence)
  if (question !== undefined) return fieldText(question, 'message')
  if (error === undefined) return text ?? ''
  const first = error.problems[0]
  if (first === undefined || first.message === error.message) return messageText(error)
  const hint = first.hint === undefined && error.hint !== undefined ? [fieldText(error, 'hint')] : []
  return sentences([fieldText(error, 'message'), messageText(first), ...hint])
}

function act(row: NoticeRow): void {
  notices.dismiss(row.id)
  row.action?.run()
}
</script>

<template>
  <div class="notices" role="status" aria-live="polite">
    <div v-for="row in notices.rows" :key="row.id" class="notice" :class="row.level" data-testid="notice">
      <AppIcon :name="ICONS[row.level]" />
      <p>{{ textOf(row) }}</p>
      <button v-if="row.action" type="button" class="link" @click="act(row)">{{ row.action.label }}</button>
      <IconButton icon="close" :label="t('shell.dismiss')" @click="notices.dismiss(row.id)" />
    </div>
  </div>
</template>

<style scoped>
.notices {
  position: fixed;
  left: calc(var(--sidebar) + 16px);
  right: 16px;
  bottom: 14px;
  z-index: 20;
  display: flex;
  flex-direction: column;
  align-items: center;
  gap: 8px;
  pointer-events: none;
}
.notice {
  display: flex;
  align-items: center;
  gap: 10px;
  max-width: 680px;
  min-height: 40px;
  padding: 4px 6px 4px 14px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-banner);
  background: var(--surface);
  box-shadow: var(--pop-shadow);
  pointer-events: auto;
}
.notice > svg {
  color: var(--text-3);
}
.warn > svg {
  color: var(--warn);
}
.bad > svg {
  color: var(--bad);
}
.link {
  white-space: nowrap;
}
</style>
