<script setup lang="ts">
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft.ts'
import ThresholdsCard from './checks/ThresholdsCard.vue'
import { EVERYTHING } from './checks/threshold-choices.ts'
import { scopesOf } from './steps/threshold-scopes.ts'

/** The thresholds of the task. With scenarios, one card for the selected scenario and one for the whole run. */
defineProps<{ draft: Draft }>()
const { t } = useText()
</script>

<template>
  <ThresholdsCard
    v-model:abort-on-fail="draft.workload.abortOnFail"
    :thresholds="draft.workload.thresholds"
    :scopes="draft.form.script ? null : scopesOf(draft.workload)"
    :title="t('editor.thresholds')"
    :sub="draft.scenario?.name ?? t('editor.thresholdsSub')"
    path="thresholds"
  />
  <ThresholdsCard
    v-if="draft.scenario"
    v-model:abort-on-fail="draft.form.abortOnFail"
    :thresholds="draft.form.thresholds"
    :scopes="
      draft.form.script
        ? null
        : [EVERYTHING, ...draft.form.scenarios.map(({ name }) => ({ kind: 'scenario' as const, name }))]
    "
    :title="t('scenarios.thresholds')"
    :sub="t('scenarios.thresholdsSub')"
    path="task.thresholds"
  />
</template>
