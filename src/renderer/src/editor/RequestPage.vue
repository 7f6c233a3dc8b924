<script setup lang="ts">
import { computed } from 'vue'
import type { CodeError } from '../labels/code-error.ts'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft.ts'
import { addStep } from './steps/step-order.ts'
import ResponsePane from './try/ResponsePane.vue'
import type { Attempt } from './try/use-attempt.ts'
import RequestTabs from './RequestTabs.vue'
import UrlBar from './request/UrlBar.vue'

/**
 * Shows the selected step's request, and its response from the last "Try once". The `jump` event
 * asks the parent to focus a field.
 */
const props = defineProps<{ draft: Draft; attempt: Attempt | null; trying: boolean }>()
const emit = defineEmits<{ import: [text: string]; try: []; jump: [path: string]; showCode: [error: CodeError] }>()
const { t } = useText()
/** Only HTTP requests can be steps. */
const canAddStep = computed(
  () => !props.draft.scenario && !props.draft.workload.stepwise && props.draft.protocol === 'http',
)

/** Selects the next step, which can use a value extracted by this one. */
function goOn(): void {
  props.draft.selected++
  emit('jump', 'request.url')
}

function add(): void {
  props.draft.selected = addStep(props.draft.workload).step
  emit('jump', 'request.url')
}
</script>

<template>
  <div class="request" :class="{ tried: attempt !== null, coding: draft.tab === 'code' }">
    <div class="address">
      <div><UrlBar :request="draft.request" @import="$emit('import', $event)" @try="$emit('try')" /></div>
      <button v-if="canAddStep" type="button" class="link" data-testid="add-step" :title="t('steps.none')" @click="add">
        {{ t('steps.add') }}
      </button>
    </div>
    <p v-if="draft.step.postman?.server" class="server">
      <span class="dim">{{ t('stepCode.server', { server: draft.step.postman.server }) }}</span>
      <button type="button" class="link" @click="delete draft.step.postman.server">{{ t('stepCode.noServer') }}</button>
    </p>
    <div class="panes">
      <RequestTabs :draft="draft" />
      <ResponsePane
        v-model:selected="draft.selected"
        :form="draft.workload"
        :protocol="draft.protocol"
        :attempt="attempt"
        :trying="trying"
        @next="goOn"
        @show-code="$emit('showCode', $event)"
      />
    </div>
  </div>
</template>

<style scoped>
.request {
  display: flex;
  flex: 1;
  flex-direction: column;
  min-width: 0;
  container-type: inline-size;
}
.address {
  display: flex;
  gap: 14px;
  align-items: start;
  flex: none;
}
.address > div {
  flex: 1;
  min-width: 0;
}
.link {
  flex: none;
  line-height: 38px;
  font-weight: 550;
}
.server {
  display: flex;
  flex: none;
  gap: 12px;
  margin: -8px 0 6px;
  font-size: 12px;
}
.server,
.server .link {
  line-height: 24px;
}
.panes {
  display: grid;
  flex: 1;
  grid-template-rows: minmax(0, 1fr) auto;
  gap: var(--gap);
  min-height: 0;
}
.tried .panes {
  grid-template-rows: minmax(0, 5fr) minmax(0, 6fr);
}
/* Two editors need more room. */
:where(.coding).tried .panes {
  grid-template-rows: minmax(0, 3fr) minmax(0, 2fr);
}
/* Request and response go side by side if both have room for all their tabs. Tasks with steps need more width. */
@container (min-width: 900px) {
  .request:first-child .panes {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
  }
}
@container (min-width: 1220px) {
  .request .panes {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
  }
}
</style>
