<script setup lang="ts">
import { computed, reactive, ref } from 'vue'
import CommandButton from '../components/CommandButton.vue'
import DocumentBanner from '../components/DocumentBanner.vue'
import FieldFrame from '../components/FieldFrame.vue'
import { createFieldProblems, provideFieldProblems } from '../editor/fields/field-problems.ts'
import MonitorList from '../editor/monitors/MonitorList.vue'
import type { TestContext } from '../editor/monitors/use-monitor-test.ts'
import UndoButtons from '../components/UndoButtons.vue'
import { useText } from '../locales/use-text.ts'
import { editInForm } from '../stores/documents/form.ts'
import { useEnvironments } from '../stores/environments.ts'
import type { EditedEnvironment } from './edited-environments.ts'
import { formOf, formProblems, repeatedNames } from './environment-form.ts'
import EnvironmentRows from './EnvironmentRows.vue'

/** Edits one environment. Another one needs another instance. */
const props = defineProps<{ environment: EditedEnvironment }>()
defineEmits<{ remove: [] }>()
const { edited, source } = props.environment
const store = useEnvironments()
const { t, messageText } = useText()
const USES = { uses: '{{vars.name}}, {{env.name}}, __ENV.name' }
const form = reactive(formOf({ name: '' }))
editInForm(form, () => edited)
const history = {
  canUndo: computed(() => edited.steps.past.length > 0),
  canRedo: computed(() => edited.steps.future.length > 0),
  undo: () => void edited.undo(),
  redo: () => void edited.redo(),
}

/** Most problems are shown only after an attempt to save, which a draft has behind it. */
const showsAll = ref(edited.isEdited)
const problems = computed(() => {
  if (!edited.isEdited) return []
  const refused = (edited.error?.problems ?? []).map((one) => ({
    ...one,
    path: one.path.replace(/^environment\./, ''),
  }))
  return [...(showsAll.value ? formProblems : repeatedNames)(edited.value, source.otherNames), ...refused]
})
const fields = createFieldProblems(problems, ref([]), (path) => path)
fields.showAll.value = true
provideFieldProblems(fields)
const problemAt = (path: string): string => messageText(fields.problemAt(path))
const givenSecrets = computed(() =>
  (store.list.setSecrets[source.name] ?? []).filter((name) => !store.list.secretIds[source.name]?.[name]),
)

/** Resolves with whether it is saved. The document keeps the error. */
async function save(): Promise<boolean> {
  const isSaved = await edited.save().catch(() => false)
  showsAll.value = !isSaved
  return isSaved
}

/** Secrets can only be used once they are stored. */
async function testContext(): Promise<TestContext | null> {
  return (await save()) ? { environment: source.name } : null
}
</script>

<template>
  <form class="card" :aria-label="t('environments.one')" @submit.prevent="save">
    <DocumentBanner :edited="edited" :name="source.name" />
    <div class="top">
      <FieldFrame :label="t('environments.name')" :problem="problemAt('name')">
        <input
          v-model="form.name"
          type="text"
          autocomplete="off"
          placeholder="staging"
          data-testid="environment-name"
        />
      </FieldFrame>
      <FieldFrame :label="t('environments.target')" :problem="problemAt('target')">
        <input
          v-model="form.target"
          class="mono"
          type="text"
          spellcheck="false"
          autocomplete="off"
          placeholder="https://staging.shop.example"
          data-testid="environment-target"
        />
      </FieldFrame>
    </div>
    <EnvironmentRows
      v-model="form.servers"
      :title="t('environments.servers')"
      :note="t('environments.serversNote')"
      :name-label="t('environments.from')"
      :value-label="t('environments.to')"
      :problem="problemAt('servers')"
      :problem-of-row="(i) => problemAt(`rows.servers.${i}`)"
    />
    <EnvironmentRows
      v-model="form.variables"
      :title="t('environments.variables')"
      :note="t('environments.variablesNote', USES)"
      :name-label="t('environments.name')"
      :value-label="t('editor.value')"
      :problem="problemAt('variables')"
      :problem-of-row="(i) => problemAt(`rows.variables.${i}`)"
    />
    <EnvironmentRows
      v-model="form.secrets"
      :title="t('environments.secrets')"
      :note="t('environments.secretsNote')"
      :name-label="t('environments.name')"
      :value-label="t('editor.value')"
      :problem="problemAt('secrets')"
      :problem-of-row="(i) => problemAt(`rows.secrets.${i}`)"
      :given-secrets="givenSecrets"
    />
    <div class="monitors" role="group" :aria-label="t('editor.monitors')">
      <p><b>{{ t('editor.monitors') }}</b> <span class="dim">{{ t('monitorForm.environmentNote') }}</span></p>
      <MonitorList
        :monitors="form.monitors"
        :test-label="t(edited.isEdited ? 'monitorForm.saveAndTest' : 'monitorForm.test')"
        :context-of="testContext"
      />
    </div>
    <p v-if="edited.error?.problems.length === 0" class="bad" role="alert">{{ messageText(edited.error) }}</p>
    <div class="actions">
      <CommandButton
        type="submit"
        kind="go"
        :disabled="!edited.isEdited"
        data-testid="environment-save"
        :subject="t('environments.one')"
        :label="t('environments.save')"
      />
      <CommandButton
        v-if="edited.isEdited"
        :subject="t('environments.one')"
        :label="t('environments.discard')"
        @click="edited.discard()"
      />
      <span v-if="edited.state !== 'new'" class="dim" role="status">
        {{ t(edited.state === 'saved' ? 'environments.saved' : 'environments.notSaved') }}
      </span>
      <UndoButtons class="last" :history="history" />
      <CommandButton
        v-if="store.all.some(({ name }) => name === source.name)"
        :subject="t('environments.one')"
        :label="t('environments.delete')"
        @click="$emit('remove')"
      />
    </div>
  </form>
</template>

<style scoped>
form {
  display: grid;
  gap: 20px;
  padding: 16px;
}
.top {
  display: grid;
  grid-template-columns: minmax(0, 2fr) minmax(0, 3fr) 28px;
  align-items: start;
  gap: 8px;
}
@media (max-width: 1000px) {
  .top {
    grid-template-columns: minmax(0, 1fr);
  }
}
.monitors {
  display: grid;
  gap: 6px;
}
b {
  margin-right: 6px;
  font-weight: 600;
}
.actions {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
}
.last {
  margin-left: auto;
}
@media (max-width: 640px) {
  .top {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
