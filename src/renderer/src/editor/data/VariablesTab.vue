<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { joinPath } from '../../../../shared/plain-input.ts'
import { variablesOf } from '../../../../shared/task/expressions/template-text.ts'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import type { Pair } from '../fields/pairs.ts'
import PairTable from '../fields/PairTable.vue'
import SecretField from '../fields/SecretField.vue'
import SectionTitle from '../fields/SectionTitle.vue'
import { useRename } from '../fields/use-rename.ts'
import type { DrawRow } from './draw-form.ts'
import DrawTable from './DrawTable.vue'

/**
 * The variables of the task. Values in `env` are secrets: they can be entered, but are never shown.
 * `usedIn`: the parts of the task that can contain variables.
 */
const props = defineProps<{ env: Pair[]; usedIn: unknown }>()
const vars = defineModel<Pair[]>('vars', { required: true })
const draw = defineModel<DrawRow[]>('draw', { required: true })
const { t } = useText()
const rename = useRename()
const EXAMPLE = '{{int 1 500}}'
const newName = ref('')
const secrets = useTemplateRef<HTMLElement>('secrets')

/** Environment variables that the task uses but that have no value yet. */
const missing = computed(() => {
  const text = JSON.stringify(props.usedIn).replaceAll(String.raw`\"`, '"')
  const names = variablesOf(text).flatMap((variable) => (variable.kind === 'env' ? [variable.name] : []))
  return [...new Set(names)].filter((name) => !isKnown(name))
})

function isKnown(name: string): boolean {
  return props.env.some((row) => row.name === name)
}
function add(name: string): void {
  newName.value = ''
  if (name !== '' && !isKnown(name)) props.env.push({ name, value: '' })
}
/** Adds a secret and focuses its masked field, so that the user does not type the value into a visible one. */
async function askForValue(name: string): Promise<void> {
  add(name)
  await nextTick()
  const fields = [...(secrets.value?.querySelectorAll<HTMLElement>('.secret input[data-path]') ?? [])]
  fields[props.env.findIndex((row) => row.name === name)]?.focus()
}
function confirmName(event: Event): void {
  const name = newName.value.trim()
  if (name === '') return
  event.preventDefault()
  void askForValue(name)
}
</script>

<template>
  <div class="variables">
    <section>
      <SectionTitle :title="t('vars.title')" :note="t('vars.note')" />
      <PairTable v-model="vars" path="vars" plain names :name-label="t('vars.name')" />
    </section>
    <section>
      <SectionTitle :title="t('draw.title')" :note="t('draw.note', { example: EXAMPLE })" />
      <DrawTable v-model="draw" path="draw" />
    </section>
    <section ref="secrets">
      <SectionTitle :title="t('env.title')" :note="t('env.note')" />
      <div v-for="(row, i) in env" :key="i" class="secret">
        <input
          :value="row.name"
          class="text-box mono"
          type="text"
          spellcheck="false"
          autocomplete="off"
          :aria-label="t('env.name', { number: i + 1 })"
          @input="rename(row, ($event.target as HTMLInputElement).value)"
        />
        <SecretField
          v-model="row.value"
          hide-label
          removable
          :path="joinPath('env', row.name.trim())"
          :label="t('env.valueOf', { name: row.name })"
        />
        <IconButton icon="close" :label="t('editor.remove')" @click="env.splice(i, 1)" />
      </div>
      <div v-for="name in missing" :key="name" class="secret">
        <span class="mono truncate warn">{{ name }}</span>
        <button type="button" class="link" @click="askForValue(name)">
          {{ t('env.give') }}
        </button>
      </div>
      <form class="secret" @submit.prevent="confirmName">
        <input
          v-model="newName"
          class="text-box mono"
          type="text"
          spellcheck="false"
          autocomplete="off"
          :placeholder="t('env.add')"
          :aria-label="t('env.add')"
          data-path="env"
          @keydown.tab.exact="confirmName"
          @blur="add(newName.trim())"
        />
      </form>
    </section>
  </div>
</template>

<style scoped>
.variables {
  display: flex;
  flex-direction: column;
  gap: 16px;
}
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
}
section + section {
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
.secret {
  display: grid;
  grid-template-columns: minmax(120px, 32%) minmax(0, 1fr) 28px;
  gap: 8px;
  align-items: start;
}
.secret > span {
  padding-left: 10px;
}
.link {
  justify-self: start;
}
</style>
