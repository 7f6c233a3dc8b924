<script lang="ts">
/** The methods of the files that were chosen, for all steps that use them. */
const methodsByDescriptor = shallowReactive(new Map<string, string[]>())
</script>

<script setup lang="ts">
import { computed, ref, shallowReactive, useTemplateRef, watch } from 'vue'
import { asAppError } from '../../../../shared/errors.ts'
import { useBridge } from '../../stores/bridge.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import FilePicker from '../../components/FilePicker.vue'
import { useText } from '../../locales/use-text.ts'
import CodeEditor from '../code/CodeEditor.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import { formatJson, jsonFault } from '../fields/json-text.ts'
import MoreFields from '../fields/MoreFields.vue'
import TextField from '../fields/TextField.vue'
import ExpectFields from './ExpectFields.vue'
import { calledMethod, withMethod, type RequestForm } from './request-form.ts'
import { createReads } from '../../stores/reads.ts'
import { chosenText } from '../../../../shared/text-encoding.ts'

/**
 * Edits a gRPC call: the service definition, and the message as JSON. The definition comes from server reflection, or
 * from .proto files that are stored in the task. The slot holds further fields of a stream.
 */
const props = defineProps<{ request: RequestForm }>()
const bridge = useBridge()
const { t, messageText } = useText()
const fault = computed(() => jsonFault(props.request.message))

const picker = useTemplateRef<{ open: () => void }>('picker')
const hasDefinition = computed(() => props.request.descriptor !== '')
const methods = computed(() => methodsByDescriptor.get(props.request.descriptor) ?? [])
/** Why the chosen files cannot be used. */
const problem = ref('')
const reads = createReads()
watch(
  () => props.request,
  () => {
    reads.outdate()
    problem.value = ''
  },
)
const method = computed({
  get: () => calledMethod(props.request.url),
  set: (chosen) => (props.request.url = withMethod(props.request.url, chosen)),
})
const methodOptions = computed(() =>
  [...new Set([...methods.value, method.value])].filter(Boolean).map((value) => ({ value, label: value })),
)

async function read(chosen: File[]): Promise<void> {
  const texts = Promise.all(chosen.map(async (file) => ({ name: file.name, text: await chosenText(file) })))
  await reads.read(
    texts.then((files) => bridge.invoke('proto.read', { files })),
    (found) => {
      methodsByDescriptor.set(found.descriptor, found.methods)
      props.request.proto = chosen.map(({ name }) => name).join(', ')
      props.request.descriptor = found.descriptor
      if (!found.methods.includes(method.value)) method.value = found.methods[0] ?? method.value
      problem.value = ''
    },
    (error) => (problem.value = messageText(asAppError(error))),
  )
}

function useReflection(): void {
  reads.outdate()
  props.request.proto = props.request.descriptor = ''
}
</script>

<template>
  <div class="definition">
    <span class="truncate" :class="{ dim: !hasDefinition }" :title="request.proto">
      {{ hasDefinition ? t('call.described', { file: request.proto || 'descriptor' }) : t('call.asked') }}
    </span>
    <ChoiceSelect
      v-if="methods.length > 1"
      v-model="method"
      :options="methodOptions"
      :label="t('call.method')"
      data-testid="grpc-method"
    />
    <button type="button" class="link" data-path="request.proto" @click="picker?.open()">{{ t('call.choose') }}</button>
    <button v-if="hasDefinition" type="button" class="link" @click="useReflection">{{ t('call.ask') }}</button>
    <FilePicker
      ref="picker"
      multiple
      accept=".proto"
      :aria-label="t('call.choose')"
      data-testid="proto-file"
      @choose="read"
    />
  </div>
  <p v-if="problem" class="bad wrong" role="alert">{{ problem }}</p>
  <FieldProblem class="wrong" path="request.proto" />
  <CodeEditor
    v-model="request.message"
    path="request.message"
    :label="t('call.message')"
    language="json"
    :problems="fault ? [{ line: fault.line, message: t('editor.jsonFault', { line: fault.line }) }] : []"
    :placeholder="t('call.empty')"
    testid="message-input"
  />
  <footer v-if="request.message.trim() !== ''">
    <span v-if="fault" class="warn">{{ t('call.fault', { line: fault.line }) }}</span>
    <template v-else>
      <span class="dim">{{ t('editor.validJson') }}</span>
      <button type="button" class="link" @click="request.message = formatJson(request.message)">
        {{ t('editor.format') }}
      </button>
    </template>
  </footer>
  <FieldProblem class="problem" path="request.message" />
  <MoreFields class="stream" :title="t('call.clientStream')" :in-use="Boolean(request.messagePause)">
    <p class="dim">{{ t('call.listHint') }}</p>
    <TextField
      :model-value="request.messagePause ?? ''"
      class="pause"
      mono
      path="request.messagePause"
      :label="t('call.pause')"
      :placeholder="t('call.noPause')"
      @update:model-value="request.messagePause = $event"
    />
  </MoreFields>
  <MoreFields class="stream" :title="t('call.stream')" :in-use="request.expect !== '' || request.hold !== undefined">
    <ExpectFields :request="request" source="grpc" />
    <div class="held"><slot /></div>
  </MoreFields>
</template>

<style scoped>
.definition {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  gap: 4px 12px;
  align-items: center;
  position: relative;
  padding: 6px 14px;
  border-bottom: 1px solid var(--border);
  font-size: 12px;
}
.definition > span {
  flex: 1 1 180px;
  min-width: 0;
}
.definition button {
  flex: none;
}
.wrong {
  margin: 0;
  padding: 6px 14px 0;
  font-size: 12px;
  line-height: 16px;
}
footer {
  display: flex;
  gap: 12px;
  flex: none;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
.stream {
  flex: none;
  padding: 2px 14px;
  border-top: 1px solid var(--border);
}
.pause {
  max-width: 220px;
  margin-bottom: 10px;
}
.held {
  margin: 10px 0;
}
.problem {
  margin: 0;
  padding: 0 14px 8px;
}
</style>
