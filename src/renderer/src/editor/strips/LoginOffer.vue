<script setup lang="ts">
import { computed } from 'vue'
import { logInOnce, repeatedLogin } from '../../../../shared/task/upkeep/login-once.ts'
import { reusedText } from '../../../../shared/task/upkeep/login-values.ts'
import { useText } from '../../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../../stores/notices.ts'
import type { Draft } from '../draft/draft.ts'
import { taskForm } from '../draft/task-form.ts'

/** Offers to log in once per user, if each visit of the selected scenario or the task does so. */
const { draft } = defineProps<{ draft: Draft }>()
const { t } = useText()
const notices = useNotices()
const scenario = computed(() => draft.scenario?.name.trim())
const isOffered = computed(() => {
  const visit = scenario.value === undefined ? draft.spec : draft.spec?.scenarios?.[scenario.value]
  return draft.visit !== null && !!visit && repeatedLogin(visit) !== null
})

function accept(): void {
  const { task, movedThresholds, repeatedPages, reusedValues } = logInOnce(draft.spec!, scenario.value)!
  Object.assign(draft.form, taskForm(task))
  draft.selectScenario(draft.place)
  const notes = [
    ...movedThresholds.map(({ transaction, steps }) => t('login.moved', { transaction, steps: steps.join(', ') })),
    ...(repeatedPages.length > 0 ? [`${t('review.repeatedPages')} ${repeatedPages.join(', ')}`] : []),
    ...(reusedValues.length > 0 ? [`${t('review.reusedValues')} ${reusedText(reusedValues)}`] : []),
  ]
  for (const text of notes) notices.show({ level: 'info', text }, UNDO_MS)
}
</script>

<template>
  <p v-if="isOffered" class="offer">
    <span class="dim">{{ t('login.repeated') }}</span>
    <button type="button" class="link" data-testid="login-once" @click="accept">{{ t('login.once') }}</button>
  </p>
</template>

<style scoped>
.offer {
  display: flex;
  flex-wrap: wrap;
  gap: 0 8px;
  justify-content: space-between;
  padding: 6px 14px;
  border-top: 1px solid var(--border);
  font-size: 12px;
}
</style>
