<script setup lang="ts">
import { nextTick, useTemplateRef } from 'vue'
import { MAX_MONITORS } from '../../../../shared/task/monitor.ts'
import { useText } from '../../locales/use-text.ts'
import { monitorForm, type MonitorForm } from './monitor-form.ts'
import MonitorFields from './MonitorFields.vue'
import type { TestContext } from './use-monitor-test.ts'

/** The monitors of a task or an environment. The slot is for a note on one of them. */
const props = defineProps<{
  monitors: MonitorForm[]
  testLabel: string
  contextOf: (index: number) => Promise<TestContext | null>
}>()
const { t } = useText()
const root = useTemplateRef<HTMLElement>('root')

async function add(): Promise<void> {
  const index = props.monitors.push(monitorForm()) - 1
  await nextTick()
  root.value?.querySelector<HTMLElement>(`[data-path="monitors[${index}].url"]`)?.focus()
}
</script>

<template>
  <div ref="root" class="monitors">
    <MonitorFields
      v-for="(monitor, i) in monitors"
      :key="i"
      :monitor="monitor"
      :index="i"
      :test-label="testLabel"
      :context="() => contextOf(i)"
      @remove="monitors.splice(i, 1)"
    >
      <slot :index="i" />
    </MonitorFields>
    <button v-if="monitors.length < MAX_MONITORS" type="button" class="link" data-testid="monitor-add" @click="add">
      {{ t('monitorForm.add') }}
    </button>
  </div>
</template>

<style scoped>
.monitors {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 12px;
}
.link {
  justify-self: start;
  font-weight: 550;
}
</style>
