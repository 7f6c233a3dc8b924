<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { count } from '../../../../shared/format.ts'
import type { ErrorKind } from '../../../../shared/errors.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import AppButton from '../../components/AppButton.vue'
import CardBox from '../../components/CardBox.vue'
import type { TextKey } from '../../locales/index.ts'
import { useText } from '../../locales/use-text.ts'

/** Shown instead of empty charts if a run got no response: what happened, the usual cause, and what to try. */
const props = defineProps<{ view: RunView }>()
const router = useRouter()
const { t, fieldText } = useText()
const ADVICE: Partial<Record<ErrorKind, TextKey>> = {
  refused: 'silent.refused',
  dns: 'silent.dns',
  tls: 'silent.tls',
  timeout: 'silent.timeout',
  'connect-timeout': 'silent.timeout',
  'too-many-files': 'silent.own',
  'ports-exhausted': 'silent.own',
}
const group = computed(() => props.view.errors[0])
</script>

<template>
  <CardBox class="card" :title="t('silent.title')">
    <div class="text">
      <p class="big">{{ t('silent.count', { count: count(view.totals.completed) }) }}</p>
      <p v-if="group" class="mono">{{ fieldText(group, 'message') }}</p>
      <p>{{ t((group && ADVICE[group.kind]) ?? 'silent.other') }}</p>
      <AppButton @click="router.push({ name: 'task', params: { id: view.run.taskId }, query: { try: '1' } })">
        {{ t('editor.tryOnce') }}
      </AppButton>
    </div>
  </CardBox>
</template>

<style scoped>
.card {
  flex: 1;
}
.text {
  display: flex;
  flex-direction: column;
  align-items: center;
  gap: 10px;
  margin: auto;
  padding: 24px;
  text-align: center;
  color: var(--text-2);
}
.big {
  font-size: 16px;
  line-height: 22px;
  font-weight: 600;
  color: var(--text);
}
.mono {
  color: var(--bad);
}
</style>
