<script setup lang="ts">
import { ref } from 'vue'
import AppButton from '../components/AppButton.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import MonitorsPage from './MonitorsPage.vue'
import TransportPage from './TransportPage.vue'
import ScenarioValues from './ScenarioValues.vue'
import type { Draft } from './draft/draft.ts'
import FieldProblem from './fields/FieldProblem.vue'

/** The settings of a script task that other tasks have on pages of their own. */
defineProps<{ draft: Draft }>()
const { t } = useText()
const isOpen = ref(false)
const showsMonitors = ref(false)
</script>

<template>
  <AppButton data-path="transport" @click="isOpen = true">{{ t('scriptOptions.title') }}…</AppButton>
  <FieldProblem path="transport" />
  <FieldProblem path="tags" />
  <DialogBox v-model:open="isOpen" :title="t('scriptOptions.title')" :width="820">
    <div class="settings">
      <TransportPage :draft="draft" />
      <ScenarioValues :draft="draft" />
    </div>
  </DialogBox>
  <AppButton data-path="monitors" @click="showsMonitors = true">{{ t('monitorForm.withTracing') }}…</AppButton>
  <FieldProblem path="monitors" />
  <FieldProblem path="tracing" />
  <DialogBox v-model:open="showsMonitors" :title="t('monitorForm.withTracing')" :width="900">
    <div class="settings"><MonitorsPage :draft="draft" /></div>
  </DialogBox>
</template>

<style scoped>
.settings {
  position: relative;
  max-height: 68vh;
  padding: 3px;
  overflow: auto;
}
</style>
