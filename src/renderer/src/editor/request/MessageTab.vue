<script setup lang="ts">
import { computed } from 'vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import CodeEditor from '../code/CodeEditor.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import ExpectFields from './ExpectFields.vue'
import { SENT_FIELDS } from './heartbeat-form.ts'
import { holdOf, sentText, type RequestForm } from './request-form.ts'

/** WebSocket and TCP: what an iteration sends, and what ends it. */
const props = defineProps<{ request: RequestForm; protocol: 'websocket' | 'tcp' }>()
const { t } = useText()
const SHOWN = 60

const kinds = computed(() =>
  (['text', 'hex', 'base64'] as const).map((value) => ({ value, label: t(`message.${value}`) })),
)
const lineEnds = [
  { value: 'lf' as const, label: 'LF' },
  { value: 'crlf' as const, label: 'CRLF' },
]
const path = computed(() => `request.${SENT_FIELDS[props.request.sendAs]}`)
/** The text as it is sent, with visible line endings. */
const preview = computed(() => {
  const { send, sendAs } = props.request
  if (send === '' || sendAs !== 'text') return ''
  const text = sentText(props.request)
  const escaped = JSON.stringify(text).slice(1, -1)
  const shown = escaped.length > SHOWN ? `${escaped.slice(0, SHOWN)}…` : escaped
  return `${t('message.bytes', { n: new TextEncoder().encode(text).length })} ${shown}`
})
</script>

<template>
  <div class="kind">
    <SegmentedControl v-model="request.sendAs" :options="kinds" :label="t('message.as')" />
    <SegmentedControl
      v-if="request.sendAs === 'text'"
      v-model="request.lineEnds"
      :options="lineEnds"
      :label="t('message.lineEnds')"
    />
    <span v-if="protocol === 'websocket'" class="dim">
      {{ t(request.sendAs === 'text' ? 'message.textFrame' : 'message.binaryFrame') }}
    </span>
  </div>
  <CodeEditor
    v-model="request.send"
    :path="path"
    :label="t('message.send')"
    :placeholder="t(holdOf(request) === undefined ? 'message.example' : 'message.exampleHeld')"
    testid="send-input"
  />
  <p v-if="preview" class="preview dim mono truncate">{{ preview }}</p>
  <FieldProblem class="problem" :path="path" />
  <ExpectFields class="expect" :request="request" :source="protocol" />
</template>

<style scoped>
.kind {
  display: flex;
  align-items: center;
  gap: 12px;
  flex: none;
  padding: 12px 14px 0;
}
.kind span {
  font-size: 12px;
}
.preview {
  flex: none;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
}
.problem {
  margin: 0;
  padding: 0 14px 8px;
}
.expect {
  padding: 12px 14px 14px;
  border-top: 1px solid var(--border);
}
</style>
