<script setup lang="ts">
import { computed } from 'vue'
import LabelledControl from '../../components/LabelledControl.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import ExpectFields from './ExpectFields.vue'
import type { RequestForm } from './request-form.ts'

/** How an HTTP response is read: as a whole, or as a stream that is measured event by event or chunk by chunk. The slot holds further fields of a stream. */
const props = defineProps<{ request: RequestForm }>()
const { t } = useText()
const kinds = computed(() =>
  (['whole', 'sse', 'chunks'] as const).map((value) => ({ value, label: t(`stream.${value}`) })),
)
const kind = computed({
  get: () => props.request.stream || 'whole',
  set: (chosen) => {
    props.request.stream = chosen === 'whole' ? '' : chosen
    props.request.expect = ''
  },
})
</script>

<template>
  <div class="response">
    <LabelledControl :label="t('stream.title')">
      <SegmentedControl v-model="kind" :options="kinds" :label="t('stream.title')" />
    </LabelledControl>
    <p class="dim">{{ t(`stream.note.${kind}`) }}</p>
    <FieldProblem path="request.stream" />
    <template v-if="request.stream">
      <ExpectFields :request="request" :source="request.stream" />
      <slot />
    </template>
  </div>
</template>

<style scoped>
.response {
  display: flex;
  flex-direction: column;
  gap: 12px;
}
.response :deep(.segment) {
  line-height: 28px;
  padding: 0 12px;
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
