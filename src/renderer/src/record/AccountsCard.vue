<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { decodeText } from '../../../shared/task/data/encoding.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import FilePicker from '../components/FilePicker.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import { useRecordingCommands } from './use-recording-commands.ts'

/** The accounts with which the virtual users log in. They can be pasted, or read from a CSV file. */
const props = defineProps<{ users: string[] }>()
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t } = useText()
const picker = useTemplateRef<InstanceType<typeof FilePicker>>('picker')
const MAX_NAMED = 5

const summary = computed(() => {
  const users = props.users.slice(0, MAX_NAMED).join(t(props.users.length > 2 ? 'review.comma' : 'review.and'))
  const n = props.users.length - MAX_NAMED
  return n > 0 ? t('review.manyUsers', { users, n }) : t('review.users', { users })
})

function read(file: File): Promise<void> {
  return attempt(async () => recording.setAccounts(decodeText(new Uint8Array(await file.arrayBuffer()))))
}
</script>

<template>
  <CardBox :title="t('review.accounts')">
    <div class="body">
      <div>
        <p role="status" data-testid="record-users">{{ summary }}</p>
        <p class="how">{{ t('review.accountsHow') }}</p>
      </div>
      <textarea
        v-model="recording.typedAccounts"
        class="mono"
        rows="3"
        spellcheck="false"
        autocomplete="off"
        :placeholder="t('review.accountsExample')"
        :aria-label="t('review.accountsText')"
        data-testid="record-accounts"
      />
      <div class="buttons">
        <AppButton
          :disabled="recording.typedAccounts.trim() === ''"
          data-testid="record-use-accounts"
          @click="attempt(() => recording.setAccounts(recording.typedAccounts))"
        >
          {{ t('review.useAccounts') }}
        </AppButton>
        <AppButton @click="picker?.open()">{{ t('review.chooseAccounts') }}</AppButton>
        <FilePicker
          ref="picker"
          accept=".csv,.tsv,.txt"
          :aria-label="t('review.chooseAccounts')"
          data-testid="record-accounts-file"
          @choose="([file]) => file && read(file)"
        />
      </div>
    </div>
  </CardBox>
</template>

<style scoped>
.body {
  display: grid;
  grid-template-columns: minmax(0, 3fr) minmax(0, 2fr) auto;
  align-items: start;
  gap: 14px;
  padding: 4px 14px 14px;
}
.how {
  margin-top: 4px;
  color: var(--text-2);
}
textarea {
  padding: 6px 10px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-banner);
  background: none;
  resize: vertical;
}
.buttons {
  display: grid;
  gap: 8px;
}
</style>
