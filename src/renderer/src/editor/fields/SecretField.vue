<script setup lang="ts">
import { computed, ref } from 'vue'
import FieldFrame from '../../components/FieldFrame.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from './field-problems.ts'

/**
 * A field for a secret. The stored value is never shown, and typing replaces it. A reference to a variable is not
 * secret and stays visible.
 * `removable`: the parent has a button that removes the whole entry, so this field needs none.
 */
const props = defineProps<{ label: string; path: string; hideLabel?: boolean; removable?: boolean }>()
const value = defineModel<string>({ required: true })
const { problemAt, warningAt, touch } = useFieldProblems()
const { t, messageText } = useText()
const problem = computed(() => messageText(problemAt(props.path)))
const typing = ref(false)
/** `{{env.TOKEN}}` names a secret, but does not contain it. */
const isReference = computed(() => /^\s*\{\{[^{}]*\}\}\s*$/.test(value.value))

function type(event: Event): void {
  typing.value = true
  value.value = (event.target as HTMLInputElement).value
}
function leave(): void {
  typing.value = false
  touch(props.path)
}
</script>

<template>
  <FieldFrame :label="label" :hide-label="hideLabel" :problem="problem" :warning="messageText(warningAt(path))">
    <input
      :value="typing || isReference ? value : ''"
      :type="isReference || value.startsWith('{{') ? 'text' : 'password'"
      class="mono"
      spellcheck="false"
      autocomplete="off"
      :placeholder="t(value === '' ? 'secret.none' : 'secret.set')"
      :data-path="path"
      data-variables
      :aria-invalid="problem !== ''"
      @input="type"
      @blur="leave"
    />
    <IconButton
      v-if="value !== '' && !removable"
      class="forget"
      icon="close"
      :label="t('secret.forget')"
      @click.prevent="value = ''"
    />
  </FieldFrame>
</template>

<style scoped>
.forget {
  margin: 0 -10px 0 -6px;
}
</style>
