<script setup lang="ts">
import type { RunView } from '../../../../shared/results/run.ts'
import CardBox from '../../components/CardBox.vue'
import LogPane from '../../components/LogPane.vue'
import { useText } from '../../locales/use-text.ts'

/** What the script of a run has logged, on all nodes. */
defineProps<{ view: RunView }>()
const { t } = useText()
</script>

<template>
  <CardBox v-if="view.scriptLog" class="log" :title="t('log.title')">
    <LogPane :log="view.scriptLog" :nodes="view.nodes" />
  </CardBox>
</template>

<style scoped>
.log {
  flex: none;
}
</style>
