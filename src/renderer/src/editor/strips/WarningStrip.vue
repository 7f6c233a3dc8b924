<script setup lang="ts">
import { computed, ref } from 'vue'
import type { TryResult } from '../../../../shared/contract/contract.ts'
import type { Problem } from '../../../../shared/errors.ts'
import { earlyWarnings, type Preparation } from '../../../../shared/task/preparation.ts'
import { encodedLinkIn } from '../../../../shared/task/steps/followed-links.ts'
import { useText } from '../../locales/use-text.ts'
import type { Draft } from '../draft/draft.ts'
import { prefixOf } from '../tree/tree-rows.ts'

/**
 * All warnings of the task, on every page of the editor. `preview` has those that only the preparation of a run finds, and
 * `tried` those of the last "Try once". The `jump` event asks the parent to focus a field.
 */
const { draft, preview, tried } = defineProps<{
  draft: Draft
  preview: Preparation | null
  tried: TryResult | null | undefined
}>()
defineEmits<{ jump: [path: string] }>()
const { t, messageText, fieldText } = useText()
const isOpen = ref(false)

const ofTry = computed(() =>
  (tried?.steps ?? []).flatMap((step): Problem[] => {
    const index = draft.workload.steps.findIndex(({ name }) => name === step.name)
    const path = `${prefixOf(draft)}steps[${String(index)}].request.url`
    const isKnown = index < 0 || draft.warnings.some((one) => one.path === path)
    return isKnown ? [] : encodedLinkIn(step).map((one) => ({ ...one, path }))
  }),
)
/** The urgent ones are below the header. */
const ofPreparation = computed(() => {
  if (preview === null || draft.spec === null) return []
  const urgent = earlyWarnings(preview)
  return preview.warnings.filter(
    (one) => !urgent.includes(one) && !draft.warnings.some(({ message }) => one.text.includes(message)),
  )
})
const all = computed(() => [
  ...[...ofTry.value, ...draft.warnings].map((one) => ({ path: one.path, text: messageText(one) })),
  ...ofPreparation.value.map((one) => ({ path: '', text: fieldText(one, 'text') })),
])
</script>

<template>
  <section v-if="all.length > 0" :aria-label="t('warnings.title')" data-testid="task-warnings">
    <ul>
      <li v-for="({ path, text }, i) in isOpen ? all : all.slice(0, 1)" :key="i">
        <span class="warn" aria-hidden="true">▲</span>
        <span :class="{ truncate: !isOpen && path !== '' }" :title="text">{{ text }}</span>
        <button v-if="path" type="button" class="link" @click="$emit('jump', path)">{{ t('warnings.show') }}</button>
      </li>
    </ul>
    <button v-if="all.length > 1" type="button" class="link" :aria-expanded="isOpen" @click="isOpen = !isOpen">
      {{ isOpen ? t('warnings.fewer') : t('warnings.all', { n: all.length }) }}
    </button>
  </section>
</template>

<style scoped>
section {
  display: flex;
  align-items: start;
  gap: 16px;
  margin-top: 8px;
  padding: 3px 12px;
  border-radius: var(--radius-banner);
  background: var(--warn-bg);
  font-size: 12px;
  line-height: 24px;
}
ul {
  flex: 1;
  min-width: 0;
  max-height: 168px;
  overflow: auto;
}
li {
  display: flex;
  align-items: start;
  gap: 8px;
  overflow-wrap: anywhere;
}
.link {
  flex: none;
  line-height: inherit;
  font-weight: 550;
}
</style>
