<script setup lang="ts">
import { computed } from 'vue'
import type { RouteLocationRaw } from 'vue-router'
import { elapsed, latency } from '../../../../shared/format.ts'
import type { ErrorGroup } from '../../../../shared/results/summary.ts'
import { errorAnswers, type ErrorCells } from '../../../../shared/tables/response-tables.ts'
import { useText } from '../../locales/use-text.ts'
import { bodyOfSample, type RequestBody } from '../../../../shared/results/views/sample-request.ts'

const props = defineProps<{
  group: ErrorGroup
  cells: ErrorCells
  open: boolean
  copyable: boolean
  codeLink: { line: number; to: RouteLocationRaw } | null
  bodies: readonly RequestBody[]
  nodeOf: (id: string) => string | null
}>()
defineEmits<{ toggle: []; copy: [] }>()
const { t, fieldText } = useText()
const answers = computed(() => errorAnswers(props.group, t))
</script>

<template>
  <button type="button" class="row" :class="{ open }" :aria-expanded="open" @click="$emit('toggle')">
    <span class="arrow" aria-hidden="true">{{ open ? '▾' : '▸' }}</span>
    <span class="label"
      ><i :style="{ background: `var(--${cells.cause.colour})` }" aria-hidden="true" />{{ cells.cause.text }}</span
    >
    <b>{{ cells.count.text }}</b>
    <span class="share">{{ cells.share.text }}</span>
  </button>
  <p v-if="codeLink" class="code" :class="{ open }">
    <RouterLink class="link" :to="codeLink.to" data-testid="show-code">{{
      t('stepCode.showLine', { line: codeLink.line })
    }}</RouterLink>
  </p>
  <div v-if="open" class="samples">
    <p class="first">
      {{ t('error.first', { time: cells.first.text }) }}
      <button v-if="copyable" type="button" class="link" data-testid="copy-curl" @click="$emit('copy')">
        {{ t('tasks.copyCurl') }}
      </button>
    </p>
    <article v-for="({ sample, times, cut }, i) in answers.shown" :key="sample.answer ?? i" class="mono">
      <h3 v-if="times" class="times">{{ t('error.times', { times }) }}</h3>
      <p class="request"><b>{{ sample.method }}</b> {{ sample.url }}</p>
      <template v-if="bodyOfSample(bodies, sample)">
        <h3>{{ t('error.requestBody') }}</h3>
        <pre class="body" tabindex="0">{{ bodyOfSample(bodies, sample) }}</pre>
      </template>
      <h3>
        {{ t('error.response') }} <b class="bad">{{ sample.status || group.kind }}</b>
        {{ latency(sample.responseTimeMs) }}, {{ elapsed(sample.atMs)
        }}<template v-if="nodeOf(sample.nodeId ?? '')">, {{ nodeOf(sample.nodeId ?? '') }}</template>
      </h3>
      <pre v-if="sample.head" tabindex="0">{{ sample.head.trim() }}</pre>
      <pre v-if="sample.body" class="body" tabindex="0">{{ sample.body }}</pre>
      <h3 v-if="cut">{{ cut }}</h3>
      <p v-if="!sample.head && !sample.body" class="dim">{{ fieldText(sample, 'message') }}</p>
    </article>
    <p v-if="answers.others" class="others">{{ t('error.others', { times: answers.others }) }}</p>
    <p v-if="answers.shown.length === 0" class="dim">{{ t('error.noSample') }}</p>
  </div>
</template>

<style scoped>
.row {
  display: grid;
  grid-template-columns: 10px minmax(0, 1fr) auto 40px;
  gap: 8px;
  align-items: center;
  width: 100%;
  min-height: 28px;
  padding: 4px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
.row:hover,
.open {
  background: var(--raised);
}
.row:focus-visible {
  outline-offset: -2px;
}
.label {
  overflow-wrap: anywhere;
}
.arrow {
  color: var(--text-3);
}
.open .arrow {
  color: var(--bad);
}
.row b {
  font-weight: 600;
  text-align: right;
}
.share {
  color: var(--text-3);
  text-align: right;
}
i {
  display: inline-block;
  width: 8px;
  height: 8px;
  margin-right: 8px;
  border-radius: 2px;
}
.code {
  padding: 0 14px 2px 48px;
  font-size: 12px;
}
.code a {
  display: inline-block;
  line-height: 24px;
}
.samples {
  padding: 2px 14px 10px 32px;
  background: var(--raised);
  font-size: 12px;
  color: var(--text-2);
}
.first {
  color: var(--text-3);
}
article {
  margin-top: 4px;
  line-height: 17px;
}
.request {
  word-break: break-all;
}
h3 {
  margin-top: 4px;
  font: 12px/17px var(--font);
  color: var(--text-3);
}
.times,
.others {
  margin-top: 4px;
  font-weight: 600;
  color: var(--text);
}
article + article {
  padding-top: 6px;
  border-top: 1px solid var(--border-2);
}
article b {
  color: var(--text);
  font-weight: 600;
}
article b.bad {
  color: var(--bad);
}
pre {
  max-height: 88px;
  margin: 2px 0 0;
  font: inherit;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
  overflow: auto;
  color: var(--text-3);
}
.body {
  color: var(--text-2);
}
</style>
