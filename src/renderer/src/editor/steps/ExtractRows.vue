<script setup lang="ts">
import { computed } from 'vue'
import { joinPath } from '../../../../shared/plain-input.ts'
import { OWN_METRIC_TYPES } from '../../../../shared/task/metric-types.ts'
import { metricParts } from '../checks/threshold-form.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import SectionTitle from '../fields/SectionTitle.vue'
import TextField from '../fields/TextField.vue'
import VariableName from '../fields/VariableName.vue'
import { EXTRACT_SOURCES, addField, fieldSource, usedName, type ExtractRow } from './extract-form.ts'
import { nameFor, type StepForm } from './step-form.ts'
import { removeValue, thresholdsOfValue, type MeasuredForm } from './value-metrics.ts'
import { useRename } from '../fields/use-rename.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import { isSelector } from '../checks/selector-form.ts'
import { QUERY_EXAMPLES } from '../checks/selector-syntax.ts'
import ExtractOptionFields from './ExtractOptionFields.vue'
import SelectorDetail from '../checks/SelectorDetail.vue'
import SelectorProblem from '../checks/SelectorProblem.vue'
import { isField } from '../../../../shared/task/expressions/field-names.ts'
import { focusAdded } from '../fields/focus-added.ts'

/** Values that the selected step extracts from its response for later steps, and as metrics. */
const props = defineProps<{ task: MeasuredForm; steps: StepForm[]; selected: number }>()
const { t } = useText()
const rename = useRename()
const EXAMPLES = {
  ...QUERY_EXAMPLES,
  header: 'location',
  timing: 'db',
  cookie: 'session',
  body: String.raw`token=(\w+)`,
  group: '1',
  input: 'csrf_token',
  meta: 'csrf-token',
  status: '',
  text: '$.token',
} as const
const title = computed(() =>
  t('extract.title', { name: props.steps[props.selected]?.name || String(props.selected + 1) }),
)
const rows = computed(() => props.steps[props.selected]?.extract ?? [])
const sources = computed(() => EXTRACT_SOURCES.map((value) => ({ value, label: t(`extract.${value}`) })))
const pathOf = (name: string): string => joinPath(`steps[${String(props.selected)}].extract`, name)

/** A field is added between other rows, which must keep their elements. */
const keys = new WeakMap<object, symbol>()
function keyOf(row: object): symbol {
  return keys.getOrInsertComputed(row, () => Symbol())
}

/** Without a type, a value is still recorded as a time if a threshold limits a statistic of it. */
function metricChoices(row: ExtractRow) {
  const isImplied = thresholdsOfValue(props.task, row).some(({ metric }) => metricParts(metric).stat !== '')
  return [
    { value: 'none' as const, label: t(isImplied ? 'extract.metric.implied' : 'extract.metric.none') },
    ...OWN_METRIC_TYPES.map((value) => ({ value, label: t(`extract.metric.${value}`) })),
  ]
}

function add(): void {
  rows.value.push({ name: nameFor('$.token', props.steps), source: 'json', where: '', pattern: '' })
}
</script>

<template>
  <section>
    <SectionTitle :title="title" :note="t('extract.note')" />
    <div
      v-for="row in rows"
      :key="keyOf(row)"
      class="row"
      :class="{ member: isField(row.name) }"
      data-testid="extract-row"
    >
      <TextField
        :model-value="row.name"
        hide-label
        mono
        :bare="row.source !== 'status'"
        :path="`${pathOf(row.name)}.name`"
        :label="t('vars.name')"
        :placeholder="t('vars.name')"
        @update:model-value="rename(row, $event)"
      />
      <ChoiceSelect
        v-model="row.source"
        :options="sources"
        :label="t('extract.source')"
        @update:model-value="row.pattern = ''"
      />
      <TextField
        v-if="row.source !== 'status'"
        v-model="row.where"
        hide-label
        mono
        :path="pathOf(row.name)"
        :label="t('extract.where')"
        :placeholder="EXAMPLES[row.source]"
      />
      <span v-else />
      <span class="use"><VariableName :name="`step.${usedName(row, rows)}`" /></span>
      <IconButton icon="close" :label="t('editor.remove')" @click="removeValue(task, steps[selected]!, row)" />
      <div v-if="row.source === 'header'" class="pattern">
        <TextField
          v-model="row.pattern"
          hide-label
          mono
          bare
          :path="pathOf(row.name)"
          :label="t('extract.pattern')"
          :placeholder="t('extract.pattern')"
        />
      </div>
      <SelectorDetail
        v-if="isSelector(row.source)"
        v-model="row.pattern"
        class="more"
        :language="row.source"
        :query="row.where"
        :path="pathOf(row.name)"
      />
      <SelectorProblem v-if="row.source === 'json'" class="more" language="json" :query="row.where" />
      <div class="more choices">
        <ExtractOptionFields
          v-if="row.source !== 'text' && row.source !== 'status'"
          :row="row"
          :path="pathOf(row.name)"
        />
        <ChoiceSelect
          v-if="!isField(row.name) || row.metric !== undefined"
          :model-value="row.metric ?? 'none'"
          plain
          :class="{ recorded: row.metric !== undefined }"
          :options="metricChoices(row)"
          :label="t('extract.metric')"
          @update:model-value="row.metric = $event === 'none' ? undefined : $event"
        />
      </div>
      <FieldProblem class="more" :path="joinPath(`steps[${selected}].metrics`, row.name.trim())" />
      <button v-if="fieldSource(row)" type="button" class="link more" @click="focusAdded(() => addField(rows, row))">
        {{ t('extract.addField') }}
      </button>
      <small v-else-if="row.source === 'json' && row.options?.which === 'random'" class="dim more"
        >{{ t('extract.jsonField') }} <VariableName :name="`step.${row.name}.id`"
      /></small>
    </div>
    <button type="button" class="link" data-testid="add-extract" @click="focusAdded(add)">
      {{ t('extract.add') }}
    </button>
  </section>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
  padding-top: 12px;
  border-top: 1px solid var(--border);
  container-type: inline-size;
}
.row {
  display: grid;
  grid-template-columns: minmax(90px, 20%) 132px minmax(0, 1fr) minmax(90px, 22%) 28px;
  gap: 2px 8px;
  align-items: start;
}
/* In a narrow card, the variable moves to a line of its own. */
@container (max-width: 560px) {
  .row {
    grid-template-columns: minmax(80px, 24%) 132px minmax(0, 1fr) 28px;
  }
  .use {
    grid-column: 1 / -1;
    order: 1;
    padding: 0 0 4px;
  }
}
.more {
  grid-column: 1 / -1;
  order: 2;
}
.choices {
  display: flex;
  align-items: start;
  gap: 8px;
}
.choices > details {
  flex: 1;
  min-width: 0;
}
.choices > :deep(.trigger) {
  flex: none;
  height: 24px;
  margin-left: auto;
  font-size: 12px;
}
.choices > :deep(.trigger:not(.recorded)) {
  color: var(--text-2);
  font-weight: 400;
}
.member {
  padding-left: 12px;
  border-left: 2px solid var(--border);
}
.pattern {
  grid-column: 3;
}
.use {
  min-width: 0;
  padding-top: 6px;
}
.link {
  align-self: flex-start;
  justify-self: start;
  font-weight: 550;
}
</style>
