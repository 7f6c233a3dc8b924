<script setup lang="ts">
import { ref } from 'vue'
import type { ConnectionStep } from '../../../shared/contract/contract.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import CommandButton from '../components/CommandButton.vue'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'

/** Tests the connection to Redis step by step, with advice for the first step that fails. */
const props = defineProps<{ disabled: boolean }>()
const [bridge, settings] = [useBridge(), useSettings()]
const { t, sentenceText, messageText } = useText()
const MARKS: Record<ConnectionStep['state'], string> = { ok: '✓', warning: '▲', failed: '✕', skipped: '–' }
const steps = ref<ConnectionStep[]>([])
const trying = ref(false)
const problem = ref('')

async function test(): Promise<void> {
  if (trying.value || props.disabled) return
  trying.value = true
  problem.value = ''
  steps.value = []
  try {
    await settings.settled()
    steps.value = await bridge.invoke('settings.testRedis', {})
  } catch (error) {
    problem.value = messageText(asAppError(error))
  }
  trying.value = false
}
</script>

<template>
  <div class="test">
    <CommandButton
      small
      :disabled="disabled || trying"
      data-testid="test-redis"
      :label="t(trying ? 'cluster.testing' : 'cluster.test')"
      @click="test"
    />
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
    <ol v-if="steps.length > 0" aria-live="polite">
      <li
        v-for="step in steps"
        :key="step.step"
        :class="`is-${step.state}`"
        data-testid="connection-step"
        :data-step="step.step"
        :data-state="step.state"
      >
        <i role="img" :aria-label="t(`step.${step.state}`)">{{ MARKS[step.state] }}</i>
        <b>{{ t(`step.${step.step}`) }}</b>
        <span>{{ sentenceText(step.detail) }}<em v-if="step.hint">{{ sentenceText(step.hint) }}</em></span>
      </li>
    </ol>
  </div>
</template>

<style scoped>
.test {
  padding: 10px 14px 12px;
  border-top: 1px solid var(--border);
}
ol {
  margin: 10px 0 0;
  padding: 0;
  list-style: none;
}
li {
  display: grid;
  grid-template-columns: 16px 104px minmax(0, 1fr);
  gap: 8px;
  padding: 3px 0;
  line-height: 18px;
}
i {
  font-style: normal;
  font-weight: 700;
  text-align: center;
  color: var(--text-3);
}
b {
  font-weight: 500;
}
span {
  color: var(--text-2);
  overflow-wrap: anywhere;
}
em {
  display: block;
  font-style: normal;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
}
.is-ok i {
  color: var(--ok);
}
.is-warning i {
  color: var(--warn);
}
.is-failed i,
.is-failed span {
  color: var(--bad);
}
.is-failed em {
  color: var(--text-2);
}
.is-skipped b,
.is-skipped span {
  color: var(--text-3);
}
.test p {
  margin-top: 8px;
}
</style>
