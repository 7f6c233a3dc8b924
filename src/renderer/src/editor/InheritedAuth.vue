<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'

/** Shows the header or query parameter that the task's authentication adds to the request. */
const props = defineProps<{ draft: Draft; place: 'header' | 'query' }>()
const { t } = useText()
const ofStep = computed(() => (props.draft.workload.stepwise ? props.draft.step.auth : null))
/** The name of the header or parameter. Null if nothing is added at this place. */
const name = computed(() => {
  const { request } = props.draft
  const auth = ofStep.value ?? props.draft.auth
  if (auth.type === 'none') return null
  if (auth.type === 'api-key') return auth.in === props.place ? auth.name : null
  // The request's own Authorization header takes precedence.
  const hasOwn = request.headers.some((header) => header.name.trim().toLowerCase() === 'authorization')
  return props.place === 'header' && !hasOwn ? 'Authorization' : null
})
const type = computed(() => {
  const auth = ofStep.value ?? props.draft.auth
  return auth.type === 'none' ? '' : t(`auth.short.${auth.type}`)
})
</script>

<template>
  <p v-if="name !== null" data-testid="inherited">
    <span class="mono truncate">{{ name }}</span>
    <span class="dim">{{ type }} · {{ t(ofStep ? 'stepOptions.authSource' : 'editor.inherited') }}</span>
    <button type="button" class="link" @click="ofStep ? (draft.tab = 'step') : (draft.page = 'auth')">
      {{ t('editor.auth') }}
    </button>
  </p>
</template>

<style scoped>
p {
  display: grid;
  grid-template-columns: minmax(120px, 32%) auto auto;
  gap: 8px;
  justify-content: start;
  margin-top: 10px;
}
.mono {
  padding-left: 10px;
  color: var(--text-2);
  line-height: 18px;
}
</style>
