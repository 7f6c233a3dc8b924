<script setup lang="ts">
import { computed } from 'vue'
import { withNames } from '../../../shared/task/monitors/monitor-names.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import ThresholdsCard from './checks/ThresholdsCard.vue'
import { metricScopes } from './metric-scopes.ts'
import { scopesOf, scopesOfRun } from './steps/threshold-scopes.ts'
import TolerancesCard from './checks/TolerancesCard.vue'
import { namesIn } from './steps/step-order.ts'

/** The thresholds and tolerances of the task. With scenarios, one card for the selected scenario and one for the whole run. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const environments = useEnvironments()
const monitors = computed(() => [
  ...withNames(props.draft.form.monitors.map((one) => ({ ...one, name: one.name.trim() || undefined }))),
  ...environments.all.flatMap((one) => one.monitors ?? []),
])
const names = computed(() => {
  const { form } = props.draft
  const workloads = form.scenarios.length === 0 ? [form] : form.scenarios
  return [...form.scenarios.map(({ name }) => name), ...workloads.flatMap((one) => (one.stepwise ? namesIn(one) : []))]
})
</script>

<template>
  <ThresholdsCard
    v-model:abort-on-fail="draft.workload.abortOnFail"
    :thresholds="draft.workload.thresholds"
    :scopes="draft.form.script ? null : [...scopesOf(draft.workload), ...metricScopes(draft.form, draft.scenario)]"
    :title="t('editor.thresholds')"
    :sub="draft.scenario?.name ?? t('editor.thresholdsSub')"
    :monitors="draft.scenario ? [] : monitors"
    path="thresholds"
  />
  <ThresholdsCard
    v-if="draft.scenario"
    v-model:abort-on-fail="draft.form.abortOnFail"
    :thresholds="draft.form.thresholds"
    :scopes="draft.form.script ? null : [...scopesOfRun(draft.form.scenarios), ...metricScopes(draft.form)]"
    :title="t('scenarios.thresholds')"
    :sub="t('scenarios.thresholdsSub')"
    :monitors="monitors"
    path="task.thresholds"
  />
  <TolerancesCard :rows="draft.form.tolerances" :names="draft.form.script ? null : names" />
</template>
