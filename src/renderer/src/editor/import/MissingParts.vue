<script setup lang="ts">
import { ref, useTemplateRef } from 'vue'
import { textOfFile } from '../../../../shared/imports/file-text.ts'
import { isPostmanEnvironmentText } from '../../../../shared/imports/postman-environment.ts'
import AppButton from '../../components/AppButton.vue'
import FilePicker from '../../components/FilePicker.vue'
import { lacksEnvironment, lacksServer, withBasePath } from '../../composables/use-paste.ts'
import { useText } from '../../locales/use-text.ts'
import { usePostmanFiles } from '../../stores/postman-files.ts'
import type { Pasted } from '../../stores/tasks.ts'
import { useImportAgain } from './use-import-again.ts'

/**
 * Asks for the server and the environment that an imported file lacks, and imports it again with them.
 * `isEdited`: the user has edited the task since the import, and these edits would be replaced.
 */
const props = defineProps<{ imported: Pasted; isEdited: boolean }>()
const emit = defineEmits<{ replace: [imported: Pasted] }>()
const { t } = useText()
const postman = usePostmanFiles()
const { importAgain, problem, reading } = useImportAgain((imported) => emit('replace', imported))
const picker = useTemplateRef<{ open: () => void }>('picker')
const server = ref('')

async function useServer(): Promise<void> {
  if (server.value.trim() !== '')
    await importAgain(props.imported, {
      ...props.imported.choice,
      server: withBasePath(server.value.trim(), props.imported),
    })
}

async function addEnvironments(files: File[]): Promise<void> {
  const texts = await Promise.all(files.map((file) => textOfFile(file, file.name).catch(() => '')))
  const other = files.find((_, i) => !isPostmanEnvironmentText(texts[i] ?? ''))
  if (other !== undefined) return void (problem.value = t('import.notEnvironment', { name: other.name }))
  const environments = postman.add(texts, props.imported.environments)
  await importAgain(props.imported, { ...props.imported.choice, environments })
}
</script>

<template>
  <form class="missing" @submit.prevent="useServer">
    <template v-if="lacksServer(imported)">
      <label>
        {{ t('import.serverOfAll') }}
        <input
          v-model="server"
          type="text"
          class="text-box mono"
          spellcheck="false"
          autocomplete="off"
          placeholder="https://staging.example.com"
          data-testid="missing-server"
        />
      </label>
      <AppButton type="submit" :disabled="reading">{{ t('import.useServer') }}</AppButton>
    </template>
    <template v-if="lacksEnvironment(imported)">
      <FilePicker
        ref="picker"
        accept=".json"
        multiple
        :aria-label="t('import.addEnvironment')"
        data-testid="missing-environment"
        @choose="addEnvironments"
      />
      <AppButton type="button" :disabled="reading" @click="picker?.open()">{{ t('import.addEnvironment') }}</AppButton>
    </template>
    <p v-if="problem" role="alert">{{ problem }}</p>
    <p v-if="isEdited">{{ t('import.replaces') }}</p>
  </form>
</template>

<style scoped>
.missing,
label {
  display: flex;
  align-items: center;
  gap: 4px 8px;
}
.missing {
  flex-wrap: wrap;
  padding: 2px 0 4px;
}
label input {
  width: 260px;
}
p {
  flex-basis: 100%;
}
[role='alert'] {
  font-weight: 600;
}
</style>
