<script setup lang="ts">
import { answerText } from '../../../../shared/results/model-answer.ts'
import { computed, ref, watch } from 'vue'
import { bytes, latency } from '../../../../shared/format.ts'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import AppButton from '../../components/AppButton.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import IconButton from '../../components/IconButton.vue'
import { useNow } from '../../composables/use-now.ts'
import { codeErrorOf, type CodeError } from '../../labels/code-error.ts'
import { ago } from '../../labels/time-text.ts'
import { useText } from '../../locales/use-text.ts'
import SectionTitle from '../fields/SectionTitle.vue'
import TabbedPane from '../fields/TabbedPane.vue'
import VariableName from '../fields/VariableName.vue'
import type { StepsForm } from '../steps/step-form.ts'
import { stepName } from '../steps/flow-form.ts'
import CodeLog from './CodeLog.vue'
import ResponseBody from './ResponseBody.vue'
import { cookiesIn, cookieValue, headersIn, headerValue, type ResponseValue } from './response-value.ts'
import ResponsePairs from './ResponsePairs.vue'
import RecordedValues from './RecordedValues.vue'
import SentRequest from './SentRequest.vue'
import { firstShown, statusText } from './tried-response.ts'
import { failedStep, resultsOf, type Attempt } from './use-attempt.ts'
import ValueBar from './ValueBar.vue'

/**
 * Shows the selected step's response from the last "Try once", which uses the same code as a real run. The user can
 * turn a value in it into a check or a variable. The `next` event asks to open the next step, to use the variable
 * there.
 */
const props = defineProps<{ form: StepsForm; protocol: Protocol; attempt: Attempt | null; trying: boolean }>()
/** Index of the selected step. */
const selected = defineModel<number>('selected', { required: true })
const isLarge = defineModel<boolean>('large', { default: false })
const emit = defineEmits<{ next: []; showCode: [error: CodeError] }>()
const { t, fieldText, messageText, language } = useText()
const now = useNow(10_000)
const result = computed(() => props.attempt?.result ?? null)
const responses = computed(() =>
  result.value === null ? [] : resultsOf(result.value, props.form.steps, selected.value),
)
/** Which execution of the step is shown, if a flow or `retry` has repeated it. */
const turn = ref('0')
const turns = computed(() =>
  responses.value.map((_, i) => ({ value: String(i), label: t('try.turn', { n: i + 1, of: responses.value.length }) })),
)
const response = computed(() => responses.value[Number(turn.value)] ?? responses.value[0])
const failed = computed(() => (result.value === null ? -1 : failedStep(result.value, props.form.steps)))

type Tab = `response-${'body' | 'headers' | 'cookies' | 'checks' | 'log' | 'sent'}`
const tab = ref<Tab>('response-body')
const chosen = ref<ResponseValue | null>(null)
watch([() => props.attempt, selected], () => (turn.value = String(firstShown(responses.value))), { immediate: true })
watch([response, tab], () => (chosen.value = null))

const headers = computed(() => headersIn(response.value?.head ?? ''))
const headerRows = computed(() =>
  headers.value.map(({ name, value }) => ({ name, text: value, value: headerValue(name, value) })),
)
const cookieRows = computed(() =>
  cookiesIn(headers.value).map(({ name, value, attributes }) => ({
    name,
    text: value,
    note: attributes,
    value: cookieValue(name, value),
  })),
)
const tabs = computed(() => {
  const { checks = [], extracted = {}, code, recorded } = response.value ?? {}
  const passed = checks.filter(({ ok }) => ok).length
  const countOf = (rows: readonly unknown[]): string => (rows.length === 0 ? '' : String(rows.length))
  const all = [
    { name: 'response-body' as const, label: t('try.body') },
    { name: 'response-headers' as const, label: t('try.headers'), note: countOf(headers.value) },
    { name: 'response-cookies' as const, label: t('try.cookies'), note: countOf(cookieRows.value) },
    {
      name: 'response-checks' as const,
      label: t(props.form.stepwise ? 'editor.checksAndValues' : 'editor.checks'),
      note: checks.length === 0 ? countOf(Object.keys(extracted)) : `${String(passed)}/${String(checks.length)}`,
      isWarning: passed < checks.length,
    },
    ...(code === undefined
      ? []
      : [{ name: 'response-log' as const, label: t('stepCode.log'), note: countOf([...code.log, ...code.requests]) }]),
    ...(response.value?.sent === undefined ? [] : [{ name: 'response-sent' as const, label: t('try.sent') }]),
  ]
  // An empty tab is left out, unless it is open.
  return all.filter(
    (one) =>
      !('note' in one && one.note === '') ||
      one.name === tab.value ||
      (one.name === 'response-checks' && recorded !== undefined),
  )
})

