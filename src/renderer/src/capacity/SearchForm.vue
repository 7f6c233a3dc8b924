<script setup lang="ts">
import { useWholeTask } from '../composables/use-whole-task.ts'
import { computed, reactive, shallowRef, watch } from 'vue'
import type { CapacityInput } from '../../../shared/contract/contract.ts'
import { AppError } from '../../../shared/errors.ts'
import { PERIOD_SECONDS, periodOf, plainNumber } from '../../../shared/format.ts'
import type { Preview } from '../../../shared/task/preparation.ts'
import { searchLengthText } from '../../../shared/capacity/search-length.ts'
import { searchPlan } from '../../../shared/task/running/search-plan.ts'
import { searchPreview } from '../../../shared/task/running/search-preview.ts'
import { isSearchTask } from '../../../shared/task/running/search-task.ts'
import { readHold, readLevel, readLevels } from '../../../shared/task/schema/search-level.ts'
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

/** The form for a new capacity search or sweep: the task, the range or the list of its loads, and how long to measure each level. */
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
  capacity.entered?.taskId === firstId
    ? { ...capacity.entered }
    : { ...UNCHANGED, taskId: firstId, levels: null, hold: '20s' },
)
const chosen = useWholeTask(() => known(form.taskId) ?? '')
const spec = computed(() => chosen.task.value?.spec)
/** No script is executed only because it is the first of the list. */
const mayPrepare = computed(
  () =>
    !chosen.listed.value?.spec.script ||
    form.taskId !== options.value[0]?.value ||
    (props.task ?? form.by ?? form.from ?? form.levels) !== null ||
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
const kind = computed({
  get: () => (form.levels === null ? 'search' : 'sweep'),
  set: (chosen) => (form.levels = chosen === 'search' ? null : '1, 2, 4, 8'),
})
const kinds = computed(() => [
  { value: 'search' as const, label: t('sweep.automatic') },
  { value: 'sweep' as const, label: t('sweep.name') },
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

/** Throws AppError `bad-input`. */
function typedLoads(): Omit<CapacityInput, 'id'> {
  if (form.levels !== null)
    return readLevels(form.levels, by.value === 'users' ? 'users' : periodOf(rateUnit.value), t('sweep.levels'))
  const fromRate = from.value === ownLevel.value ? undefined : levelOf(from.value, t('capacity.from'))
  const ceiling = levelOf(form.ceiling, t('capacity.ceiling'))
  return { ...(fromRate !== undefined && { fromRate }), ...(ceiling !== undefined && { ceiling }) }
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
    return sentenceText(
      searchLengthText(searchPlan(enabledSpec(spec.value), by.value), {
        holdMs: readHold(form.hold, ''),
        ...typedLoads(),
      }),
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
    const loads = typedLoads()
    capacity.entered = { ...form }
    await capacity.start({ id, by: by.value, holdMs, ...loads })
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
      <LabelledControl :label="t('sweep.kind')">
        <SegmentedControl v-model="kind" :options="kinds" :label="t('sweep.kind')" data-testid="capacity-kind" />
      </LabelledControl>
      <PlainField
        v-if="form.levels !== null"
        v-model="form.levels"
        class="levels"
        :label="t('sweep.levels')"
        :unit="unit"
        testid="capacity-levels"
      />
      <PlainField
        v-if="form.levels === null"
        v-model="from"
        :placeholder="t('capacity.ownLoad')"
        :label="t('capacity.from')"
        :unit="unit"
        testid="capacity-from"
      />
      <PlainField
        v-if="form.levels === null"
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
      <AppButton v-else type="submit" kind="go" data-testid="capacity-start">{{
        t(form.levels === null ? 'capacity.start' : 'sweep.start')
      }}</AppButton>
    </form>
    <p>
      <b v-if="estimate" data-testid="capacity-estimate">{{ estimate }}</b>
      {{ t(form.levels === null ? 'capacity.how' : 'sweep.how') }}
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
.form .levels {
  flex-basis: 240px;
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
