<script setup lang="ts">
import { computed } from 'vue'
import { ANSWER_FIGURES } from '../../../../shared/task/expressions/check.ts'
import type { Protocol } from '../../../../shared/task/protocol.ts'
import ActionMenu from '../../components/ActionMenu.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import IconButton from '../../components/IconButton.vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import TextField from '../fields/TextField.vue'
import {
  CHECK_OPERATORS,
  CHECK_SUBJECTS,
  newCheck,
  takesValue,
  type CheckRow,
  type CheckSubject,
} from './check-form.ts'
import { isSelector } from './selector-form.ts'
import { QUERY_EXAMPLES } from './selector-syntax.ts'
import SelectorDetail from './SelectorDetail.vue'
import SelectorProblem from './SelectorProblem.vue'
import { focusAdded } from '../fields/focus-added.ts'

/** Conditions that a response must meet, one per row. `path`: the place of the list in the task. */
const props = defineProps<{ rows: CheckRow[]; path: string; protocol: Protocol }>()
const { touch } = useFieldProblems()
const { t } = useText()
const subjects = computed(() => CHECK_SUBJECTS.map((value) => ({ value, label: t(`check.${value}`) })))
const operatorsOf = (subject: CheckSubject): { value: string; label: string }[] =>
  CHECK_OPERATORS[subject].map((value) => ({ value, label: t(`operator.${value}` as TextKey) }))
const figures = computed(() => ANSWER_FIGURES.map((value) => ({ value, label: t(`check.stream.${value}`) })))
const isCode = ({ subject }: CheckRow): boolean => ['body', 'json', 'css', 'xpath', 'header', 'text'].includes(subject)

/** The subjects offered for a new check: only the parts of a response that exist in this protocol. */
const offers = computed(() =>
  subjects.value
    .filter(({ value }) => {
      if (value === 'grpc-status') return props.protocol === 'grpc'
      if (value === 'stream') return props.protocol === 'http'
      return props.protocol !== 'tcp' || (value !== 'status' && value !== 'header')
    })
    .map(({ value, label }) => ({
      label,
      focuses: true,
      run: () => void focusAdded(() => props.rows.push(newCheck(value))),
    })),
)
</script>

<template>
  <div class="rows">
    <div
      v-for="(row, i) in rows"
      :key="i"
      class="check"
      :class="row.subject"
      data-testid="check-row"
      @focusout="touch(`${path}[${i}]`)"
    >
      <ChoiceSelect
        :model-value="row.subject"
        :options="subjects"
        :label="t('check.subject')"
        @update:model-value="rows[i] = newCheck($event)"
      />
      <TextField
        v-if="row.subject === 'json' || row.subject === 'header'"
        v-model="row.name"
        class="name"
        hide-label
        mono
        bare
        :path="`${path}[${i}]`"
        :label="t(row.subject === 'json' ? 'check.path' : 'editor.header')"
        :placeholder="row.subject === 'json' ? '$.items[0].sku' : t('editor.header')"
      />
      <TextField
        v-else-if="isSelector(row.subject)"
        v-model="row.name"
        hide-label
        mono
        bare
        :path="`${path}[${i}]`"
        :label="t(`check.${row.subject}`)"
        :placeholder="QUERY_EXAMPLES[row.subject]"
      />
      <ChoiceSelect
        v-else-if="row.subject === 'stream'"
        v-model="row.name"
        :options="figures"
        :label="t('check.figure')"
      />
      <ChoiceSelect
        v-if="row.subject !== 'text'"
        v-model="row.operator"
        class="operator"
        :options="operatorsOf(row.subject)"
        :label="t('check.operator')"
      />
      <TextField
        v-if="takesValue(row)"
        v-model="row.value"
        class="value"
        bare
        hide-label
        :path="`${path}[${i}]`"
        :mono="isCode(row)"
        :variables="isCode(row)"
        :label="t('editor.value')"
        :placeholder="t('editor.value')"
      />
      <IconButton class="remove" icon="close" :label="t('editor.remove')" @click="rows.splice(i, 1)" />
      <SelectorDetail
        v-if="isSelector(row.subject)"
        class="detail"
        :model-value="row.detail ?? ''"
        :language="row.subject"
        :query="row.name"
        :path="`${path}[${i}]`"
        @update:model-value="row.detail = $event"
      />
      <SelectorProblem v-if="row.subject === 'json'" class="problem" language="json" :query="row.name" />
      <FieldProblem class="problem" :path="`${path}[${i}]`" />
    </div>
    <ActionMenu opener="text" :label="t('editor.addCheck')" :items="() => offers" />
  </div>
</template>

<style scoped>
.rows {
  display: flex;
  flex-direction: column;
  align-items: stretch;
  gap: 8px;
  container-type: inline-size;
}
.check {
  display: grid;
  grid-template-columns: 120px minmax(100px, 150px) minmax(0, 1fr) 28px;
  gap: 8px;
  align-items: start;
}
.check:is(.header, .json, .css, .xpath, .stream) {
  grid-template-columns: 120px minmax(0, 1fr) 110px minmax(0, 1fr) 28px;
}
.text .value {
  grid-column: 2 / 4;
}
.remove {
  grid-column: -2;
  grid-row: 1;
  margin-top: 1px;
}
.detail {
  grid-column: 1 / -2;
}
.problem {
  grid-column: 1 / -1;
  margin: -2px 0 0;
}
/* In a narrow card, the operator and the value move to a second line. */
@container (max-width: 560px) {
  .check:is(.header, .json, .css, .xpath, .stream) {
    grid-template-columns: 120px minmax(0, 1fr) 28px;
    padding-bottom: 4px;
  }
  .check:is(.header, .json, .css, .xpath, .stream) .operator {
    grid-row: 2;
  }
}
</style>
