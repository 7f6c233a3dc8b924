<script setup lang="ts">
import type { Run } from '../../../shared/results/run.ts'
import AppButton from '../components/AppButton.vue'
import EmptyState from '../components/EmptyState.vue'
import { useRerun } from '../composables/use-start.ts'
import { mayTryHere } from '../../../shared/results/views/run-placement.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'

/** Stands in place of the results of a run that could not start. In a cluster, this machine can try it alone. */
defineProps<{ run: Run }>()
const [cluster, repeat] = [useCluster(), useRerun()]
const { t } = useText()
</script>

<template>
  <EmptyState :title="t('run.notStarted')" :text="t('run.notStartedAdvice')">
    <template v-if="cluster.view?.mode === 'redis' && mayTryHere(run)" #default>
      <AppButton data-testid="run-here" @click="repeat(run, { onThisMachine: true })">{{
        t('runAs.runHere')
      }}</AppButton>
    </template>
  </EmptyState>
</template>
