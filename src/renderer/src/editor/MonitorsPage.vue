<script setup lang="ts">
import { computed } from 'vue'
import { monitorsIn } from '../../../shared/environments/environment-monitors.ts'
import { isSame } from '../../../shared/plain-input.ts'
import { monitorList } from '../../../shared/task/schema/parts/monitor-schema.ts'
import SwitchField from '../components/SwitchField.vue'
import { useText } from '../locales/use-text.ts'
import { useEnvironments } from '../stores/environments.ts'
import type { Draft } from './draft/draft.ts'
import { named } from './fields/pairs.ts'
import SectionTitle from './fields/SectionTitle.vue'
import TextField from './fields/TextField.vue'
import { specInput } from './draft/task-form.ts'
import { followMonitorNames } from './names/monitor-names.ts'
import { monitorInput } from './monitors/monitor-form.ts'
import MonitorList from './monitors/MonitorList.vue'
import type { TestContext } from './monitors/use-monitor-test.ts'

/** The monitors of the task, with what the selected environment makes of them, and its tracing. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const store = useEnvironments()
followMonitorNames(props.draft.form)
const LINK = 'http://localhost:16686/trace/{traceId}'
const environment = computed(() => store.all.find(({ name }) => name === store.selected))
/** Undefined for a monitor that is incomplete. */
const own = computed(() =>
  props.draft.form.monitors.map((form) => monitorList.safeParse([monitorInput(form)]).data?.[0]),
)
const notes = computed(() =>
  own.value.map((monitor) => {
    if (monitor === undefined || environment.value === undefined) return null
    const { name } = environment.value
    const task = { ...(specInput(props.draft.form) as object), monitors: [monitor] }
    const used = monitorsIn(task, environment.value)?.monitors.find((one) => one.name === monitor.name)
    if (used === undefined) return { tone: 'warn', text: t('monitorForm.leftOut', { name }) }
    return isSame(used, monitor) ? null : { tone: 'dim', text: t('monitorForm.replaced', { name, url: used.url }) }
  }),
)
const added = computed(() =>
  (environment.value?.monitors ?? [])
    .map(({ name }) => name)
    .filter((name) => !own.value.some((one) => one?.name === name)),
)

async function contextOf(index: number): Promise<TestContext> {
  const { id, form } = props.draft
  return {
    ...named('vars', form.vars),
    ...named('env', form.env),
    ...(id !== null && { id }),
    // An address that the environment does not use does not get its secrets.
    ...(environment.value && notes.value[index] === null && { environment: environment.value.name }),
  }
}
</script>

<template>
  <div class="monitors-page">
    <SectionTitle :title="t('editor.monitors')" :note="t('monitorForm.note')" />
    <MonitorList
      v-slot="{ index }"
      :monitors="draft.form.monitors"
      :test-label="t('monitorForm.test')"
      :context-of="contextOf"
    >
      <p v-if="notes[index]" :class="notes[index].tone">{{ notes[index].text }}</p>
    </MonitorList>
    <p v-if="added.length > 0" class="dim">
      {{ t('monitorForm.added', { name: store.selected, names: added.join(', ') }) }}
    </p>
    <SectionTitle class="next" :title="t('monitorForm.tracing')" />
    <SwitchField
      v-model="draft.form.tracing.isOn"
      :label="t('monitorForm.sendTrace')"
      :note="t('monitorForm.sendTraceNote')"
    />
    <div v-if="draft.form.tracing.isOn" class="tracing">
      <TextField
        v-model="draft.form.tracing.sampled"
        path="tracing.sampled"
        :label="t('monitorForm.sampled')"
        unit="%"
        placeholder="100"
      />
      <TextField
        v-model="draft.form.tracing.link"
        mono
        path="tracing.link"
        :label="t('monitorForm.link')"
        :placeholder="LINK"
      />
    </div>
  </div>
</template>

<style scoped>
.monitors-page {
  display: flex;
  flex-direction: column;
  gap: 12px;
  max-width: 960px;
}
.next {
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
.tracing {
  display: grid;
  grid-template-columns: 140px minmax(0, 488px);
  align-items: start;
  gap: 12px;
}
</style>
