<script setup lang="ts">
import { DEFAULT_TOLERANCE } from '../../../../shared/task/thresholds/tolerance.ts'
import CardBox from '../../components/CardBox.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import FieldProblem from '../fields/FieldProblem.vue'
import SelectField from '../fields/SelectField.vue'
import TextField from '../fields/TextField.vue'
import { focusAdded } from '../fields/focus-added.ts'
import type { ToleranceRow } from './tolerance-form.ts'

/** How much slower than the baseline a run may be. `names`: of the parts that can have a tolerance; null for a script. */
const props = defineProps<{ rows: ToleranceRow[]; names: string[] | null }>()
const { t } = useText()
const { percent, ms } = DEFAULT_TOLERANCE
/** An option cannot have an empty value, and no name consists of a space. */
const ALL = ' '

function choices({ name }: ToleranceRow): { value: string; label: string }[] {
  return [...new Set(['', ...(props.names ?? []), name])].map((one) => ({
    value: one || ALL,
    label: one || t('tolerance.whole'),
  }))
}

function add(): Promise<void> {
  const name = ['', ...(props.names ?? [])].find((one) => props.rows.every((row) => row.name !== one)) ?? ''
  return focusAdded(() => props.rows.push({ name, percent: String(percent), ms: String(ms) }))
}
</script>

<template>
  <CardBox :title="t('tolerance.title')" :sub="t('tolerance.sub')" data-testid="tolerances">
    <div class="rows">
      <div v-for="(row, i) in rows" :key="i">
        <div class="line">
          <SelectField
            v-if="names"
            :model-value="row.name || ALL"
            :options="choices(row)"
            :label="t('scope.label')"
            @update:model-value="row.name = $event.trim()"
          />
          <TextField
            v-else
            v-model="row.name"
            bare
            :path="`tolerances[${i}]`"
            :label="t('scope.label')"
            :placeholder="t('tolerance.whole')"
          />
          <TextField v-model="row.percent" bare :path="`tolerances[${i}]`" :label="t('tolerance.percent')" />
          <TextField v-model="row.ms" bare :path="`tolerances[${i}]`" :label="t('tolerance.ms')" />
          <IconButton icon="close" :label="t('editor.remove')" @click="rows.splice(i, 1)" />
        </div>
        <FieldProblem :path="`tolerances[${i}]`" />
      </div>
      <p v-if="rows.every(({ name }) => name !== '')">{{ t('tolerance.default', { percent, ms }) }}</p>
      <button type="button" class="link add" data-path="tolerances" @click="add">{{ t('tolerance.add') }}</button>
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
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 1fr) minmax(0, 1fr) auto;
  align-items: end;
  gap: 6px;
  margin-right: -6px;
}
.line :deep(.trigger) {
  width: 100%;
}
.add {
  align-self: flex-start;
  font-weight: 550;
}
p {
  color: var(--text-2);
}
</style>
