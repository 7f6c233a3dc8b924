<script setup lang="ts">
import type { RecordedValue } from '../../../../shared/contract/try-event.ts'
import { recordedText } from '../../../../shared/task/thresholds/own-metrics.ts'
import SectionTitle from '../fields/SectionTitle.vue'
import { useText } from '../../locales/use-text.ts'

/** What a tried step has recorded in custom metrics. */
defineProps<{ values: readonly RecordedValue[] }>()
const { t } = useText()
</script>

<template>
  <section data-testid="recorded-values">
    <SectionTitle :title="t('fold.metrics')" />
    <p v-for="(value, i) in values" :key="i" class="mono">{{ recordedText(value) }}</p>
  </section>
</template>
