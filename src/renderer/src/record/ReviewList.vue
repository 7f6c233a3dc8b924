<script setup lang="ts">
import { computed, ref } from 'vue'
import {
  isRoutine,
  type RecordingResult,
  type ReviewItem,
  type ValueChoice,
} from '../../../shared/contract/recording.ts'
import AppIcon from '../components/AppIcon.vue'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import LeftOutLines from './LeftOutLines.vue'
import ReviewRow from './ReviewRow.vue'
import StepChecks from './StepChecks.vue'
import { useRecordingCommands } from './use-recording-commands.ts'

/**
 * The review of a recording. It lists the values in the requests and where they come from, the responses that differed
 * in the replay, and the requests that were left out of the task.
 */
const props = defineProps<{ result: RecordingResult }>()
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t } = useText()
const showsFixed = ref(false)
/** How many lines of a long list are shown as examples. */
const MAX_EXAMPLES = 10

const isConstant = ({ origin, as, canBelongToUser, listStep }: ReviewItem): boolean =>
  origin === 'fixed' && as !== 'data' && canBelongToUser !== true && listStep === undefined
const constant = computed(() => props.result.review.filter(isConstant).length)
const shown = computed(() => props.result.review.filter((item) => showsFixed.value || !isConstant(item)))
const leftOut = computed(() => props.result.leftOutRequests.filter((one) => !isRoutine(one)))
const routine = computed(() => props.result.leftOutRequests.filter(isRoutine))
const warnings = computed(() => {
  const { socketMessages = [], replacing = [], different, shortened = [] } = props.result
  return [
    { id: 'socket-messages', text: t('review.socketMessages'), lines: socketMessages.slice(0, MAX_EXAMPLES) },
    { id: 'replacing', text: t('review.replacing'), lines: replacing },
    { id: 'different', text: t('review.different'), lines: different },
    { id: 'shortened', text: t('review.shortened'), lines: shortened.slice(0, MAX_EXAMPLES) },
  ].filter(({ lines }) => lines.length > 0)
})

const choose = (id: string, as: ValueChoice): Promise<void> => attempt(() => recording.choose(id, as))
</script>

<template>
  <div class="page">
    <section v-for="{ id, text, lines } in warnings" :key="id" class="different" :data-testid="`record-${id}`">
      <AppIcon name="warn" :size="18" />
      <div>
        <p>{{ text }}</p>
        <ul class="mono">
          <li v-for="line in lines" :key="line">{{ line }}</li>
        </ul>
      </div>
    </section>
    <section v-if="leftOut.length > 0" class="different" data-testid="record-left-out">
      <AppIcon name="warn" :size="18" />
      <div>
        <p>{{ t('review.leftOut') }}</p>
        <LeftOutLines :requests="leftOut" />
      </div>
    </section>
    <StepChecks v-if="result.outline" :outline="result.outline" />
    <CardBox :title="t('review.values')">
      <template #right>{{ t('record.count', { n: result.steps }) }}</template>
      <p v-if="shown.length === 0">{{ t('review.none') }}</p>
      <table v-else class="list-table" data-testid="record-review">
        <thead>
          <tr>
            <th scope="col">{{ t('review.value') }}</th>
            <th scope="col">{{ t('review.place') }}</th>
            <th scope="col">{{ t('review.source') }}</th>
            <th scope="col">{{ t('review.as') }}</th>
          </tr>
        </thead>
        <tbody>
          <ReviewRow v-for="item in shown" :key="item.id" :item="item" @choose="choose(item.id, $event)" />
        </tbody>
      </table>
      <footer v-if="constant > 0">
        <label>
          <input v-model="showsFixed" type="checkbox" data-testid="record-show-fixed" />
          {{ t('review.showFixed', { n: constant }) }}
        </label>
      </footer>
    </CardBox>
    <details v-if="routine.length > 0" data-testid="record-routine">
      <summary>{{ t('review.routine', { n: routine.length }) }}</summary>
      <LeftOutLines :requests="routine" />
    </details>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
}
.different {
  display: flex;
  gap: 12px;
  padding: 10px 14px;
  border: 1px solid color-mix(in srgb, var(--warn) 40%, transparent);
  border-radius: var(--radius-banner);
  background: var(--warn-bg);
}
.different svg {
  color: var(--warn);
}
.list-table {
  table-layout: fixed;
}
th:last-child {
  width: 210px;
}
.card > p {
  padding: 4px 14px 8px;
  color: var(--text-2);
}
summary {
  width: fit-content;
  line-height: 24px;
  color: var(--text-2);
  cursor: pointer;
}
footer {
  padding: 10px 12px 12px;
  border-top: 1px solid var(--border);
  color: var(--text-2);
}
label {
  display: inline-flex;
  align-items: center;
  gap: 8px;
}
</style>
