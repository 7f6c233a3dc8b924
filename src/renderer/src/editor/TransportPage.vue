<script setup lang="ts">
import { computed } from 'vue'
import type { Draft } from './draft/draft.ts'
import ScopeChoice from './connection/ScopeChoice.vue'
import TransportTab from './connection/TransportTab.vue'

/** The connection settings of the task, or of the selected scenario. */
const props = defineProps<{ draft: Draft }>()
const scope = computed<'own' | 'shared'>({
  get: () => (props.draft.scenario?.transport ? 'own' : 'shared'),
  set: (chosen) => (props.draft.scenario!.transport = chosen === 'own' ? { ...props.draft.transport } : null),
})
</script>

<template>
  <ScopeChoice v-if="draft.scenario" v-model="scope" :name="draft.scenario.name" />
  <TransportTab :transport="draft.transport" :is-http="draft.workload.stepwise || draft.protocol === 'http'" />
</template>
