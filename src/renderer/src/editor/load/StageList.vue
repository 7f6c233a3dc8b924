<script setup lang="ts">
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import TextField from '../fields/TextField.vue'
import { focusAdded } from '../fields/focus-added.ts'

/**
 * The stages or steps of a load, one per row, with a button that appends a copy of the last row.
 * `path`: the path of this list in the task.
 */
const props = defineProps<{
  stages: Record<string, string>[]
  path: string
  fields: { key: string; label: string; unit?: string }[]
  addLabel: string
}>()
const { t } = useText()

function add(): void {
  props.stages.push({ ...props.stages.at(-1) })
}
</script>

<template>
  <div class="stages">
    <div v-for="(stage, i) in stages" :key="i" class="stage">
      <TextField
        v-for="{ key, label, unit } in fields"
        :key="key"
        v-model="stage[key]!"
        :path="`${path}[${i}].${key}`"
        :hide-label="i > 0"
        :label="label"
        v-bind="unit === undefined ? {} : { unit }"
      />
      <IconButton v-if="stages.length > 1" icon="close" :label="t('editor.remove')" @click="stages.splice(i, 1)" />
    </div>
    <button type="button" class="link" @click="focusAdded(add)">{{ addLabel }}</button>
  </div>
</template>

<style scoped>
.stages {
  display: flex;
  flex-direction: column;
  gap: 8px;
  max-height: 210px;
  margin-right: -6px;
  overflow: auto;
}
.stage {
  display: grid;
  grid-template-columns: 1fr 1fr 28px;
  gap: 8px;
  align-items: end;
}
.link {
  align-self: flex-start;
  font-weight: 550;
}
</style>
