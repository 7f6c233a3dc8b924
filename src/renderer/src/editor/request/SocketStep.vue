<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import TextField from '../fields/TextField.vue'
import ExpectFields from './ExpectFields.vue'
import MessageTab from './MessageTab.vue'
import type { RequestForm } from './request-form.ts'

/** The message of a step with a WebSocket: a plain one, or a Socket.IO event. */
const props = defineProps<{ request: RequestForm }>()
const { t } = useText()
const EXAMPLES = { emit: '["say", {"text": "hello"}]', auth: '{"token": "{{step.token}}"}' }
const closes = computed({
  get: () => props.request.close === true,
  set: (on) => (props.request.close = on || undefined),
})
const awaitsAck = computed({
  get: () => props.request.socketio.ack === true,
  set: (on) => (on ? (props.request.socketio.ack = true) : delete props.request.socketio.ack),
})
</script>

<template>
  <div class="switches">
    <SwitchField v-model="request.socketio.isOn" label="Socket.IO" />
    <SwitchField v-model="closes" :label="t('socket.close')" />
  </div>
  <FieldGrid v-if="request.socketio.isOn" class="events">
    <TextField
      v-model="request.socketio.emit"
      class="whole"
      mono
      variables
      path="request.socketio.emit"
      :label="t('socket.emit')"
      :placeholder="EXAMPLES.emit"
    />
    <SwitchField v-model="awaitsAck" :label="t('socket.ack')" />
    <FieldProblem path="request.socketio.ack" />
    <TextField v-model="request.socketio.on" mono path="request.socketio.on" :label="t('socket.on')" />
    <TextField
      v-model="request.socketio.namespace"
      mono
      variables
      path="request.socketio.namespace"
      :label="t('socket.namespace')"
      placeholder="/"
    />
    <TextField
      v-model="request.socketio.auth"
      class="whole"
      mono
      variables
      path="request.socketio.auth"
      :label="t('socket.auth')"
      :placeholder="EXAMPLES.auth"
    />
    <ExpectFields class="whole" :request="request" source="websocket" />
  </FieldGrid>
  <MessageTab v-else :request="request" protocol="websocket" />
</template>

<style scoped>
.switches {
  display: flex;
  flex-wrap: wrap;
  gap: 8px 24px;
  padding: 12px 14px 0;
}
.events {
  padding: 14px;
  overflow: auto;
}
</style>
