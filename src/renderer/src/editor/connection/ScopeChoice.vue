<script setup lang="ts">
import { computed } from 'vue'
import SegmentedControl from '../../components/SegmentedControl.vue'
import { useText } from '../../locales/use-text.ts'

/** Whether a scenario has settings of its own, or uses those of the task. */
const props = defineProps<{ name: string }>()
const scope = defineModel<'own' | 'shared'>({ required: true })
const { t } = useText()
const scopes = computed(() =>
  (['own', 'shared'] as const).map((value) => ({ value, label: t(`scope.${value}`, { name: props.name }) })),
)
</script>

<template>
  <div class="scope"><SegmentedControl v-model="scope" :options="scopes" :label="t('scope.label')" /></div>
</template>

<style scoped>
.scope {
  display: flex;
  margin-bottom: 14px;
}
</style>
