<script setup lang="ts">
import { computed } from 'vue'
import { count, type RateUnit } from '../../../../shared/format.ts'
import { compileLoad } from '../../../../shared/task/load/load.ts'
import { allowedIterationMs } from '../../../../shared/task/steps/steps.ts'
import type { LoadSpec, TaskSpec } from '../../../../shared/task/task.ts'
import CardBox from '../../components/CardBox.vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'
import SwitchField from '../../components/SwitchField.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import TextField from '../fields/TextField.vue'
import { type LoadForm, hasRamp } from './load-form.ts'
import LoadPreview from './LoadPreview.vue'
import StageList from './StageList.vue'
import LoadOptions from './LoadOptions.vue'

/**
 * The load settings: a rate or a number of virtual users, in one of several shapes. The slot takes extra fields.
 * `spec`: the parsed load, or null while the form is incomplete.
 * `task`: the parsed workload, or null while its form is incomplete.
 * `unit`: the unit of rates.
 */
const props = defineProps<{ load: LoadForm; spec: LoadSpec | null; task: TaskSpec | null; unit: RateUnit }>()
const { t } = useText()
const models = computed(() => [
  { value: 'open' as const, label: t('editor.byRate') },
  { value: 'closed' as const, label: t('editor.byConnections') },
])
const shapes = computed(() =>
  (['constant', 'ramp', 'steps', 'spike', 'custom'] as const).map((value) => ({ value, label: t(`shape.${value}`) })),
)
const userShapes = computed(() =>
  (['constant', 'ramp', 'custom'] as const).map((value) => ({ value, label: t(`shape.${value}`) })),
)
const plan = computed(() =>
  props.spec === null
    ? null
    : compileLoad(props.spec, props.task === null ? undefined : allowedIterationMs(props.task)),
)
/** The placeholder of the "Max in flight" field: the limit that applies if the field is empty. */
const automaticLimit = computed(() =>
  plan.value?.model === 'open' && props.task !== null
    ? t('editor.autoOf', { count: count(plan.value.maxInFlight) })
    : t('editor.auto'),
)
</script>

<template>
  <CardBox :title="t('editor.load')">
    <template #right>
      <SegmentedControl v-model="load.model" :options="models" :label="t('editor.loadModel')" />
    </template>
    <div class="load">
      <SegmentedControl
        v-if="load.model === 'open'"
        v-model="load.shape"
        wide
        :options="shapes"
        :label="t('editor.shape')"
      />
      <SegmentedControl v-else v-model="load.userShape" wide :options="userShapes" :label="t('editor.shape')" />

      <!-- Each stage changes the number of virtual users linearly. -->
      <StageList
        v-if="load.model === 'closed' && load.userShape === 'custom'"
        :stages="load.userStages"
        path="load.stages"
        :fields="[
          { key: 'users', label: t('editor.connections') },
          { key: 'duration', label: t('editor.within') },
        ]"
        :add-label="t('editor.addStage')"
      />

      <div v-else-if="load.model === 'closed' || load.shape === 'constant' || load.shape === 'ramp'" class="fields">
        <TextField
          v-if="load.model === 'closed'"
          v-model="load.users"
          path="load.connections"
          :label="t('editor.connections')"
        />
        <TextField
          v-else
          v-model="load.rate"
          path="load.rate"
          :placeholder="t('loadOptions.rateExample')"
          :label="t('editor.rate')"
          :unit="unit"
        />
        <TextField v-model="load.duration" path="load.duration" :label="t('editor.duration')" />
        <TextField
          v-if="(load.model === 'open' ? load.shape : load.userShape) === 'ramp'"
          v-model="load.ramp"
          path="load.ramp"
          :label="t('editor.ramp')"
        />
        <TextField
          v-if="load.model === 'open'"
          v-model="load.maxInFlight"
          path="load.maxInFlight"
          :label="t('editor.maxInFlight')"
          :placeholder="automaticLimit"
        />
      </div>

      <div v-else-if="load.shape === 'spike'" class="fields three">
        <TextField v-model="load.spike.base" path="load.spike.base" :label="t('editor.base')" :unit="unit" />
        <TextField v-model="load.spike.peak" path="load.spike.peak" :label="t('editor.peak')" :unit="unit" />
        <TextField
          v-model="load.maxInFlight"
          path="load.maxInFlight"
          :label="t('editor.maxInFlight')"
          :placeholder="automaticLimit"
        />
        <TextField v-model="load.spike.before" path="load.spike.before" :label="t('editor.before')" />
        <TextField v-model="load.spike.length" path="load.spike.length" :label="t('editor.spikeLength')" />
        <TextField v-model="load.spike.after" path="load.spike.after" :label="t('editor.after')" />
      </div>

      <!-- Each step jumps to a rate and holds it. -->
      <StageList
        v-else-if="load.shape === 'steps'"
        :stages="load.steps"
        path="load.steps"
        :fields="[
          { key: 'target', label: t('editor.rate'), unit },
          { key: 'hold', label: t('editor.hold') },
        ]"
        :add-label="t('editor.addStep')"
      />

      <!-- Each stage changes linearly to a new rate. -->
      <StageList
        v-else
        :stages="load.stages"
        path="load.stages"
        :fields="[
          { key: 'target', label: t('editor.toRate'), unit },
          { key: 'duration', label: t('editor.within') },
        ]"
        :add-label="t('editor.addStage')"
      />

      <template v-if="hasRamp(load)">
        <SwitchField
          v-model="load.excludeRamp"
          data-path="load.excludeRamp"
          :label="
            t(
              (load.model === 'open' ? load.shape : load.userShape) === 'ramp'
                ? 'loadOptions.excludeRamp'
                : 'loadOptions.excludeStage',
            )
          "
        />
        <FieldProblem path="load.excludeRamp" />
      </template>
      <slot />
      <LoadPreview :plan="plan" :unit="unit" :period="spec?.shownPer ?? 's'" />
      <slot name="plan" />
      <LoadOptions :load="load" />
      <slot name="below" />
    </div>
  </CardBox>
</template>

<style scoped>
.load {
  display: flex;
  flex-direction: column;
  gap: 12px;
  padding: 10px 14px 12px;
}
.fields {
  display: grid;
  grid-auto-columns: minmax(0, 1fr);
  grid-auto-flow: column;
  gap: 10px;
  align-items: start;
}
.three {
  grid-template-columns: repeat(3, minmax(0, 1fr));
  grid-auto-flow: row;
}
</style>
