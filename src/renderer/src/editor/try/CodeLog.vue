<script setup lang="ts">
import type { TriedCode } from '../../../../shared/contract/try-event.ts'
import { latency } from '../../../../shared/format.ts'
import { useText } from '../../locales/use-text.ts'
import SectionTitle from '../fields/SectionTitle.vue'

/** What the code of a tried step has logged, and the requests that it has sent itself. */
defineProps<{ code: TriedCode }>()
const { t } = useText()
</script>

<template>
  <ul v-if="code.log.length > 0" class="mono" data-testid="code-log" :aria-label="t('log.lines')">
    <li v-for="({ level, text }, i) in code.log" :key="i" :class="{ warn: level === 'warn', bad: level === 'error' }">
      <span v-if="level !== 'info'" class="dim">{{ level }}</span><span class="text">{{ text }}</span>
    </li>
  </ul>
  <p v-else class="dim">{{ t('stepCode.noLog') }}</p>
  <section v-if="code.requests.length > 0" data-testid="code-requests">
    <SectionTitle :title="t('stepCode.requests')" />
    <ul class="mono">
      <li v-for="({ method, url, status, totalMs }, i) in code.requests" :key="i">
        <b :class="{ bad: status === null || status >= 400 }">{{ status ?? t('try.failed') }}</b>
        <span class="text">{{ method }} {{ url }}</span>
        <span class="dim">{{ latency(totalMs) }}</span>
      </li>
    </ul>
  </section>
</template>

<style scoped>
li {
  display: flex;
  gap: 10px;
  line-height: 22px;
  white-space: nowrap;
}
.text {
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
section {
  margin-top: 14px;
}
</style>
