<script setup lang="ts">
import { computed } from 'vue'
import { TARGET_KINDS, type RecordTarget } from '../../../shared/contract/recording.ts'
import { takesRecording } from '../../../shared/task/upkeep/merge-recording.ts'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import { useTasks } from '../stores/tasks.ts'
import { AT_START } from '../stores/record-target.ts'
import type { Outcome } from './use-outcome.ts'

/** Chooses whether the recording becomes a new task, or where in a task it goes. */
const props = defineProps<{ outcome: Outcome }>()
const [recording, tasks] = [useRecording(), useTasks()]
const { t } = useText()
/** A list cannot hold an empty value. */
const AT_END = '  '

const candidates = computed(() =>
  [...tasks.resting, ...tasks.running].flatMap(({ task: { id, spec } }) =>
    takesRecording(spec) && id !== recording.replaced ? [{ value: id, label: spec.name }] : [],
  ),
)
const fields = computed(() => {
  const { as, task } = recording.target
  const { scenarios, scenario = '', places, after } = props.outcome
  const kinds = TARGET_KINDS.map((value) => ({ value, label: t(`finish.as.${value}`) }))
  const afters = [
    { value: AT_START, label: t('finish.atStart') },
    ...places.map((name) => ({ value: name, label: t('finish.afterPart', { name }) })),
    { value: AT_END, label: t('finish.atEnd') },
  ]
  const ofScenarios = scenarios.map((name) => ({ value: name, label: name }))
  const isWithin = as === 'steps' || as === 'version'
  return [
    { name: 'as', value: as, options: kinds, isShown: as !== 'task' || candidates.value.length > 0 },
    { name: 'task', value: task, options: candidates.value, isShown: as !== 'task' },
    { name: 'scenario', value: scenario, options: ofScenarios, isShown: isWithin && scenarios.length > 0 },
    { name: 'after', value: after || AT_END, options: afters, isShown: as === 'steps' },
  ] as const
})

function choose(name: keyof RecordTarget, value: string): void {
  const task = recording.target.task || (candidates.value[0]?.value ?? '')
  recording.aimAt({ ...recording.target, task, [name]: value === AT_END ? '' : value })
}
</script>

<template>
  <div v-if="fields[0].isShown" class="target">
    <template v-for="{ name, value, options, isShown } in fields" :key="name">
      <template v-if="isShown">
        <span aria-hidden="true">{{ t(`finish.target.${name}`) }}</span>
        <ChoiceSelect
          :model-value="value"
          :options="options"
          :label="t(`finish.target.${name}`)"
          :data-testid="`record-target-${name}`"
          @update:model-value="choose(name, $event)"
        />
      </template>
    </template>
  </div>
</template>

<style scoped>
.target {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  align-items: center;
  gap: 6px 10px;
  padding-bottom: var(--gap);
  border-bottom: 1px solid var(--border);
}
span {
  font-size: 12px;
  color: var(--text-2);
}
</style>
