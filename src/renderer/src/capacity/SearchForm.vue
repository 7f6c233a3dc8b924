<script setup lang="ts">
import { useWholeTask } from '../composables/use-whole-task.ts'
import { computed, reactive, shallowRef, watch } from 'vue'
import { AppError } from '../../../shared/errors.ts'
import { PERIOD_SECONDS, periodOf, plainNumber } from '../../../shared/format.ts'
import type { Preview } from '../../../shared/task/preparation.ts'
import { searchLengthText } from '../../../shared/capacity/search-length.ts'
import { searchPlan } from '../../../shared/task/running/search-plan.ts'
import { searchPreview } from '../../../shared/task/running/search-preview.ts'
import { isSearchTask } from '../../../shared/task/running/search-task.ts'
import { readHold, readLevel } from '../../../shared/task/schema/search-level.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import ChoiceSelect from '../components/ChoiceSelect.vue'
import LabelledControl from '../components/LabelledControl.vue'
import SegmentedControl from '../components/SegmentedControl.vue'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCapacity, type CapacityForm } from '../stores/capacity.ts'
import { useEnvironments } from '../stores/environments.ts'
import { useNotices } from '../stores/notices.ts'
import { useTasks } from '../stores/tasks.ts'
import PlainField from './PlainField.vue'
import EnvironmentSelect from '../components/EnvironmentSelect.vue'
import { enabledSpec } from '../../../shared/task/scenarios/enabled-spec.ts'
import LoadedServers from '../components/LoadedServers.vue'

/** The form for a new capacity search: the task, the range of its load, and how long to measure each level. */
const props = defineProps<{ task: string | null }>()
const emit = defineEmits<{ started: [] }>()
const [capacity, tasks, notices] = [useCapacity(), useTasks(), useNotices()]
const [bridge, environments] = [useBridge(), useEnvironments()]
const { t, sentenceText } = useText()

const options = computed(() =>
  tasks.rows
    .filter(({ task }) => !isSearchTask(task))
    .map(({ task: { id, spec } }) => ({ value: id, label: spec.name })),
)
const known = (id: string | null | undefined): string | undefined =>
  options.value.find(({ value }) => value === id)?.value
const firstId = known(props.task) ?? known(capacity.searches[0]?.taskId) ?? options.value[0]?.value ?? ''
const UNCHANGED = { by: null, from: null, ceiling: '' }
const form = reactive<CapacityForm>(
  capacity.entered?.taskId === firstId ? { ...capacity.entered } : { ...UNCHANGED, taskId: firstId, hold: '20s' },
)
const chosen = useWholeTask(() => known(form.taskId) ?? '')
const spec = computed(() => chosen.task.value?.spec)
/** No script is executed only because it is the first of the list. */
const mayPrepare = computed(
  () =>
    !chosen.listed.value?.spec.script ||
    form.taskId !== options.value[0]?.value ||
    (props.task ?? form.by ?? form.from) !== null ||
    form.ceiling !== '',
)
const prepared = shallowRef<Preview | null>(null)
/** The load of a script is not known until its init code has run. */
const preview = computed(
  () => prepared.value?.search ?? (spec.value && !spec.value.script ? searchPreview(enabledSpec(spec.value)) : null),
)
watch(
  () => form.taskId,
  () => {
    Object.assign(form, UNCHANGED)
    prepared.value = null
  },
)

const by = computed({
  get: () => form.by ?? preview.value?.by ?? 'users',
  set: (term) => Object.assign(form, UNCHANGED, { by: term }),
})
const terms = computed(() => [
  { value: 'users' as const, label: t('capacity.byUsers') },
  { value: 'rate' as const, label: t('capacity.byRate') },
])
const rateUnit = computed(() => preview.value?.unit ?? 'iter/s')
const unit = computed(() => (by.value === 'users' ? t('curve.users') : rateUnit.value))
const thresholds = computed(() => preview.value?.[by.value].thresholds.join(', '))
/** The task's own load, or the maximum if that is lower. */
const ownLevel = computed(() => {
  const factor = by.value === 'users' ? 1 : PERIOD_SECONDS[periodOf(rateUnit.value)]
  return preview.value === null ? '' : plainNumber(Math.min(preview.value[by.value].level, typedCeiling()) * factor)
})
const from = computed({ get: () => form.from ?? ownLevel.value, set: (text) => (form.from = text) })

