<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import AppButton from '../../components/AppButton.vue'
import DialogBox from '../../components/DialogBox.vue'
import { useText } from '../../locales/use-text.ts'
import { useNotices } from '../../stores/notices.ts'
import { useSettings } from '../../stores/settings.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { useImportAgain } from './use-import-again.ts'

/**
 * Asks how the users of an OpenAPI document get in, and for the consent to try its chains on the server.
 * `isEdited`: the user has edited the task since the import, and these edits would be replaced.
 */
const props = defineProps<{ imported: Pasted; isEdited: boolean }>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{ replace: [imported: Pasted] }>()
const [{ t }, settings, notices] = [useText(), useSettings(), useNotices()]
const { importAgain, problem, reading, hostToAllow } = useImportAgain((imported) => {
  emit('replace', imported)
  open.value = false
})

const [name, password, login, header, value] = [ref(''), ref(''), ref(''), ref('Authorization'), ref('')]
const [insecure, isTrying] = [ref(false), ref(false)]
const origin = computed(() => URL.parse(props.imported.spec.request.url)?.origin ?? '')

// A trial goes on while the dialog is closed, and its error may name records that it has left.
watch(problem, (text) => (open.value ||= text !== ''))

async function take(tries: boolean): Promise<void> {
  const chains = {
    ...(name.value.trim() !== '' && { account: { name: name.value.trim(), password: password.value } }),
    ...(login.value.trim() !== '' && { login: login.value.trim() }),
    ...(value.value.trim() !== '' && { headers: { [header.value.trim()]: value.value.trim() } }),
    insecure: insecure.value,
  }
  isTrying.value = tries
  await importAgain(props.imported, { ...props.imported.choice, chains, tries })
}

async function allowHost(): Promise<void> {
  await settings.setHostAllowed(hostToAllow.value, true).then(() => take(true), notices.showError)
}
</script>

<template>
  <DialogBox v-model:open="open" :title="t('chains.title')" :width="560" data-testid="chains-trial">
    <form @submit.prevent="take(true)">
      <div class="fields">
        <label for="chains-name">{{ t('chains.name') }}</label>
        <input id="chains-name" v-model="name" type="text" class="text-box" spellcheck="false" autocomplete="off" />
        <label for="chains-password">{{ t('chains.password') }}</label>
        <input id="chains-password" v-model="password" type="password" class="text-box" autocomplete="off" />
        <label for="chains-login">{{ t('chains.login') }}</label>
        <input
          id="chains-login"
          v-model="login"
          type="text"
          class="text-box mono"
          spellcheck="false"
          autocomplete="off"
          :placeholder="t('chains.loginFound')"
        />
        <input
          v-model="header"
          type="text"
          class="text-box mono"
          spellcheck="false"
          autocomplete="off"
          :aria-label="t('chains.header')"
        />
        <input
          v-model="value"
          type="password"
          class="text-box mono"
          autocomplete="off"
          :aria-label="t('chains.value')"
          :placeholder="t('chains.valueHint')"
          data-testid="chains-value"
        />
      </div>
      <label v-if="origin.startsWith('https:')" class="insecure">
        <input v-model="insecure" type="checkbox" />
        {{ t('chains.insecure') }}
      </label>
      <p>{{ t('chains.consent', { origin }) }}</p>
      <p v-if="isEdited" class="warn">{{ t('import.replaces') }}</p>
      <p v-if="problem" class="bad" role="alert">
        {{ problem }}
        <button v-if="hostToAllow" type="button" class="link" data-testid="chains-allow" @click="allowHost">
          {{ t('chains.allow', { host: hostToAllow }) }}
        </button>
      </p>
      <p class="dim" role="status">{{ reading && isTrying ? t('chains.trying') : '' }}</p>
      <footer>
        <button
          v-if="imported.isTried !== undefined"
          type="button"
          class="link"
          :disabled="reading"
          data-testid="chains-single"
          @click="importAgain(imported, { ...imported.choice, chains: null })"
        >
          {{ t('chains.single') }}
        </button>
        <AppButton type="button" :disabled="reading" data-testid="chains-untried" @click="take(false)">
          {{ t('chains.untried') }}
        </AppButton>
        <AppButton type="submit" kind="go" :disabled="reading" data-testid="chains-try">{{
          t('chains.try')
        }}</AppButton>
      </footer>
    </form>
  </DialogBox>
</template>

<style scoped>
form {
  display: grid;
  gap: 12px;
}
.fields {
  display: grid;
  grid-template-columns: 150px minmax(0, 1fr);
  align-items: center;
  gap: 8px 12px;
}
.fields label {
  color: var(--text-2);
}
.insecure,
footer {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 8px;
}
footer {
  justify-content: flex-end;
}
footer .link {
  margin-right: auto;
}
</style>
