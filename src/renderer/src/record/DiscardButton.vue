<script setup lang="ts">
import { nextTick, ref, useTemplateRef } from 'vue'
import AppButton from '../components/AppButton.vue'
import { useText } from '../locales/use-text.ts'

/** Discards the recording after a second click, because it cannot be restored. */
const emit = defineEmits<{ discard: [] }>()
const { t } = useText()
const asking = ref(false)
const keep = useTemplateRef<{ $el: HTMLElement }>('keep')
const first = useTemplateRef<{ $el: HTMLElement }>('first')

async function ask(): Promise<void> {
  asking.value = true
  await nextTick()
  keep.value?.$el.focus()
}
async function cancel(): Promise<void> {
  asking.value = false
  await nextTick()
  first.value?.$el.focus()
}
</script>

<template>
  <AppButton v-if="!asking" ref="first" data-testid="record-discard" @click="ask">{{ t('record.discard') }}</AppButton>
  <div v-else class="question" role="group" :aria-label="t('record.discardAll')" @keydown.esc="cancel">
    <span>{{ t('record.discardAll') }}</span>
    <AppButton kind="stop" data-testid="record-discard-now" @click="emit('discard')">
      {{ t('record.discard') }}
    </AppButton>
    <!-- Keep appears where the first Discard button was, so that a double click discards nothing. -->
    <AppButton ref="keep" @click="cancel">{{ t('record.keep') }}</AppButton>
  </div>
</template>

<style scoped>
.question {
  display: flex;
  align-items: center;
  gap: 10px;
  white-space: nowrap;
}
</style>
