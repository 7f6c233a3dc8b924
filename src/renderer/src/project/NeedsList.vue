<script setup lang="ts">
import { computed } from 'vue'
import type { NeededFile, TaskNeeds } from '../../../shared/contract/hand-over.ts'
import CopyField from '../components/CopyField.vue'
import { useText } from '../locales/use-text.ts'

/** What a task needs on another machine, and its command. The slot `file` holds the action for a file. */
const props = defineProps<{ needs: TaskNeeds; title: string; fileNote: string }>()
defineSlots<{ file?: (props: { file: NeededFile }) => unknown; default?: () => unknown }>()
const { t, sentences } = useText()

const variables = computed(() => {
  const { variables: always, environments } = props.needs
  return [...new Set([...always, ...environments.flatMap((one) => one.variables)])].map((name) => {
    const names = environments.filter((one) => one.variables.includes(name)).map((one) => one.name)
    const text = always.includes(name) ? t('handOver.variable') : t('handOver.variableIn', { names: names.join(', ') })
    return { name, text }
  })
})

function textOf({ kind, columns = [], rows = 0 }: NeededFile): string {
  const what = kind === 'data' ? t('handOver.data', { n: rows, columns: columns.join(', ') }) : t(`handOver.${kind}`)
  return sentences([what, kind === 'key' ? t('handOver.putIn') : props.fileNote])
}
</script>

<template>
  <section v-if="needs.files.length + variables.length > 0" data-testid="needs">
    <h3>{{ title }}</h3>
    <ul>
      <li v-for="file in needs.files" :key="file.path">
        <b class="mono">{{ file.path }}</b>
        <span>{{ textOf(file) }}</span>
        <slot name="file" :file="file" />
      </li>
      <li v-for="{ name, text } in variables" :key="name">
        <b class="mono">{{ name }}</b>
        <span>{{ text }}</span>
      </li>
    </ul>
    <slot />
  </section>
  <p v-if="needs.plainSecrets.length > 0" class="warn" role="alert">
    {{ t('handOver.plain', { names: needs.plainSecrets.join(', ') }) }}
  </p>
  <section>
    <h3>{{ t('handOver.command') }}</h3>
    <CopyField :text="needs.command" :label="t('handOver.command')" testid="pipeline-command" />
    <p class="dim">{{ t('handOver.target') }}</p>
  </section>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  gap: 6px;
}
h3 {
  font-size: inherit;
  font-weight: 600;
}
ul {
  border: 1px solid var(--border);
  border-radius: var(--radius-control);
}
li {
  display: flex;
  align-items: center;
  gap: 12px;
  min-height: 38px;
  padding: 5px 10px;
  overflow-wrap: anywhere;
}
li + li {
  border-top: 1px solid var(--border);
}
b {
  flex: 0 0 130px;
  font-weight: 600;
}
span {
  flex: 1;
  color: var(--text-2);
}
</style>
