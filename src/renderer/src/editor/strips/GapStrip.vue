<script setup lang="ts">
import { computed } from 'vue'
import { openGaps, withoutGaps } from '../../../../shared/imports/marks.ts'
import { enabledSpec } from '../../../../shared/task/scenarios/enabled-spec.ts'
import AppButton from '../../components/AppButton.vue'
import NoticeStrip from '../../components/NoticeStrip.vue'
import { useText } from '../../locales/use-text.ts'
import type { Draft } from '../draft/draft.ts'

/** Lists the gaps of an imported task, which refuse its runs until the user drops them. */
const { draft } = defineProps<{ draft: Draft }>()
const { t, sentenceText } = useText()
const gaps = computed(() => {
  const { form, spec } = draft
  if (form.imported == null) return []
  // An incomplete form has no task, so all of its gaps are listed.
  return openGaps({ ...spec, imported: form.imported }, spec === null ? {} : enabledSpec(spec))
})

function drop(name: string): void {
  const { form } = draft
  if (form.imported != null) form.imported = withoutGaps({ imported: form.imported }, [name]).imported
}
</script>

<template>
  <NoticeStrip v-if="gaps.length > 0" tone="bad" :label="t('gapList.title')" data-testid="gaps">
    <template #title><b>{{ t('gapList.title') }}</b> {{ t('gapList.advice') }}</template>
    <ul>
      <li v-for="({ what, sentence }, i) in gaps" :key="`${i} ${what}`">
        <span><b>{{ what }}</b> – {{ sentenceText(sentence) }}</span>
        <AppButton small :aria-label="t('gapList.dropOne', { name: what })" @click="drop(what)">{{
          t('gapList.drop')
        }}</AppButton>
      </li>
    </ul>
  </NoticeStrip>
</template>

<style scoped>
li {
  display: flex;
  align-items: center;
  gap: 12px;
  padding: 3px 4px 3px 0;
}
li span {
  flex: 1;
  min-width: 0;
}
</style>
