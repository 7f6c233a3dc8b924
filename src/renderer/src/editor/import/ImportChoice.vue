<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { MAX_STEPS } from '../../../../shared/task/steps/steps.ts'
import AppButton from '../../components/AppButton.vue'
import ChoiceSelect from '../../components/ChoiceSelect.vue'
import DialogBox from '../../components/DialogBox.vue'
import SearchField from '../../components/SearchField.vue'
import { useText } from '../../locales/use-text.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { AS_WRITTEN, ELSEWHERE, NO_ENVIRONMENT, inputOf } from './use-import.ts'
import { useImportAgain } from './use-import-again.ts'

/**
 * A dialog for choosing which requests of a file to import, and the server to send them to. Nothing changes until the
 * user confirms.
 * `format`: the display name of the file's format.
 * `isEdited`: the user has edited the task since the import, and confirming would discard those edits.
 */
const props = defineProps<{ imported: Pasted; format: string; isEdited: boolean }>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{ choose: [imported: Pasted] }>()
const { t } = useText()
const { importAgain, problem, reading, cancel } = useImportAgain((imported) => {
  emit('choose', imported)
  open.value = false
})

const [server, address, typed] = [ref(AS_WRITTEN), ref(''), ref('')]
const environment = ref<string>()
const chosen = ref<ReadonlySet<string>>(new Set())
const requests = computed(() => props.imported.requests ?? [])
const shown = computed(() =>
  requests.value.filter((request) => request.toLowerCase().includes(typed.value.trim().toLowerCase())),
)
const servers = computed(() => [
  { value: AS_WRITTEN, label: t('import.asWritten') },
  ...(props.imported.servers ?? []).map((url) => ({ value: url, label: url })),
  { value: ELSEWHERE, label: t('import.elsewhere') },
])
const environments = computed(() => [
  { value: NO_ENVIRONMENT, label: t('import.noEnvironment') },
  ...(props.imported.namedEnvironments ?? []).map((name) => ({ value: name, label: name })),
])
const tooMany = computed(() => chosen.value.size > MAX_STEPS)

watch(
  open,
  (now) => {
    if (!now) return cancel()
    // The server can also have been entered in the strip.
    const to = props.imported.choice?.server
    const isListed = to === undefined || props.imported.servers?.includes(to) === true
    ;[server.value, address.value] = isListed ? [to ?? AS_WRITTEN, ''] : [ELSEWHERE, to]
    chosen.value = new Set(props.imported.chosen ?? requests.value)
    ;[typed.value, problem.value] = ['', '']
  },
  { immediate: true },
)

/** Selects or deselects requests. "Select all" and "Select none" apply only to the requests that match the filter. */
function mark(marked: readonly string[], on: boolean): void {
  const next = new Set(chosen.value)
  for (const request of marked)
    if (on) next.add(request)
    else next.delete(request)
  chosen.value = next
}

function confirm(): Promise<void> {
  const choice = { chosen: chosen.value, server: server.value, address: address.value, environment: environment.value }
  return importAgain(props.imported, inputOf(props.imported, choice))
}
</script>

<template>
  <DialogBox v-model:open="open" :title="t('import.title', { from: format })" :width="620" data-testid="import-choice">
    <div class="server">
      <span aria-hidden="true">{{ t('import.server') }}</span>
      <ChoiceSelect
        v-model="server"
        class="select"
        :options="servers"
        :label="t('import.server')"
        data-testid="import-server"
      />
      <input
        v-if="server === ELSEWHERE"
        v-model="address"
        type="text"
        class="text-box mono"
        spellcheck="false"
        autocomplete="off"
        placeholder="https://127.0.0.1:8443"
        :aria-label="t('import.address')"
        data-testid="import-address"
      />
    </div>
    <div v-if="environments.length > 1" class="server">
      <span aria-hidden="true">{{ t('import.environment') }}</span>
      <ChoiceSelect
        :model-value="environment ?? imported.environment ?? NO_ENVIRONMENT"
        class="select"
        :options="environments"
        :label="t('import.environment')"
        data-testid="import-environment"
        @update:model-value="environment = $event"
      />
    </div>
    <div class="tools">
      <SearchField v-model="typed" :label="t('import.filter')" />
      <button type="button" class="link" @click="mark(shown, true)">{{ t('import.all') }}</button>
      <button type="button" class="link" @click="mark(shown, false)">{{ t('import.none') }}</button>
    </div>
    <div class="requests" role="group" :aria-label="t('import.requests')">
      <label v-for="request in shown" :key="request">
        <input
          type="checkbox"
          :checked="chosen.has(request)"
          data-testid="import-request"
          @change="mark([request], ($event.target as HTMLInputElement).checked)"
        />
        <span class="mono">{{ request }}</span>
      </label>
    </div>
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
    <p v-if="isEdited" class="warn" data-testid="import-replaces">{{ t('import.replaces') }}</p>
    <footer>
      <span :class="tooMany ? 'bad' : 'dim'" role="status">
        {{
          tooMany
            ? t('import.tooMany', { most: MAX_STEPS })
            : t('import.count', { chosen: chosen.size, of: requests.length })
        }}
      </span>
      <AppButton
        kind="go"
        :disabled="chosen.size === 0 || tooMany || reading"
        data-testid="import-take"
        @click="confirm"
      >
        {{ t('import.take') }}
      </AppButton>
    </footer>
  </DialogBox>
</template>

<style scoped>
.server,
.tools,
footer {
  display: flex;
  align-items: center;
  gap: 12px;
}
footer {
  justify-content: space-between;
}
.server > span {
  color: var(--text-2);
  white-space: nowrap;
}
.select {
  max-width: 300px;
}
.server input {
  flex: 1;
}
.requests {
  min-height: 90px;
  padding: 4px 0;
  overflow: auto;
  border: 1px solid var(--border);
  border-radius: var(--radius-control);
}
label {
  display: flex;
  align-items: center;
  gap: 10px;
  min-height: 26px;
  padding: 2px 12px;
}
label:hover {
  background: var(--raised);
}
label .mono {
  overflow-wrap: anywhere;
}
</style>
