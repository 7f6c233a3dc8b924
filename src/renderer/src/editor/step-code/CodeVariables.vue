<script setup lang="ts">
import { computed } from 'vue'
import { VALUE_TYPES, VARIABLE_SCOPES, type VariableScope } from '../../../../shared/task/code.ts'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import { useText } from '../../locales/use-text.ts'
import type { VariableRow } from '../code/code-form.ts'
import type { Pair } from '../fields/pairs.ts'
import PairTable from '../fields/PairTable.vue'
import SectionTitle from '../fields/SectionTitle.vue'
import type { ScenariosForm } from '../scenarios/scenario-form.ts'
import { setVariables, type CodeOwner } from './code-edits.ts'

/** The variables that the code of each user starts with. A scenario shows those of the task until they are changed. */
const props = defineProps<{ task: ScenariosForm; owner: CodeOwner; path: string }>()
const { t } = useText()
const OBJECTS: Record<VariableScope, string> = {
  globals: 'pm.globals',
  collection: 'pm.collectionVariables',
  environment: 'pm.environment',
  data: 'pm.iterationData',
}
const variables = computed(() => props.owner.code.variables ?? props.task.code.variables ?? {})
const types = computed(() =>
  (['plain', 'literal', ...VALUE_TYPES] as const).map((value) => ({ value, label: t(`stepCode.type.${value}`) })),
)

function change(scope: VariableScope, rows: readonly Pair[]): void {
  setVariables(
    props.task,
    props.owner,
    scope,
    rows.map((row): VariableRow => ({ type: 'plain', ...row })),
  )
}

function setType(scope: VariableScope, index: number, type: VariableRow['type']): void {
  change(
    scope,
    variables.value[scope]!.map((row, i) => (i === index ? { ...row, type } : row)),
  )
}
</script>

<template>
  <div class="variables">
    <p class="dim">
      {{ t('stepCode.note.variables') }}
      <button
        v-if="owner !== task && owner.code.variables"
        type="button"
        class="link"
        @click="delete owner.code.variables"
      >
        {{ t('stepCode.inherit') }}
      </button>
    </p>
    <section v-for="scope in VARIABLE_SCOPES" :key="scope" :data-testid="`variables-${scope}`">
      <SectionTitle :title="t(`stepCode.scope.${scope}`)" :note="OBJECTS[scope]" />
      <PairTable
        v-slot="{ index }"
        :model-value="variables[scope] ?? []"
        :path="`${path}.${scope}`"
        :name-label="t('vars.name')"
        @update:model-value="change(scope, $event)"
      >
        <ChoiceSelect
          :model-value="variables[scope]![index]!.type"
          :options="types"
          :label="t('stepCode.typeOf', { name: variables[scope]![index]!.name })"
          @update:model-value="setType(scope, index, $event)"
        />
      </PairTable>
    </section>
  </div>
</template>

<style scoped>
.variables,
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
}
.variables {
  gap: 14px;
  padding: 10px 14px 14px;
}
p {
  font-size: 12px;
}
section {
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
</style>
