<script setup lang="ts">
import { computed } from 'vue'
import FieldFrame from '../../components/FieldFrame.vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from './field-problems.ts'
import { periodIn } from '../../../../shared/task/load/rate-text.ts'

/**
 * A text field that shows its own validation problem.
 * `path`: the field's path in the task, used to look up its problems.
 * `variables`: the text can contain variables.
 * `unit`: is left out if the text has its own, as in `600/h`.
 * `bare`: the parent shows the problem instead.
 */
const props = defineProps<{
  label: string
  path: string
  unit?: string
  placeholder?: string
  hideLabel?: boolean
  mono?: boolean
  variables?: boolean
  bare?: boolean
}>()
const text = defineModel<string>({ required: true })
const { problemAt, warningAt, touch } = useFieldProblems()
const { messageText } = useText()
const problem = computed(() => messageText(problemAt(props.path)))
</script>

<template>
  <FieldFrame
    :label="label"
    :hide-label="hideLabel"
    :unit="unit !== undefined && periodIn(text) === undefined ? unit : undefined"
    :problem="problem"
    :warning="messageText(warningAt(path))"
    :problem-id="`${path}-problem`"
    :bare="bare"
  >
    <input
      v-model="text"
      type="text"
      spellcheck="false"
      autocomplete="off"
      :class="{ mono }"
      :placeholder="placeholder"
      :data-path="path"
      :data-variables="variables ? '' : undefined"
      :aria-invalid="problem !== ''"
      :aria-describedby="problem && !bare ? `${path}-problem` : undefined"
      @blur="touch(path)"
    />
  </FieldFrame>
</template>
