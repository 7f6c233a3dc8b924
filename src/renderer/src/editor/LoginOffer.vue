<script setup lang="ts">
import { computed } from 'vue'
import { logInOnce, repeatedLogin } from '../../../shared/task/upkeep/login-once.ts'
import { useText } from '../locales/use-text.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import type { Draft } from './draft.ts'
import { taskForm } from './task-form.ts'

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
  const { task, movedThresholds } = logInOnce(draft.spec!, scenario.value)!
  Object.assign(draft.form, taskForm(task))
  draft.selectScenario(draft.place)
  for (const { transaction, steps } of movedThresholds)
    notices.show({ level: 'info', text: t('login.moved', { transaction, steps: steps.join(', ') }) }, UNDO_MS)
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
