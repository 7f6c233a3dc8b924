<script setup lang="ts">
import { computed, defineAsyncComponent, watch } from 'vue'
import { useText } from '../locales/use-text.ts'
import ChecksTab from './ChecksTab.vue'
import { isWritten, SIDES } from './code/code-form.ts'
import type { Draft } from './draft/draft.ts'
import { jsonFault, looksLikeJson } from './fields/json-text.ts'
import { queryPairs, withQuery } from './fields/pairs.ts'
import PairTable from './fields/PairTable.vue'
import StepTab from './steps/StepTab.vue'
import TabbedPane from './fields/TabbedPane.vue'
import { firstTab, pathsOfTab, tabsOf, type TabName } from './draft/tabs.ts'
import BodyTab from './request/BodyTab.vue'
import GrpcTab from './request/GrpcTab.vue'
import HoldFields from './steps/HoldFields.vue'
import { isTabInUse } from './draft/in-use.ts'
import InheritedAuth from './InheritedAuth.vue'
import HeartbeatFields from './request/HeartbeatFields.vue'
import MessageTab from './request/MessageTab.vue'
import ResponseTab from './request/ResponseTab.vue'
import SocketStep from './request/SocketStep.vue'
import StepOptions from './steps/StepOptions.vue'
import CommonHeaders from './CommonHeaders.vue'

/** The parts of the selected request as tabs, depending on the protocol. Each tab has a short note on its content. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const CodeTab = defineAsyncComponent(() => import('./step-code/CodeTab.vue'))
const query = computed({
  get: () => queryPairs(props.draft.request.url),
  set: (pairs) => (props.draft.request.url = withQuery(props.draft.request.url, pairs)),
})

const names = computed(() => tabsOf(props.draft.protocol, props.draft.workload.stepwise))
const tabs = computed(() =>
  names.value.map((name) => ({
    name,
    label: labelOf(name),
    note: noteOf(name),
    hasProblem: pathsOf(name).some((path) => props.draft.problemAt(path) !== undefined),
    hasWarning: pathsOf(name).some((path) => props.draft.warningsAt(path).length > 0),
    isUnused: !isTabInUse(name, props.draft.request),
  })),
)
watch([names, () => props.draft.protocol], (_, [, former]) => {
  const { protocol, request, tab } = props.draft
  const isOther = protocol !== former && protocol !== 'http'
  if (isOther || !names.value.includes(tab)) props.draft.tab = firstTab(protocol, request.body !== '')
})

function pathsOf(tab: TabName): string[] {
  return pathsOfTab(tab, props.draft.workload.stepwise ? props.draft.selected : null)
}

function labelOf(tab: TabName): string {
  if (tab === 'call') return t('editor.message')
  if (tab === 'checks' && props.draft.workload.stepwise) return t('editor.checksAndValues')
  return t(tab === 'headers' && props.draft.protocol === 'grpc' ? 'call.metadata' : `editor.${tab}`)
}

function noteOf(tab: TabName): string {
  const { form, request, workload, scenario, step } = props.draft
  switch (tab) {
    case 'query':
      return countOf(query.value)
    case 'headers':
      return countOf(request.headers)
    case 'body':
      return bodyNote()
    case 'answer':
      return request.stream === '' ? '' : t(`stream.${request.stream}`)
    case 'checks':
      return countOf([
        ...workload.checks,
        ...(scenario === undefined ? [] : form.checks),
        ...(workload.stepwise ? [...step.checks, ...step.extract] : []),
      ])
    case 'code':
      return countOf(SIDES.filter((side) => isWritten(step[side])))
    case 'message':
    case 'call':
    case 'step':
      return ''
  }
}

function bodyNote(): string {
  const { bodyKind, body, form, parts } = props.draft.request
  if (bodyKind === 'form') return countOf(form)
  if (bodyKind === 'multipart') return countOf(parts)
  if (bodyKind === 'file') return t('editor.file')
  if (body === '') return ''
  if (!looksLikeJson(body)) return t('editor.text')
  return jsonFault(body) === null ? 'JSON' : 'JSON ▲'
}

function countOf(entries: readonly unknown[]): string {
  return entries.length === 0 ? '' : String(entries.length)
}

/** A single request needs `hold` for it. Socket.IO has its own heartbeat. */
const mayBeat = computed(() => {
  const { protocol, workload, request } = props.draft
  return (
    protocol === 'websocket' &&
    !request.socketio.isOn &&
    (workload.stepwise || (request.hold ?? request.heartbeat) !== undefined)
  )
})
</script>

<template>
  <section class="card" :aria-label="t('editor.request')">
    <TabbedPane
      v-model="draft.tab"
      :tabs="tabs"
      :label="t('editor.request')"
      :whole="['body', 'message', 'call', 'code']"
    >
      <template #query>
        <PairTable v-model="query" path="request.query" :name-label="t('editor.parameter')" />
        <InheritedAuth :draft="draft" place="query" />
      </template>
      <template #headers>
        <PairTable
          v-model="draft.request.headers"
          path="request.headers"
          :headers="draft.protocol !== 'grpc'"
          :name-label="t(draft.protocol === 'grpc' ? 'call.name' : 'editor.header')"
        />
        <InheritedAuth :draft="draft" place="header" />
        <CommonHeaders :draft="draft" />
      </template>
      <template #body><BodyTab :request="draft.request" /></template>
      <template #checks><ChecksTab :draft="draft" /></template>
      <template #code>
        <CodeTab
          v-model:side="draft.codeSide"
          :context="draft"
          @open="Object.assign(draft, { page: 'sharedCode', codePart: $event })"
        />
      </template>
      <template #answer>
        <ResponseTab :request="draft.request"><HoldFields :form="draft.workload" :step="draft.step" /></ResponseTab>
      </template>
      <template #step>
        <StepTab v-if="draft.workload.stepwise" :form="draft.workload" :index="draft.selected" />
        <StepOptions :step="draft.step" :index="draft.selected" />
      </template>
      <template #message>
        <SocketStep
          v-if="
            draft.protocol === 'websocket' &&
            (draft.workload.stepwise || draft.request.socketio.isOn || draft.request.close)
          "
          :request="draft.request"
        />
        <MessageTab v-else :request="draft.request" :protocol="draft.protocol === 'tcp' ? 'tcp' : 'websocket'" />
        <HoldFields v-if="draft.protocol === 'websocket'" class="held" :form="draft.workload" :step="draft.step" />
        <HeartbeatFields v-if="mayBeat" class="held" :request="draft.request" />
      </template>
      <template #call>
        <GrpcTab :request="draft.request"><HoldFields :form="draft.workload" :step="draft.step" /></GrpcTab>
      </template>
    </TabbedPane>
  </section>
</template>

<style scoped>
.card {
  display: flex;
  min-width: 0;
  min-height: 0;
}
.held {
  padding: 0 14px 14px;
}
</style>