function levelOf(text: string, field: string): number | undefined {
  if (text.trim() === '') return undefined
  return readLevel(text.trim(), by.value === 'users' ? 'users' : periodOf(rateUnit.value), field)
}

/** Infinity while its field is empty or incomplete. */
function typedCeiling(): number {
  try {
    return levelOf(form.ceiling, '') ?? Infinity
  } catch {
    return Infinity
  }
}

/** Empty while a field is incomplete. */
const estimate = computed(() => {
  if (spec.value === undefined || capacity.running !== null) return ''
  try {
    const range = { fromRate: levelOf(from.value, ''), ceiling: levelOf(form.ceiling, '') }
    return sentenceText(
      searchLengthText(searchPlan(enabledSpec(spec.value), by.value), { holdMs: readHold(form.hold, ''), ...range }),
    )
  } catch (error) {
    if (error instanceof AppError) return ''
    throw error
  }
})

async function start(): Promise<void> {
  try {
    const [id, holdMs] = [form.taskId, readHold(form.hold, t('capacity.hold'))]
    if (preview.value === null) {
      const read = await bridge.invoke('task.prepare', { id, ...environments.choice })
      if (form.taskId !== id) return
      prepared.value = read
    }
    const fromRate = from.value === ownLevel.value ? undefined : levelOf(from.value, t('capacity.from'))
    const ceiling = levelOf(form.ceiling, t('capacity.ceiling'))
    capacity.entered = { ...form }
    await capacity.start({
      id,
      by: by.value,
      holdMs,
      ...(fromRate !== undefined && { fromRate }),
      ...(ceiling !== undefined && { ceiling }),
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
        <ChoiceSelect
          v-model="form.taskId"
          :options="options"
          :label="t('capacity.task')"
          data-testid="capacity-task"
        />
      </LabelledControl>
      <LabelledControl :label="t('capacity.by')">
        <SegmentedControl v-model="by" :options="terms" :label="t('capacity.by')" data-testid="capacity-by" />
      </LabelledControl>
      <PlainField
        v-model="from"
        :placeholder="t('capacity.ownLoad')"
        :label="t('capacity.from')"
        :unit="unit"
        testid="capacity-from"
      />
      <PlainField
        v-model="form.ceiling"
        :label="t('capacity.ceiling')"
        :unit="unit"
        :placeholder="t('capacity.noCeiling')"
        testid="capacity-ceiling"
      />
      <PlainField v-model="form.hold" class="hold" :label="t('capacity.hold')" testid="capacity-hold" />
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
      <b v-if="estimate" data-testid="capacity-estimate">{{ estimate }}</b>
      {{ t('capacity.how') }}
      <span v-if="thresholds">{{ t('capacity.judgedBy', { thresholds }) }}</span>
    </p>
    <LoadedServers v-if="mayPrepare" :id="form.taskId" class="servers" @read="prepared = $event" />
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
  flex: 1 1 160px;
  max-width: 260px;
}
.task :deep(.trigger) {
  width: 100%;
}
/* Makes the fields as tall as the button beside them. */
.form :deep(:is(.text-box, .trigger, .segments)) {
  height: 32px;
}
.form .hold {
  flex-basis: 96px;
}
.servers {
  margin: -8px 14px 10px;
}
p b {
  display: block;
  margin-bottom: 4px;
  font-weight: 500;
  color: var(--text);
}
p {
  padding: 10px 14px 12px;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
  text-wrap: pretty;
}
</style>
