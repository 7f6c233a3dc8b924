<script setup lang="ts">
import { nextTick, ref, useTemplateRef } from 'vue'
import { dataPath } from '../../../../shared/task/data/data-text.ts'
import AppButton from '../../components/AppButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import SectionTitle from '../fields/SectionTitle.vue'
import type { DataRow } from './data-form.ts'
import { addAccounts } from './typed-rows.ts'
import { focusAdded } from '../fields/focus-added.ts'

/** Creates a data file of accounts from typed or pasted lines. */
const props = defineProps<{ data: DataRow[] }>()
const { t, messageText } = useText()
const { touch } = useFieldProblems()
const area = useTemplateRef<HTMLTextAreaElement>('area')
/** Null until the user asks for the field. */
const text = ref<string | null>(null)
const problem = ref('')

async function begin(): Promise<void> {
  text.value = 'name,password\n'
  problem.value = ''
  await nextTick()
  area.value?.focus()
}
function add(): void {
  const refused = addAccounts(props.data, text.value ?? '')
  problem.value = messageText(refused ?? undefined)
  if (refused !== null) return
  text.value = null
  touch(dataPath(props.data.at(-1)!.name))
}
</script>

<template>
  <div v-if="text === null" class="line">
    <AppButton data-testid="new-accounts" @click="begin">{{ t('accounts.title') }}…</AppButton>
    <span class="dim">{{ t('accounts.note') }}</span>
  </div>
  <section v-else>
    <SectionTitle :title="t('accounts.title')" :note="t('accounts.rows')" />
    <textarea
      ref="area"
      v-model="text"
      class="text-box mono"
      rows="8"
      wrap="off"
      spellcheck="false"
      autocomplete="off"
      :aria-label="t('accounts.rows')"
      data-testid="account-rows"
    />
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
    <div class="line">
      <AppButton kind="go" data-testid="add-accounts" @click="focusAdded(add)">{{ t('accounts.add') }}</AppButton>
      <AppButton @click="text = null">{{ t('accounts.cancel') }}</AppButton>
    </div>
  </section>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
}
.line {
  display: flex;
  align-items: center;
  gap: 12px;
}
.dim,
p {
  font-size: 12px;
}
textarea {
  height: auto;
  padding: 8px 10px;
  line-height: 18px;
  resize: vertical;
}
</style>
