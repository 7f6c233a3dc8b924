<script setup lang="ts">
import { ref } from 'vue'
import type { TryEvent } from '../../../../shared/contract/try-event.ts'
import { latency } from '../../../../shared/format.ts'
import { texts } from '../../../../shared/messages/message.ts'
import { useText } from '../../locales/use-text.ts'
import SectionTitle from '../fields/SectionTitle.vue'
import ResponseBody from './ResponseBody.vue'
import SentRequest from './SentRequest.vue'

/** One thing that a tried script has done. A request opens to show what was sent and received. */
defineProps<{ event: TryEvent }>()
const { t, fieldText } = useText()
const isOpen = ref(false)
</script>

<template>
  <h3 v-if="event.type === 'stage'" class="dim">{{ t(`scriptTry.${event.stage}`) }}</h3>
  <details v-else-if="event.type === 'request'" @toggle="isOpen = $event.newState === 'open'">
    <summary>
      <b :class="event.step.ok ? 'ok' : 'bad'">{{ event.step.status ?? t(event.step.ok ? 'try.ok' : 'try.failed') }}</b>
      <span class="mono">{{ event.step.method }} {{ event.step.url }}</span>
      <span class="dim time">{{ latency(event.step.timings.totalMs) }}</span>
      <span v-if="event.step.error" class="bad">{{ fieldText(event.step.error, 'message') }}</span>
    </summary>
    <div v-if="isOpen" class="exchange">
      <pre class="mono">{{ event.step.head.trim() }}</pre>
      <div v-if="event.step.page" class="page"><ResponseBody :response="event.step" /></div>
      <template v-else>
        <pre class="mono">{{ event.step.body }}</pre>
        <p v-if="event.step.truncated" class="dim">{{ t('try.cut') }}</p>
      </template>
      <template v-if="event.step.sent">
        <SectionTitle :title="t('try.sent')" />
        <SentRequest :sent="event.step.sent" />
      </template>
    </div>
  </details>
  <p v-else-if="event.type === 'check'">
    <b
      :class="event.ok ? 'ok' : 'bad'"
      role="img"
      :aria-label="t(event.ok ? 'scriptTry.passed' : 'scriptTry.failed')"
      >{{ event.ok ? '✓' : '✕' }}</b
    >
    {{ event.name }}
  </p>
  <p v-else-if="event.type === 'message'">
    <span class="dim">{{ t(event.isSent ? 'scriptTry.sent' : 'scriptTry.received') }}</span> <span class="mono">{{
      event.text
    }}</span>
  </p>
  <p v-else :class="event.type === 'error' ? 'bad' : 'dim'">
    {{ fieldText(texts({ message: event.message }), 'message') }}
  </p>
</template>

<style scoped>
h3 {
  font-size: 12px;
  font-weight: 600;
}
summary {
  cursor: pointer;
}
summary > * {
  margin-right: 8px;
}
.time {
  white-space: nowrap;
}
.exchange {
  margin: 2px 0 8px 4px;
  padding-left: 10px;
  border-left: 2px solid var(--border);
  line-height: 18px;
}
.page {
  display: flex;
  flex-direction: column;
  height: 320px;
  margin-bottom: 8px;
  border: 1px solid var(--border);
  border-radius: 8px;
}
pre {
  margin: 0 0 8px;
  color: var(--text-2);
  white-space: pre-wrap;
}
</style>
