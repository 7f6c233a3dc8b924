<script setup lang="ts">
import type { RecordingResult } from '../../../shared/contract/recording.ts'
import AppButton from '../components/AppButton.vue'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'
import PageHeader from '../components/PageHeader.vue'
import { commandKeys, useCommands } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import AccountFields from './AccountFields.vue'
import DiscardButton from './DiscardButton.vue'
import LoginNotes from './LoginNotes.vue'
import MergeNotes from './MergeNotes.vue'
import PlanFields from './PlanFields.vue'
import ReviewList from './ReviewList.vue'
import TargetFields from './TargetFields.vue'
import TransactionChanges from './TransactionChanges.vue'
import { useFinish } from './use-finish.ts'
import { useOutcome } from './use-outcome.ts'
import { useRecordingCommands } from './use-recording-commands.ts'

/** The review of a recording, beside the fields that make it a load test. Its actions stay in view. */
const props = defineProps<{ result: RecordingResult }>()
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t } = useText()
const outcome = useOutcome(() => props.result)
const { saving, finish } = useFinish(outcome)
useCommands({ run: () => void finish('run') })
</script>

<template>
  <PageHeader :title="t('review.title')" class="header">
    <DiscardButton @discard="attempt(recording.close)" />
    <AppButton :disabled="saving" data-testid="record-another" @click="finish('record')">
      {{ t('finish.another') }}
    </AppButton>
    <AppButton :disabled="saving" data-testid="record-open" @click="finish('edit')">
      {{ t('review.open') }}
    </AppButton>
    <EnvironmentSelect />
    <AppButton kind="go" :keys="commandKeys('run')" :disabled="saving" data-testid="record-run" @click="finish('run')">
      {{ t('finish.run') }}
    </AppButton>
  </PageHeader>
  <div class="columns">
    <section class="card finish" :aria-label="t('finish.title')" data-finish>
      <TargetFields :outcome="outcome" />
      <PlanFields :outcome="outcome" :can-log-in-once="result.canLogInOnce === true" />
      <AccountFields v-if="result.users.length > 0" :outcome="outcome" :result="result" />
    </section>
    <div class="review" role="region" tabindex="0" :aria-label="t('review.title')">
      <MergeNotes :outcome="outcome" />
      <LoginNotes v-if="result.loginOnce && outcome.hasPlan && outcome.form.loginOnce" :login="result.loginOnce" />
      <TransactionChanges
        v-if="outcome.preview?.changes"
        v-model="recording.transactionChoices"
        :changes="outcome.preview.changes"
      />
      <ReviewList :result="result" />
    </div>
  </div>
</template>

<style scoped>
.header {
  flex-wrap: wrap;
  height: auto;
  min-height: 66px;
  padding-block: 8px;
}
.columns {
  display: grid;
  flex: 1 1 0px;
  grid-template: minmax(0, 1fr) / 310px minmax(0, 1fr);
  gap: var(--gap);
  min-height: 0;
  padding-bottom: 14px;
}
.finish,
.review {
  position: relative;
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  overflow-y: auto;
}
.finish {
  padding: 12px 14px;
}
:is(.finish, .review) > :deep(*) {
  flex: none;
}
@media (max-width: 1100px) {
  .columns {
    flex: none;
    grid-template: auto / minmax(0, 1fr);
  }
}
</style>
