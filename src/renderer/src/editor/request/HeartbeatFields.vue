<script setup lang="ts">
import { computed, type WritableComputedRef } from 'vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import MoreFields from '../fields/MoreFields.vue'
import TextField from '../fields/TextField.vue'
import { heartbeatForm, heartbeatInput, type HeartbeatForm } from './heartbeat-form.ts'
import HeartbeatMessage from './HeartbeatMessage.vue'
import type { RequestForm } from './request-form.ts'

/** The heartbeat that a WebSocket sends, and its reply to that of the server. */
const props = defineProps<{ request: RequestForm }>()
const { t } = useText()
const AT = 'request.heartbeat'
const EXAMPLES = { to: 'contains "ping"', reply: '{"type":"pong"}' }

function field<Name extends keyof HeartbeatForm>(name: Name): WritableComputedRef<HeartbeatForm[Name]> {
  const form = (): HeartbeatForm => props.request.heartbeat ?? heartbeatForm()
  return computed({ get: () => form()[name], set: (value) => (props.request.heartbeat = { ...form(), [name]: value }) })
}
const every = field('every')
const message = field('message')
const answer = field('expect')
const replyTo = field('replyTo')
const reply = field('reply')
</script>

<template>
  <MoreFields :title="t('heartbeat.title')" :in-use="heartbeatInput(request.heartbeat) !== undefined">
    <FieldGrid>
      <TextField v-model="every" mono :path="`${AT}.every`" :label="t('heartbeat.every')" placeholder="25s" />
      <TextField v-model="answer" mono :path="`${AT}.expect`" :label="t('heartbeat.expect')" placeholder="echo" />
      <HeartbeatMessage v-model="message" :at="AT" :label="t('heartbeat.message')" :placeholder="t('heartbeat.ping')" />
      <TextField
        v-model="replyTo"
        class="whole"
        mono
        :path="`${AT}.reply.to`"
        :label="t('heartbeat.replyTo')"
        :placeholder="EXAMPLES.to"
      />
      <HeartbeatMessage
        v-model="reply"
        :at="`${AT}.reply`"
        :label="t('heartbeat.reply')"
        :placeholder="EXAMPLES.reply"
      />
      <FieldProblem :path="AT" />
    </FieldGrid>
  </MoreFields>
</template>
