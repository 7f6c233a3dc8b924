<script setup lang="ts">
import { computed, onMounted, ref, useTemplateRef } from 'vue'
import { useRoute } from 'vue-router'
import CardBox from '../../components/CardBox.vue'
import IconButton from '../../components/IconButton.vue'
import SwitchField from '../../components/SwitchField.vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { metricParts, newThreshold, thresholdRow, thresholdUnit, type ThresholdRow } from './threshold-form.ts'
import { isOfValue, metricLabel, type Scope } from './threshold-choices.ts'
import { signalChoices } from '../monitors/signal-choices.ts'
import type { MonitorChoice, SeriesParts } from './series-row.ts'
import SeriesThresholdFields from './SeriesThresholdFields.vue'
import ThresholdFields from './ThresholdFields.vue'
import { focusAdded } from '../fields/focus-added.ts'

/**
 * Conditions that the run must meet to pass. Each is a single field, such as `p99 latency below 200 ms`.
 * `scopes`: what can have thresholds of its own; null for a script.
 * `path`: the path of this list in the task.
 */
const props = defineProps<{
  thresholds: ThresholdRow[]
  scopes: Scope[] | null
  monitors: readonly MonitorChoice[]
  title: string
  sub: string
  path: string
}>()
const abortOnFail = defineModel<boolean>('abortOnFail', { required: true })
const { problemAt, warningAt, touch } = useFieldProblems()
const { t, messageText, language } = useText()
const route = useRoute()
const card = useTemplateRef<{ $el: HTMLElement }>('card')
/** The threshold whose fields are shown. */
const opened = ref<ThresholdRow>()
const rows = computed(() =>
  props.thresholds.map((row, i) => {
    const path = `${props.path}[${String(i)}]`
    const problem = problemAt(path)
    const status = row.status === undefined ? '' : ` (HTTP ${row.status})`
    const scope = props.scopes?.find(({ name }) => name === metricParts(row.metric).name)
    const metric = isOfValue(scope) ? row.metric : metricLabel(row.metric, t)
    const unit = `${scope?.kind === 'trend' ? '' : thresholdUnit(row)}${row.metric === 'rate' ? ` ${t('metric.ofTarget')}` : ''}`
    return {
      path,
      label: t(`bound.${row.operator}`, { metric: row.monitored ? seriesLabel(row.monitored) : metric + status }),
      unit: row.every === undefined ? unit : t('threshold.inEvery', { label: unit, length: row.every }),
      warning: messageText(warningAt(path)),
      problem: problem === undefined ? '' : messageText(problem),
    }
  }),
)
onMounted(() => {
  if (route.query.focus === 'thresholds' && props.path === 'thresholds')
    card.value?.$el.querySelector<HTMLElement>('.add')?.focus()
})

function add(row: ThresholdRow): Promise<void> {
  opened.value = row
  return focusAdded(() => props.thresholds.push(opened.value!))
}

function seriesLabel({ monitor, series, stat, subject }: SeriesParts): string {
  const name = signalChoices(language.value).find(({ value }) => value === series)?.label ?? series
  const statistic = stat.startsWith('p')
    ? stat
    : t(stat === 'last' ? 'monitorForm.last' : (`threshold.stat.${stat}` as TextKey))
  return `${[monitor, subject, name].filter(Boolean).join(' · ')} (${statistic.toLowerCase()})`
}
</script>

<template>
  <CardBox ref="card" :title="title" :sub="sub">
    <div class="rows">
      <div v-for="({ path, label, unit, problem, warning }, i) in rows" :key="path">
        <div class="line">
          <label class="text-box" :class="{ wrong: problem }">
            <span>{{ label }}</span>
            <input
              v-model="thresholds[i]!.value"
              type="text"
              inputmode="decimal"
              :aria-invalid="problem !== ''"
              :data-path="path"
              @blur="touch(path)"
            />
            <em>{{ unit }}</em>
          </label>
          <IconButton
            icon="chevron"
            :label="t('threshold.edit')"
            :aria-expanded="opened === thresholds[i]"
            @click="opened = opened === thresholds[i] ? undefined : thresholds[i]"
          />
          <IconButton icon="close" :label="t('editor.remove')" @click="thresholds.splice(i, 1)" />
        </div>
        <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
        <p v-else-if="warning" class="warn" role="status">▲ {{ warning }}</p>
        <SeriesThresholdFields
          v-if="opened?.monitored && opened === thresholds[i]"
          class="fields"
          :row="opened"
          :parts="opened.monitored"
          :monitors="monitors"
          :path="path"
        />
        <ThresholdFields
          v-else-if="opened && opened === thresholds[i]"
          class="fields"
          :row="opened"
          :scopes="scopes"
          :path="path"
        />
      </div>
      <button type="button" class="link add" :data-path="path" @click="add(newThreshold('p95'))">
        {{ t('editor.addThreshold') }}
      </button>
      <button
        v-if="monitors.length > 0"
        type="button"
        class="link add"
        @click="add(thresholdRow('monitor.host.cpu.mean<80%'))"
      >
        {{ t('monitorForm.addThreshold') }}
      </button>
      <SwitchField v-if="thresholds.length > 0" v-model="abortOnFail" :label="t('editor.abortOnFail')" />
    </div>
  </CardBox>
</template>

<style scoped>
.rows {
  display: flex;
  flex-direction: column;
  gap: 8px;
  padding: 10px 14px 12px;
}
.line {
  display: flex;
  align-items: center;
  gap: 4px;
  margin-right: -6px;
}
.text-box {
  display: flex;
  flex: 1;
  align-items: center;
  gap: 5px;
  height: auto;
  min-height: 30px;
}
.fields {
  margin: 10px 0 6px;
  padding-left: 12px;
  border-left: 2px solid var(--border);
}
.add {
  align-self: flex-start;
  font-weight: 550;
}
.text-box span {
  flex: 1;
  padding: 4px 0;
  overflow-wrap: anywhere;
}
input {
  min-width: 4ch;
  padding: 0;
  field-sizing: content;
  border: 0;
  background: none;
  font-weight: 600;
  text-align: right;
  outline: none;
}
em {
  font-style: normal;
  color: var(--text-2);
  white-space: nowrap;
}
p {
  margin-top: 4px;
  font-size: 12px;
  line-height: 16px;
}
</style>
