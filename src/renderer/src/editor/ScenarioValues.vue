<script setup lang="ts">
import { computed } from 'vue'
import { joinPath } from '../../../shared/plain-input.ts'
import LabelledControl from '../components/LabelledControl.vue'
import { useText } from '../locales/use-text.ts'
import DrawTable from './data/DrawTable.vue'
import type { Draft } from './draft/draft.ts'
import PairTable from './fields/PairTable.vue'
import SectionTitle from './fields/SectionTitle.vue'

/** The tags of the task, and the variables and tags that only the selected scenario has. */
const props = defineProps<{ draft: Draft }>()
const { t } = useText()
const lists = computed(() =>
  props.draft.form.script === null ? (['vars', 'draw', 'tags'] as const) : (['tags'] as const),
)
const name = computed(() => props.draft.scenario?.name.trim() ?? '')
const path = computed(() => `task.${joinPath('scenarios', name.value)}`)
</script>

<template>
  <section>
    <SectionTitle :title="t('tags.title')" :note="t('tags.note')" />
    <PairTable v-model="draft.form.tags" path="tags" plain :name-label="t('vars.name')" />
  </section>
  <section v-if="draft.scenario" data-testid="scenario-values">
    <SectionTitle :title="t('scope.own', { name })" :note="t('scope.varsNote')" />
    <LabelledControl v-if="draft.form.script !== null" :label="t('scriptEnv.title')">
      <PairTable v-model="draft.scenario.script.env" :path="`${path}.script.env`" plain :name-label="t('vars.name')" />
    </LabelledControl>
    <LabelledControl v-for="list in lists" :key="list" :label="t(`${list}.title`)">
      <DrawTable v-if="list === 'draw'" v-model="draft.scenario.draw" :path="`${path}.draw`" />
      <PairTable
        v-else
        v-model="draft.scenario[list]"
        :path="`${path}.${list}`"
        plain
        names
        :name-label="t('vars.name')"
      />
    </LabelledControl>
  </section>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  gap: 8px;
  margin-top: 16px;
  padding-top: 12px;
  border-top: 1px solid var(--border);
}
</style>