watch(tabs, (now) => {
  if (response.value && !now.some(({ name }) => name === tab.value)) tab.value = 'response-body'
})

function showCode(): void {
  const { code, error } = response.value!
  const { path, line } = code!.thrownAt!
  // The editor shows the place itself.
  const message = error === null ? '' : fieldText(error, 'message').replace(/^.*?:\d+(?:: |：)/, '')
  const steps = props.form.steps.map((step, i, all) => ({ ...step, name: stepName(all, i) }))
  // A function that another step has defined fails in the script of that step.
  const step = codeErrorOf({ steps }, error?.message ?? '')?.step ?? steps[selected.value]!.name
  emit('showCode', { step, path, line: line ?? 1, message })
}

const phases = computed(() => {
  const { dnsMs, connectMs, tlsMs, firstByteMs } = response.value?.timings ?? {}
  const known = [
    ['DNS', dnsMs],
    [t('try.connect'), connectMs],
    ['TLS', tlsMs],
    [t('try.firstByte'), firstByteMs],
  ] as const
  return known.flatMap(([name, ms]) => (ms == null ? [] : [`${name} ${latency(ms)}`])).join(' · ')
})
/** Only HTTP and gRPC responses can pass values on to later steps. */
const shownValue = computed(() =>
  chosen.value === null || props.protocol === 'http' || props.protocol === 'grpc'
    ? chosen.value
    : { ...chosen.value, extract: null },
)
</script>

