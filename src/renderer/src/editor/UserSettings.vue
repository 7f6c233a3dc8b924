<script setup lang="ts">
import { computed } from 'vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import LabelledControl from '../components/LabelledControl.vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import FieldGrid from './fields/FieldGrid.vue'
import FieldProblem from './fields/FieldProblem.vue'
import TextField from './fields/TextField.vue'

/** How the virtual users of the selected scenario, or of the task, behave from one iteration to the next. */
defineProps<{ draft: Draft }>()
const { t } = useText()
const cookies = computed(() =>
  (['auto', 'iteration', 'user', 'off'] as const).map((value) => ({ value, label: t(`steps.cookies.${value}`) })),
)
</script>

<template>
  <FieldGrid data-testid="user-settings">
    <LabelledControl :label="t('steps.cookies')">
      <ChoiceSelect
        v-model="draft.workload.cookies"
        data-path="cookies"
        :options="cookies"
        :label="t('steps.cookies')"
      />
    </LabelledControl>
    <TextField v-model="draft.workload.pacing" mono path="pacing" :label="t('users.pacing')" placeholder="20s-40s" />
    <FieldProblem path="cookies" />
    <TextField
      v-model="draft.workload.relogin.status"
      mono
      bare
      path="relogin"
      :label="t('users.reloginStatus')"
      placeholder="401, 302"
    />
    <TextField
      v-model="draft.workload.relogin.after"
      mono
      bare
      path="relogin.after"
      :label="t('users.reloginAfter')"
      placeholder="15m"
      @focusout="draft.touch('relogin')"
    />
    <FieldProblem path="relogin" />
    <p class="dim">{{ t('users.reloginNote') }}</p>
  </FieldGrid>
</template>
