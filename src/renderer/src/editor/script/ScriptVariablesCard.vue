<script setup lang="ts">
import { computed } from 'vue'
import type { ScriptSpec } from '../../../../shared/task/script.ts'
import CardBox from '../../components/CardBox.vue'
import { useText } from '../../locales/use-text.ts'
import SecretField from '../fields/SecretField.vue'
import { scriptVariables } from './script-variables.ts'

/**
 * The `__ENV` variables that the script uses, and others that are set. Values can be secrets, so they are never shown.
 */
const props = defineProps<{ script: ScriptSpec }>()
const { t } = useText()
const names = computed(() => [
  ...new Set([...scriptVariables(props.script.modules), ...Object.keys(props.script.env ?? {})]),
])

function set(name: string, value: string): void {
  const { [name]: _, ...others } = props.script.env ?? {}
  const env = value === '' ? others : { ...props.script.env, [name]: value }
  if (Object.keys(env).length === 0) delete props.script.env
  else props.script.env = env
}
</script>

<template>
  <CardBox v-if="names.length > 0" :title="t('scriptEnv.title')" sub="__ENV" data-testid="script-variables">
    <div class="rows">
      <div v-for="name in names" :key="name" class="row">
        <span class="mono truncate" :title="name" aria-hidden="true">{{ name }}</span>
        <SecretField
          hide-label
          :model-value="script.env?.[name] ?? ''"
          :path="`script.env.${name}`"
          :label="t('env.valueOf', { name })"
          @update:model-value="set(name, $event)"
        />
      </div>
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
.row {
  display: grid;
  grid-template-columns: minmax(80px, 34%) minmax(0, 1fr);
  gap: 10px;
  align-items: center;
}
</style>
