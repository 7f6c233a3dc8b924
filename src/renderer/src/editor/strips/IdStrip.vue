<script setup lang="ts">
import { computed, reactive } from 'vue'
import { blockedRequests, idsOf, withConfirmedId, type OpenId } from '../../../../shared/imports/open-ids.ts'
import { enabledSpec } from '../../../../shared/task/scenarios/enabled-spec.ts'
import AppButton from '../../components/AppButton.vue'
import NoticeStrip from '../../components/NoticeStrip.vue'
import { useText } from '../../locales/use-text.ts'
import type { Draft } from '../draft/draft.ts'

/** Asks for the ids that an import has made up. Until then, the requests that would change their records are not sent. */
const { draft } = defineProps<{ draft: Draft }>()
const { t } = useText()
const held = computed(() => (draft.spec?.imported === undefined ? [] : blockedRequests(enabledSpec(draft.spec))))
const typed = reactive(new Map<string, string>())

function requestsOf(name: string): string {
  return held.value.flatMap(({ step, ids }) => (ids.some((id) => id.name === name) ? (step ?? []) : [])).join(', ')
}

function confirm({ name, value: madeUp }: OpenId): void {
  const { form } = draft
  const value = typed.get(name)?.trim() ?? madeUp
  // An empty id would address the whole collection.
  if (value === '' || form.imported == null) return
  for (const row of [form, ...form.scenarios].flatMap(({ vars }) => vars))
    if (row.name === name && row.value === madeUp) row.value = value
  form.imported = withConfirmedId(form.imported, name)
  typed.delete(name)
}
</script>

<template>
  <NoticeStrip v-if="held.length > 0" tone="warn" :label="t('idList.label')" data-testid="made-up-ids">
    <template #title>{{ t('idList.title', { n: held.length }) }}</template>
    <form v-for="id in idsOf(held)" :key="id.name" @submit.prevent="confirm(id)">
      <label>
        <b class="mono truncate" :title="id.name">{{ id.name }}</b>
        <input
          :value="typed.get(id.name) ?? id.value"
          type="text"
          class="text-box mono"
          required
          spellcheck="false"
          autocomplete="off"
          @input="typed.set(id.name, ($event.target as HTMLInputElement).value)"
        />
      </label>
      <AppButton type="submit" small>{{ t('idList.use') }}</AppButton>
      <span class="dim truncate" :title="requestsOf(id.name)">{{ requestsOf(id.name) }}</span>
    </form>
  </NoticeStrip>
</template>

<style scoped>
form,
label {
  display: flex;
  align-items: center;
  gap: 8px;
}
form {
  padding: 2px 0;
}
label,
button {
  flex: none;
}
b {
  width: 140px;
}
input {
  width: 200px;
}
</style>
