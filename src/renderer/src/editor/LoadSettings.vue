<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../components/SwitchField.vue'
import { useText } from '../locales/use-text.ts'
import type { Draft } from './draft/draft.ts'
import TextField from './fields/TextField.vue'
import { addScenario } from './scenarios/scenario-form.ts'
import AwaitedScenarios from './scenarios/AwaitedScenarios.vue'
import MoreFields from './fields/MoreFields.vue'
import HourlyGoal from './HourlyGoal.vue'
import LoadAmount from './load/LoadAmount.vue'
import LoadCard from './load/LoadCard.vue'
import { isSingleRequest } from '../../../shared/task/steps/steps.ts'
import { workloadsIn } from '../../../shared/task/scenarios/scenarios.ts'
import { focusAdded } from './fields/focus-added.ts'

/** The load of the task, or the load and start time of the selected scenario. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const workload = computed(() => {
  const { spec, scenario } = props.draft
  return (spec && workloadsIn(spec).find(({ name }) => name === (scenario?.name.trim() ?? ''))?.spec) ?? null
})

/** Turns an ordinary task into its first scenario, and adds a second one. */
function separate(): void {
  props.draft.selectScenario(addScenario(props.draft.form))
  props.draft.page = 'request'
}
</script>

<template>
  <LoadCard
    :load="draft.workload.load"
    :spec="draft.load"
    :task="workload"
    :unit="draft.workload.stepwise || draft.form.script !== null ? 'iter/s' : 'req/s'"
  >
    <div v-if="draft.scenario" class="fields">
      <AwaitedScenarios :form="draft.form" :scenario="draft.scenario" />
      <TextField
        v-model="draft.scenario.startAfter"
        path="load.startAfter"
        :label="t('scenarios.startAfter')"
        :placeholder="t('scenarios.atOnce')"
      />
      <TextField
        v-if="draft.form.script !== null"
        v-model="draft.scenario.script.exec"
        mono
        path="scenario.exec"
        placeholder="default"
        :label="t('scenarios.function')"
      />
    </div>
    <SwitchField
      v-if="draft.workload.load.cutOff || (draft.workload.stepwise && draft.workload.load.model === 'closed')"
      v-model="draft.workload.load.cutOff"
      data-path="load.cutOff"
      :label="t('loadOptions.cutOff')"
    />
    <LoadAmount v-if="draft.spec && !isSingleRequest(draft.spec)" :spec="draft.spec" />
    <template v-if="draft.workload.stepwise && draft.form.script === null" #plan>
      <MoreFields :title="t('goal.title')"><HourlyGoal :key="draft.place" :draft="draft" /></MoreFields>
    </template>
    <template v-if="draft.scenario === undefined" #below>
      <button type="button" class="link" data-testid="add-scenario" @click="focusAdded(separate)">
        {{ t('scenarios.addFirst') }}
      </button>
    </template>
  </LoadCard>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: 10px;
}
.link {
  align-self: flex-start;
  font-weight: 550;
}
</style>
