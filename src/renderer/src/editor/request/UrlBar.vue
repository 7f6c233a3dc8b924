<script setup lang="ts">
import { computed, nextTick } from 'vue'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import { METHODS } from '../../../../shared/task/schema/parts/request-schema.ts'
import { readTaskUrl } from '../../../../shared/task/request/target-url.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import { isImportable } from '../../composables/use-paste.ts'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import type { RequestForm } from './request-form.ts'
import { beginsWithVariable, protocolOfForm } from './request-protocol.ts'

/**
 * Protocol, method and URL. The protocol is that of the URL, and the parent changes both when one is chosen. Enter emits
 * `try`, which sends a test request. Pasting a command or an export emits `import`, which fills in the whole form.
 */
const props = defineProps<{ request: RequestForm }>()
const emit = defineEmits<{ import: [text: string]; try: []; choose: [protocol: Protocol] }>()
const { problemAt, touch } = useFieldProblems()
const { t } = useText()
/** Protocol names are the same in every language. */
const PROTOCOLS: { value: Protocol; label: string }[] = [
  { value: 'http', label: 'HTTP' },
  { value: 'websocket', label: 'WebSocket' },
  { value: 'tcp', label: 'TCP' },
  { value: 'grpc', label: 'gRPC' },
]
const EXAMPLES: Partial<Record<Protocol, string>> = {
  websocket: 'wss://chat.example/room',
  tcp: 'tcp://127.0.0.1:6379',
  grpc: 'grpc://127.0.0.1:50051/shop.Orders/Get',
}
const methods = computed(() =>
  [...new Set([...METHODS, props.request.method])].map((method) => ({ value: method, label: method })),
)
const protocol = computed<Protocol>({
  get: () => protocolOfForm(props.request),
  set: (chosen) => emit('choose', chosen),
})
const isWrong = computed(() => problemAt('request.url') !== undefined)

function paste(event: ClipboardEvent): void {
  const text = event.clipboardData?.getData('text') ?? ''
  if (!isImportable(text)) return
  event.preventDefault()
  emit('import', text)
}
/**
 * Adds a missing scheme to the URL in the field, so that the user sees it. An empty URL shows no error until the user
 * tries the task.
 */
function complete(): void {
  if (props.request.url.trim() === '') return
  touch('request.url')
  // The value of a variable can have a scheme of its own.
  if (beginsWithVariable(props.request.url)) return
  const read = readTaskUrl(props.request.url)
  if (read.ok && !/^[a-z][a-z0-9+.-]*:\/\//i.test(props.request.url.trim())) props.request.url = read.url
}
function enter(event: KeyboardEvent): void {
  if (event.defaultPrevented) return
  event.preventDefault()
  complete()
  void nextTick(() => emit('try'))
}
</script>

<template>
  <div class="bar" :class="{ wrong: isWrong }">
    <ChoiceSelect
      v-model="protocol"
      plain
      class="protocol"
      :options="PROTOCOLS"
      :label="t('editor.protocol')"
      data-testid="protocol-select"
    />
    <ChoiceSelect
      v-if="protocol === 'http'"
      v-model="request.method"
      plain
      :options="methods"
      :label="t('editor.method')"
      data-testid="method-select"
    />
    <input
      v-model="request.url"
      class="mono"
      type="text"
      inputmode="url"
      spellcheck="false"
      autocomplete="off"
      autocapitalize="off"
      :placeholder="EXAMPLES[protocol] ?? t('editor.urlPlaceholder')"
      :aria-label="t('editor.url')"
      :aria-invalid="isWrong"
      data-path="request.url"
      data-variables
      data-testid="url-input"
      @paste="paste"
      @blur="complete"
      @keydown.enter.exact="enter"
    />
  </div>
  <FieldProblem path="request.url" />
  <FieldProblem path="request.method" />
</template>

<style scoped>
.bar {
  display: flex;
  flex: none;
  height: 38px;
  margin-bottom: 12px;
  border: 1px solid var(--control);
  border-radius: 8px;
  background: var(--surface);
}
.bar:focus-within {
  border-color: var(--accent);
}
.wrong {
  border-color: var(--bad);
}
.bar :deep(.trigger) {
  height: 36px;
  padding: 0 12px;
  border-radius: 0;
}
.bar :deep(.protocol) {
  border-radius: 7px 0 0 7px;
  font-weight: 500;
  color: var(--text-2);
}
.bar :deep(.trigger + .trigger),
input {
  border-left: 1px solid var(--border-2);
}
input {
  flex: 1;
  min-width: 0;
  padding: 0 12px;
  border-width: 0 0 0 1px;
  border-radius: 0 7px 7px 0;
  background: none;
  font-size: 13px;
  outline: none;
}
</style>