<template>
  <section class="card" :aria-label="t('try.title')" data-testid="response-pane">
    <header>
      <h2>{{ t('try.title') }}</h2>
      <b v-if="response?.code?.isSkipped && response.ok" class="status" data-testid="try-status">{{
        t('stepCode.skipped')
      }}</b>
      <template v-else-if="response">
        <span class="status" data-testid="try-status"
          ><b :class="response.ok ? 'ok' : 'bad'">{{
            statusText(response) ?? t(response.ok ? 'try.ok' : 'try.failed')
          }}</b>
          {{ latency(response.timings.totalMs) }}</span
        >
        <span class="dim">{{ bytes(response.bodyBytes) }}</span>
      </template>
      <ChoiceSelect v-if="turns.length > 1" v-model="turn" plain :options="turns" :label="t('try.turns')" />
      <span v-if="attempt" class="dim">{{ trying ? t('editor.trying') : ago(attempt.at, now, language) }}</span>
      <span v-if="phases" class="dim">{{ phases }}</span>
      <span v-if="response?.answer" class="dim">{{ answerText(response.answer) }}</span>
      <IconButton
        v-if="response || isLarge"
        class="enlarge"
        data-testid="enlarge-response"
        :icon="isLarge ? 'shrink' : 'enlarge'"
        :label="t(isLarge ? 'try.shrink' : 'try.enlarge')"
        @click="isLarge = !isLarge"
      />
    </header>

    <p v-if="attempt === null" class="hint">
      {{ t(trying ? 'editor.trying' : form.stepwise ? 'try.noneOfSteps' : 'try.none') }}
    </p>
    <div v-else-if="attempt.ask" class="hint ask">
      <p>{{ t('try.ask', { host: attempt.ask.host }) }}</p>
      <AppButton small data-testid="try-allow" @click="attempt.ask.send">{{ t('try.send') }}</AppButton>
    </div>
    <p v-else-if="attempt.error" class="hint bad">{{ messageText(attempt.error.problems[0] ?? attempt.error) }}</p>
    <div v-else-if="!response" class="hint ask">
      <p>{{ t('try.notExecuted') }}</p>
      <AppButton v-if="failed !== -1" small @click="selected = failed">
        {{ t('try.showFailed', { name: form.steps[failed]?.name ?? '' }) }}
      </AppButton>
    </div>
    <template v-else>
      <p v-if="response.retryInMs !== undefined" class="url">
        {{ t('try.retried', { time: latency(response.retryInMs) }) }}
      </p>
      <p v-if="response.error" class="error bad">
        {{ fieldText(response.error, 'message') }}
        <button v-if="response.code?.thrownAt" type="button" class="link" data-testid="show-code" @click="showCode">
          {{
            response.code.thrownAt.line === null
              ? t('stepCode.show')
              : t('stepCode.showLine', { line: response.code.thrownAt.line })
          }}
        </button>
      </p>
      <TabbedPane v-model="tab" :tabs="tabs" :label="t('try.title')" :whole="['response-body']">
        <template #beside>
          <p v-if="response.url" class="address mono truncate" :title="response.url">
            {{ protocol === 'grpc' ? '' : response.method }} {{ response.url }}
          </p>
        </template>
        <template #response-body>
          <ResponseBody v-if="response.body" v-model="chosen" :response="response" />
          <p v-else class="hint">{{ t('try.noBody') }}</p>
        </template>
        <template #response-headers>
          <ResponsePairs v-if="headerRows.length > 0" v-model="chosen" :rows="headerRows" :label="t('try.headers')" />
          <p v-else class="dim">{{ t('try.noHeaders') }}</p>
        </template>
        <template #response-cookies>
          <ResponsePairs v-if="cookieRows.length > 0" v-model="chosen" :rows="cookieRows" :label="t('try.cookies')" />
          <p v-else class="dim">{{ t('try.noCookies') }}</p>
        </template>
        <template #response-checks>
          <ul v-if="response.checks.length > 0" class="mono results">
            <li v-for="(check, i) in response.checks" :key="i">
              <b :class="check.ok ? 'ok' : 'bad'">{{ check.ok ? '✓' : '✕' }}</b> {{ check.expression }}
              <span class="dim">{{ fieldText(check, 'actual') }}</span>
            </li>
          </ul>
          <p v-else class="dim">{{ t('try.noChecks') }}</p>
          <section v-if="Object.keys(response.extracted ?? {}).length > 0" class="extracted">
            <SectionTitle :title="t(response.code ? 'stepCode.values' : 'try.handedOn')" />
            <ul class="mono results">
              <li v-for="(value, name) in response.extracted" :key="name">
                <VariableName :name="`step.${name}`" /> = {{ value }}
              </li>
            </ul>
          </section>
          <RecordedValues v-if="response.recorded" class="extracted" :values="response.recorded" />
        </template>
        <template #response-log><CodeLog v-if="response.code" :code="response.code" /></template>
        <template #response-sent><SentRequest v-if="response.sent" :sent="response.sent" /></template>
      </TabbedPane>
      <ValueBar
        v-if="shownValue"
        :value="shownValue"
        :form="form"
        :step="selected"
        :values="response.values"
        @close="chosen = null"
        @next="emit('next')"
      />
    </template>
  </section>
</template>

<style scoped>
.card {
  display: flex;
  flex-direction: column;
  min-width: 0;
  min-height: 0;
  overflow: hidden;
}
header {
  position: relative;
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 2px 12px;
  flex: none;
  min-height: 30px;
  padding: 5px 40px 0 14px;
  font-size: 12px;
  white-space: nowrap;
}
.enlarge {
  position: absolute;
  top: 3px;
  right: 8px;
}
h2 {
  font-size: 13px;
  font-weight: 600;
}
.status {
  font-size: 13px;
}
.status b {
  font-weight: 650;
}
.hint {
  padding: 8px 14px 14px;
  color: var(--text-3);
}
.hint.bad {
  color: var(--bad);
}
.ask {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 12px;
  color: var(--text);
}
.url,
.error {
  flex: none;
  padding: 0 14px 6px;
}
.error .link {
  min-height: 24px;
  margin-left: 6px;
  text-decoration: underline;
}
.url {
  padding-bottom: 0;
  color: var(--text-3);
}
.address {
  flex: 1 1 0px;
  color: var(--text-3);
  text-align: right;
}
.results li {
  line-height: 22px;
  overflow-wrap: anywhere;
}
.extracted {
  margin-top: 14px;
}
</style>
