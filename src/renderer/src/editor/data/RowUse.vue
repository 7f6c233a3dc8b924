<script setup lang="ts">
import { computed } from 'vue'
import SwitchField from '../../components/SwitchField.vue'
import { useText } from '../../locales/use-text.ts'
import type { DataRow } from './data-form.ts'
import { MASK } from '../../../../shared/task/masking.ts'

/** Whether each virtual user keeps a row of a data file, and which columns are secret. */
const props = defineProps<{ row: DataRow }>()
const { t } = useText()
const isPerUser = computed({
  get: () => props.row.mode === 'user',
  set: (on) => (props.row.mode = on ? 'user' : 'sequential'),
})
const reuses = computed({ get: () => props.row.reuse === true, set: (on) => (props.row.reuse = on) })
const casts = computed({ get: () => props.row.cast === true, set: (on) => (props.row.cast = on) })
/** Stored secrets arrive masked, and are never shown again. */
const isMasked = computed(() => props.row.content?.includes(MASK) === true)
</script>

<template>
  <div class="use">
    <SwitchField v-model="isPerUser" :label="t('accounts.title')" />
    <SwitchField v-if="isPerUser" v-model="reuses" :label="t('accounts.reuse')" />
    <SwitchField v-if="row.format === 'csv'" v-model="casts" :label="t('data.cast')" />
    <div v-if="row.columns.length > 0" class="secret" role="group" :aria-label="t('data.secret')">
      <span class="dim">{{ t('data.secret') }}</span>
      <label v-for="column in row.columns" :key="column"
        ><input
          v-model="row.secret"
          type="checkbox"
          :value="column"
          :disabled="isMasked && row.secret.includes(column)"
        />{{ column }}</label
      >
    </div>
  </div>
</template>

<style scoped>
.use,
.secret,
label {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px;
}
.use {
  gap: 8px 24px;
  margin: 4px 0;
}
.secret {
  gap: 10px;
  margin-left: auto;
  font-size: 12px;
}
</style>
