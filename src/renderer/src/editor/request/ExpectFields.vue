<script setup lang="ts">
import { computed, ref } from 'vue'
import type { ResponseSource } from '../../../../shared/task/expressions/expect.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import TextField from '../fields/TextField.vue'
import { answersFor, expectFields, expectText, newExpectation, takesText, type Answer } from './expect-form.ts'
import { holdOf, type RequestForm } from './request-form.ts'

/** Selects the condition that ends an iteration, and its value. The options depend on the protocol or stream type. */
const props = defineProps<{ request: RequestForm; source: ResponseSource }>()
const { t } = useText()
const answers = computed(() =>
  answersFor(props.source)
    .filter((value) => value !== 'end' || !isHeld.value || answer.value === value)
    .map((value) => ({ value, label: t(`expect.${value}`) })),
)
const fields = computed(() => expectFields(props.request.expect))
const answer = computed<Answer>({
  get: () => fields.value.answer,
  set: (chosen) => (props.request.expect = newExpectation(chosen)),
})
/**
 * The text as typed, shown as long as it still matches the stored expression. Text derived from the expression would
 * double the backslash of an unfinished `\r`.
 */
const typed = ref('')
const textOf = (value: string): string => expectText({ answer: fields.value.answer, value })
const value = computed({
  get: () => (textOf(typed.value) === props.request.expect ? typed.value : fields.value.value),
  set: (text) => {
    typed.value = text
    props.request.expect = textOf(text)
  },
})
const isHeld = computed(() => holdOf(props.request) !== undefined)
const title = computed(() => t(isHeld.value ? 'expect.titleHeld' : 'expect.title'))
const note = computed(() => {
  const isStream = props.source !== 'websocket' && props.source !== 'tcp'
  if (isStream && answer.value === 'auto') return t(isHeld.value ? 'expect.note.open' : 'expect.note.end')
  return t(`expect.note.${answer.value}` as TextKey)
})
</script>

<template>
  <div class="row">
    <LabelledControl class="answer" :label="title">
      <ChoiceSelect v-model="answer" :options="answers" :label="title" data-testid="expect-answer" />
    </LabelledControl>
    <TextField
      v-if="takesText(answer)"
      v-model="value"
      mono
      path="request.expect"
      :label="t(`expect.value.${answer}` as TextKey)"
    />
    <div v-else class="note">
      <p class="dim">{{ note }}</p>
      <FieldProblem path="request.expect" />
    </div>
  </div>
</template>

<style scoped>
.row {
  display: grid;
  grid-template-columns: 220px minmax(0, 1fr);
  gap: 12px;
  align-items: start;
  flex: none;
}
.answer :deep(.trigger) {
  width: 100%;
}
.note {
  padding-top: 28px;
}
p {
  font-size: 12px;
  line-height: 16px;
}
</style>
