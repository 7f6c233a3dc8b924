<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import type { CodeError } from '../labels/code-error.ts'
import { useText } from '../locales/use-text.ts'
import { remember, remembered } from '../stores/remembered.ts'
import PaneDivider from './fields/PaneDivider.vue'
import type { Draft } from './draft/draft.ts'
import { setProtocol } from './steps/step-form.ts'
import { addStep, canHaveSteps } from './steps/step-order.ts'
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
const canAddStep = computed(
  () => !props.draft.scenario && !props.draft.workload.stepwise && canHaveSteps(props.draft.workload),
)

/** The fields of a stream need more room. */
const isTall = computed(() => {
  const { tab, protocol, request } = props.draft
  if (tab === 'call') return request.expect !== '' || request.hold !== undefined
  return (tab === 'message' && protocol === 'websocket') || (tab === 'answer' && request.stream !== '')
})

/** The request's share of the height or the width, in percent. */
const [height, width] = [ref<number | null>(null), ref<number | null>(null)]
const sizes = computed(() => ({
  '--height': height.value === null ? undefined : `${String(height.value)}%`,
  '--width': width.value === null ? undefined : `${String(width.value)}%`,
}))
/** A large response leaves only the tabs of the request, until the request gets the focus. */
const LARGE = 'stampede.pane.large-response'
const isLarge = ref(remembered(LARGE) === 'true')
watch(isLarge, (now) => remember(LARGE, String(now)))

/** Selects the next step, which can use a value extracted by this one. */
function goOn(): void {
  props.draft.selected++
  emit('jump', props.draft.taskPath('request.url'))
}

function add(): void {
  props.draft.selected = addStep(props.draft.workload).step
  emit('jump', 'request.url')
}
</script>

<template>
  <div class="request" :class="{ tried: attempt !== null, tall: isTall, coding: draft.tab === 'code' }">
    <div class="address">
      <div>
        <UrlBar
          :request="draft.request"
          @choose="setProtocol(draft.step, $event)"
          @import="$emit('import', $event)"
          @try="$emit('try')"
        />
      </div>
      <button v-if="canAddStep" type="button" class="link" data-testid="add-step" :title="t('steps.none')" @click="add">
        {{ t('steps.add') }}
      </button>
    </div>
    <p v-if="draft.step.postman?.server" class="server">
      <span class="dim">{{ t('stepCode.server', { server: draft.step.postman.server }) }}</span>
      <button type="button" class="link" @click="delete draft.step.postman.server">{{ t('stepCode.noServer') }}</button>
    </p>
    <div class="panes" :class="{ large: isLarge && attempt !== null }" :style="sizes">
      <RequestTabs :draft="draft" @focusin="isLarge &&= attempt === null" />
      <PaneDivider v-model="height" class="above" name="request-height" />
      <PaneDivider v-model="width" class="next-to" name="request-width" beside />
      <ResponsePane
        v-model:large="isLarge"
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
  grid-template-columns: minmax(0, 1fr);
  grid-template-rows: minmax(0, 1fr) auto auto;
  min-height: 0;
}
.panes > .above {
  display: var(--above, grid);
}
.panes > .next-to {
  display: var(--next-to, none);
}
.request:not(.tried) .above,
.large > .above {
  visibility: hidden;
}
.tried .panes {
  grid-template-rows: var(--height, 39%) auto minmax(0, 1fr);
}
:where(.tall).tried .panes {
  grid-template-rows: var(--height, 58%) auto minmax(0, 1fr);
}
/* 15 lines of code, if the response keeps a few. */
:where(.coding).tried .panes {
  grid-template-rows: var(--height, max(58%, min(372px, 100% - 170px))) auto minmax(0, 1fr);
}
.tried .panes.large {
  grid-template-rows: 34px auto minmax(0, 1fr);
}
.large > :first-child {
  overflow: clip;
}
/* Request and response go side by side if both have room for all their tabs. Tasks with steps need more width. */
@container (min-width: 900px) {
  .request:first-child .panes:not(.large) {
    grid-template-columns: var(--width, minmax(0, 1fr)) auto minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
    --above: none;
    --next-to: grid;
  }
}
@container (min-width: 1220px) {
  .request .panes:not(.large) {
    grid-template-columns: var(--width, minmax(0, 1fr)) auto minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
    --above: none;
    --next-to: grid;
  }
}
</style>
