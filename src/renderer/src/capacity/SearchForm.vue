<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { parseDuration } from '../../../shared/duration.ts'
import { AppError, inputError } from '../../../shared/errors.ts'
import { plainNumber } from '../../../shared/format.ts'
import { capacityThresholds } from '../../../shared/task/running/search-plan.ts'
import { parseRate } from '../../../shared/task/schema/load-schema.ts'
import { hasScenarios } from '../../../shared/task/scenarios/scenarios.ts'
import { rateUnit } from '../../../shared/task/workload/steps.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import LabelledControl from '../components/LabelledControl.vue'
import { useText } from '../locales/use-text.ts'
import { useCapacity } from '../stores/capacity.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import PlainField from './PlainField.vue'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'
import { enabledSpec } from '../../../shared/task/scenarios/enabled-spec.ts'
import LoadedServers from '../components/LoadedServers.vue'

/** The form for a new capacity search: the task, the range of rates, and how long to test each rate. */
const props = defineProps<{ task: string | null }>()
const emit = defineEmits<{ started: [] }>()
const [capacity, tasks, notices] = [useCapacity(), useTasks(), useNotices()]
const { t } = useText()

/** Tasks with scenarios are left out, because the capacity search does not support them. */
const options = computed(() =>
  tasks.rows
    .filter(({ task: { spec } }) => !hasScenarios(spec))
    .map(({ task: { id, spec } }) => ({ value: id, label: spec.name })),
)
const known = (id: string | null | undefined): string | undefined =>
  options.value.find(({ value }) => value === id)?.value
const taskId = ref(known(props.task) ?? known(capacity.searches[0]?.taskId) ?? options.value[0]?.value ?? '')
const spec = computed(() => tasks.rows.find(({ task }) => task.id === taskId.value)?.task.spec)
const unit = computed(() => (spec.value === undefined ? 'req/s' : rateUnit(spec.value)))
const thresholds = computed(() => spec.value && capacityThresholds(enabledSpec(spec.value).thresholds).join(', '))
const entered = capacity.entered?.taskId === taskId.value ? capacity.entered : null
const [from, ceiling, hold] = [ref(''), ref(entered?.ceiling ?? ''), ref(entered?.hold ?? '20s')]
watch(
  () => spec.value?.load.rate ?? 100,
  (rate) => (from.value = plainNumber(rate)),
  { immediate: true },
)
if (entered !== null) from.value = entered.from

function rateOf(text: string): number | undefined {
  if (text.trim() === '') return undefined
  const read = parseRate(text)
  if (read.ok) return read.rate
  throw inputError([read.problem])
}

async function start(): Promise<void> {
  try {
    const holdMs = parseDuration(hold.value)
    if (holdMs === null || holdMs < 1000) throw new AppError('bad-input', t('capacity.wrongHold'))
    const [fromRate, highest] = [rateOf(from.value), rateOf(ceiling.value)]
    capacity.entered = { taskId: taskId.value, from: from.value, ceiling: ceiling.value, hold: hold.value }
    await capacity.start({
      id: taskId.value,
      holdMs,
      ...(fromRate === undefined ? {} : { fromRate }),
      ...(highest === undefined ? {} : { ceiling: highest }),
    })
    emit('started')
  } catch (error) {
    notices.showError(error)
  }
}
</script>

<template>
  <CardBox :title="t('capacity.new')">
    <form class="form" @submit.prevent="start">
      <LabelledControl class="task" :label="t('capacity.task')">
        <ChoiceSelect v-model="taskId" :options="options" :label="t('capacity.task')" data-testid="capacity-task" />
      </LabelledControl>
      <PlainField v-model="from" :label="t('capacity.from')" :unit="unit" testid="capacity-from" />
      <PlainField
        v-model="ceiling"
        :label="t('capacity.ceiling')"
        :unit="unit"
        :placeholder="t('capacity.noCeiling')"
        testid="capacity-ceiling"
      />
      <PlainField v-model="hold" :label="t('capacity.hold')" testid="capacity-hold" />
      <EnvironmentSelect />
      <AppButton
        v-if="capacity.running"
        kind="stop"
        data-testid="capacity-stop"
        @click="capacity.stop(capacity.running.id).catch(notices.showError)"
      >
        {{ t('capacity.stop') }}
      </AppButton>
      <AppButton v-else type="submit" kind="go" data-testid="capacity-start">{{ t('capacity.start') }}</AppButton>
    </form>
    <p>
      {{ t('capacity.how') }}
      <span v-if="thresholds">{{ t('capacity.judgedBy', { thresholds }) }}</span>
    </p>
    <!-- No script is executed only because it is the first of the list. -->
    <LoadedServers v-if="!spec?.script || taskId !== options[0]?.value || task !== null" :id="taskId" class="servers" />
  </CardBox>
</template>

<style scoped>
.form {
  display: flex;
  flex-wrap: wrap;
  align-items: end;
  gap: 12px;
  padding: 8px 14px 0;
}
.task {
  flex: 1 1 200px;
  max-width: 320px;
}
.task :deep(.trigger) {
  width: 100%;
}
/* Makes the fields as tall as the button beside them. */
.form :deep(:is(.text-box, .trigger)) {
  height: 32px;
}
.servers {
  margin: -8px 14px 10px;
}
p {
  padding: 10px 14px 12px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
  text-wrap: pretty;
}
</style>
