<script setup lang="ts">
import { computed } from 'vue'
import { translate } from '../../../../shared/locales/translate.ts'
import { seriesName, seriesValue } from '../../../../shared/results/views/series-text.ts'
import AppButton from '../../components/AppButton.vue'
import { refusedHost } from '../../composables/use-allow-host.ts'
import { useText } from '../../locales/use-text.ts'
import type { TestState } from './use-monitor-test.ts'

/** What the test of a monitor has found. */
const props = defineProps<{ state: TestState }>()
defineEmits<{ allow: [host: string] }>()
const { t, messageText, fieldText, language } = useText()
const host = computed(() =>
  props.state.error?.code === 'target-not-allowed' ? refusedHost(props.state.error, '') : null,
)
const result = computed(() => props.state.result)
</script>

<template>
  <div class="result" data-testid="monitor-result">
    <p v-if="state.error && host" role="alert">
      {{ fieldText(state.error, 'message') }}
      <AppButton small @click="$emit('allow', host)">{{ t('monitorForm.allow') }}</AppButton>
    </p>
    <p v-else-if="state.error" class="bad" role="alert">{{ messageText(state.error.problems[0] ?? state.error) }}</p>
    <p v-else-if="!result" class="dim" role="status">{{ t('monitorForm.testing') }}</p>
    <p v-else-if="result.problem" :class="result.failed ? 'bad' : 'warn'" role="alert">
      {{ translate(language, result.problem) }}
    </p>
    <p v-else-if="result.series.length === 0" class="warn" role="alert">{{ t('monitorForm.nothing') }}</p>
    <template v-if="result?.series.length">
      <p role="status">
        <b>{{ t('monitorForm.found', { n: result.series.length }) }}</b>
        <template v-if="result.recognized.length > 0">
          · {{ t('monitorForm.recognized', { names: result.recognized.join(', ') }) }}</template
        >
      </p>
      <ul tabindex="0" :aria-label="t('monitorForm.seriesName')">
        <li v-for="(one, i) in result.series" :key="i">
          <span :title="one.name"
            >{{ seriesName({ ...one, monitor: '' }, language) }} <span class="dim">{{ one.subject }}</span></span
          >
          <b>{{ seriesValue(one.value, one.unit, language) }}</b>
        </li>
      </ul>
    </template>
  </div>
</template>

<style scoped>
.result {
  display: grid;
  gap: 6px;
  overflow-wrap: anywhere;
}
ul {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(260px, 1fr));
  gap: 2px 28px;
  max-height: 200px;
  overflow-y: auto;
  font-size: 12px;
}
li {
  display: flex;
  justify-content: space-between;
  gap: 8px;
}
b {
  font-weight: 600;
  white-space: nowrap;
}
</style>
