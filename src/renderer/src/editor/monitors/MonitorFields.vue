<script setup lang="ts">
import { computed } from 'vue'
import { defaultMonitorName } from '../../../../shared/task/monitors/monitor-names.ts'
import AppButton from '../../components/AppButton.vue'
import IconButton from '../../components/IconButton.vue'
import LabelledControl from '../../components/LabelledControl.vue'
import { useText } from '../../locales/use-text.ts'
import FieldGrid from '../fields/FieldGrid.vue'
import FieldProblem from '../fields/FieldProblem.vue'
import MoreFields from '../fields/MoreFields.vue'
import PairTable from '../fields/PairTable.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { setMonitorUrl, type MonitorForm } from './monitor-form.ts'
import MonitorConnection from './MonitorConnection.vue'
import MonitorResult from './MonitorResult.vue'
import SeriesRows from './SeriesRows.vue'
import { useMonitorTest, type TestContext } from './use-monitor-test.ts'

/** One monitor, with a button that tests it. */
const props = defineProps<{
  monitor: MonitorForm
  index: number
  testLabel: string
  context: () => Promise<TestContext | null>
}>()
defineEmits<{ remove: [] }>()
const { t } = useText()
const { state, test } = useMonitorTest(
  () => props.monitor,
  () => props.context(),
)
const path = computed(() => `monitors[${props.index}]`)
const title = computed(() => t('monitorForm.numbered', { n: props.index + 1 }))
const isServer = computed(() => props.monitor.type === 'prometheus')
const types = computed(() =>
  (['metrics', 'prometheus'] as const).map((value) => ({ value, label: t(`monitorForm.type.${value}`) })),
)
</script>

<template>
  <div class="monitor" role="group" :aria-label="title">
    <div class="address">
      <TextField
        :model-value="monitor.url"
        mono
        :path="`${path}.url`"
        :label="t('monitorForm.url')"
        :placeholder="isServer ? 'http://localhost:9090' : 'http://localhost:9100/metrics'"
        @update:model-value="setMonitorUrl(monitor, $event)"
      />
      <TextField
        v-model="monitor.name"
        :path="`${path}.name`"
        :label="t('monitorForm.name')"
        :placeholder="monitor.url && defaultMonitorName(monitor.url)"
      />
      <SelectField
        :model-value="monitor.type ?? 'metrics'"
        :options="types"
        :label="t('monitorForm.type')"
        @update:model-value="monitor.type = $event"
      />
      <div class="actions">
        <AppButton data-testid="monitor-test" @click="test()">{{ testLabel }}</AppButton>
        <IconButton icon="close" :label="`${t('editor.remove')} ${title}`" @click="$emit('remove')" />
      </div>
    </div>
    <slot />
    <MonitorResult v-if="state" :state="state" @allow="test([$event])" />
    <MoreFields
      :title="t('monitorForm.series')"
      :in-use="isServer || monitor.series.length + monitor.labels.length > 0 || monitor.interval !== ''"
    >
      <SeriesRows :rows="monitor.series" :path="`${path}.series`" :is-server="isServer" />
      <FieldGrid>
        <LabelledControl class="whole" :label="t('monitorForm.labels')">
          <PairTable v-model="monitor.labels" plain :path="`${path}.labels`" :name-label="t('monitorForm.label')" />
        </LabelledControl>
        <FieldProblem :path="`${path}.labels`" />
        <TextField
          v-model="monitor.interval"
          :path="`${path}.interval`"
          :label="t('monitorForm.interval')"
          :placeholder="isServer ? '5s' : '1s'"
        />
      </FieldGrid>
    </MoreFields>
    <MonitorConnection :monitor="monitor" :path="path" />
  </div>
</template>

<style scoped>
.monitor {
  display: flex;
  flex-direction: column;
  gap: 10px;
  padding: 12px;
  border: 1px solid var(--border);
  border-radius: var(--radius-control);
}
.address {
  display: grid;
  grid-template-columns: minmax(0, 5fr) minmax(0, 2fr) auto auto;
  align-items: start;
  gap: 8px;
}
.actions {
  display: flex;
  align-items: center;
  gap: 4px;
  margin-top: 20px;
}
</style>
