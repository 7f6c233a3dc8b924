<script setup lang="ts">
import { computed, onBeforeUnmount, useTemplateRef } from 'vue'
import type { RecordingResult } from '../../../shared/contract/recording.ts'
import { chosenText } from '../../../shared/text-encoding.ts'
import AppButton from '../components/AppButton.vue'
import FilePicker from '../components/FilePicker.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import type { Outcome } from './use-outcome.ts'
import { useRecordingCommands } from './use-recording-commands.ts'

/** The accounts with which the virtual users log in. They can be pasted, or read from a CSV file. */
const props = defineProps<{ outcome: Outcome; result: RecordingResult }>()
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t, messageText } = useText()
const picker = useTemplateRef<InstanceType<typeof FilePicker>>('picker')
const MAX_NAMED = 3
const APPLY_AFTER_MS = 500

const use = computed(() => props.outcome.preview?.accounts)
const summary = computed(() => {
  const { isOfTask = false, count } = use.value ?? {}
  if (isOfTask) return count === undefined ? t('finish.unknownAccounts') : t('finish.accountsOfTask', { n: count })
  const all = props.result.users
  const users = all.slice(0, MAX_NAMED).join(t(all.length > 2 ? 'review.comma' : 'review.and'))
  const n = all.length - MAX_NAMED
  return n > 0 ? t('review.manyUsers', { users, n }) : t('review.users', { users })
})

let timer: ReturnType<typeof setTimeout> | undefined
function applySoon(): void {
  clearTimeout(timer)
  timer = setTimeout(() => void recording.applyAccounts(), APPLY_AFTER_MS)
}
onBeforeUnmount(() => clearTimeout(timer))

function read(file: File): Promise<void> {
  return attempt(async () => recording.setAccounts(await chosenText(file)))
}
</script>

<template>
  <div class="accounts" role="group" :aria-label="t('review.accounts')">
    <label for="record-accounts">{{ t('review.accountsText') }}</label>
    <textarea
      id="record-accounts"
      v-model="recording.typedAccounts"
      class="mono"
      rows="3"
      spellcheck="false"
      autocomplete="off"
      :placeholder="t('review.accountsExample')"
      :aria-invalid="recording.accountsError !== null"
      aria-describedby="record-users"
      data-testid="record-accounts"
      @input="applySoon"
    />
    <div class="buttons">
      <AppButton small @click="picker?.open()">{{ t('review.chooseAccounts') }}</AppButton>
      <AppButton v-if="result.hasOwnAccounts" small @click="attempt(() => recording.setAccounts(''))">
        {{ t('finish.removeAccounts') }}
      </AppButton>
      <FilePicker
        ref="picker"
        accept=".csv,.tsv,.txt"
        :aria-label="t('review.chooseAccounts')"
        data-testid="record-accounts-file"
        @choose="([file]) => file && read(file)"
      />
    </div>
    <div id="record-users" role="status" data-testid="record-users">
      <p v-if="recording.accountsError" class="bad">{{ messageText(recording.accountsError) }}</p>
      <template v-else>
        <p>{{ summary }}</p>
        <p v-if="use?.count && use.count < use.users" class="few" data-testid="record-few-accounts">
          {{ t('finish.fewAccounts', { n: use.count, users: use.users }) }}
        </p>
      </template>
    </div>
  </div>
</template>

<style scoped>
.accounts {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 6px;
  padding-top: var(--gap);
  border-top: 1px solid var(--border);
  overflow-wrap: anywhere;
}
label {
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
textarea {
  padding: 6px 10px;
  border: 1px solid var(--border-2);
  border-radius: var(--radius-control);
  background: var(--field);
  resize: vertical;
}
.buttons {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
}
.few {
  margin-top: 6px;
  padding: 6px 10px;
  border-radius: var(--radius-banner);
  background: var(--warn-bg);
}
</style>
