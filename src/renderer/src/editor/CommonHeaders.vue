<script setup lang="ts">
import { computed } from 'vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import MoreFields from './fields/MoreFields.vue'
import PairTable from './fields/PairTable.vue'

/** The headers that all steps of the selected scenario send, and those of the whole task. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const groups = computed(() => {
  const { form, scenario, workload } = props.draft
  if (scenario === undefined)
    return workload.stepwise || form.headers.length > 0
      ? [{ owner: form, path: 'headers', title: t('headers.ofSteps') }]
      : []
  return [
    { owner: scenario, path: 'headers', title: t('headers.ofScenario', { name: scenario.name }) },
    { owner: form, path: 'task.headers', title: t('headers.ofScenarios') },
  ]
})
</script>

<template>
  <MoreFields
    v-for="{ owner, path, title } in groups"
    :key="path"
    class="common"
    :title="title"
    :in-use="owner.headers.length > 0"
    data-testid="common-headers"
  >
    <PairTable v-model="owner.headers" :path="path" headers :name-label="t('editor.header')" />
    <p class="dim">{{ t('headers.precedence') }}</p>
  </MoreFields>
</template>

<style scoped>
.common {
  margin-top: 14px;
}
p {
  margin-top: 6px;
  font-size: 12px;
}
</style>
