<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import type { FlowNode } from '../steps/flow-form.ts'

/** The data files of which a loop takes a new row in each round. One that was removed stays until it is switched off. */
const props = defineProps<{ node: FlowNode; data: readonly { name: string }[] }>()
const { t } = useText()
const chosen = computed(() => props.node.nextRow ?? [])
const names = computed(() => new Set([...props.data.map(({ name }) => name), ...chosen.value]))

function choose(name: string, isOn: boolean): void {
  props.node.nextRow = isOn ? [...chosen.value, name] : chosen.value.filter((other) => other !== name)
}
</script>

<template>
  <div v-for="name in names" :key="name">
    <SwitchField
      :model-value="chosen.includes(name)"
      :label="t('tree.nextRow', { name })"
      @update:model-value="choose(name, $event)"
    />
  </div>
</template>
