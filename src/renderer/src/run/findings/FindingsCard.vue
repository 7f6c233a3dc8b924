<script setup lang="ts">
import { computed, useId } from 'vue'
import { translate } from '../../../../shared/locales/translate.ts'
import type { Diagnosis, Finding } from '../../../../shared/results/diagnosis.ts'
import { useText } from '../../locales/use-text.ts'
import { heldText } from '../../../../shared/results/views/held-text.ts'

/** Up to which load the goals held, and why the target got slow. It has none of the colours of a verdict, which findings never change. */
const props = defineProps<{ diagnosis: Diagnosis }>()
defineEmits<{ show: [finding: Finding] }>()
const { t, language } = useText()
const held = computed(() => heldText(props.diagnosis, t))
const id = useId()
</script>

<template>
  <section v-if="held || diagnosis.findings.length > 0" class="card findings" :aria-label="t('findings.title')">
    <h2>{{ t('findings.title') }}</h2>
    <ul>
      <li v-if="held" data-testid="held-load">
        <p><b>{{ held }}</b></p>
      </li>
      <li v-for="(finding, i) in diagnosis.findings" :key="i" data-testid="finding">
        <p :id="`${id}-${i}`">{{ translate(language, finding.sentence, finding.text) }}</p>
        <button
          v-if="finding.series.length > 0 || diagnosis.curve"
          type="button"
          class="link"
          :aria-describedby="`${id}-${i}`"
          @click="$emit('show', finding)"
        >
          {{ t('findings.chart') }}
        </button>
      </li>
    </ul>
  </section>
</template>

<style scoped>
.findings {
  display: flex;
  flex: none;
  align-items: baseline;
  gap: 14px;
  padding: 4px 14px;
}
h2 {
  flex: none;
  font-size: 13px;
  font-weight: 600;
}
ul,
p {
  flex: 1;
  min-width: 0;
  overflow-wrap: anywhere;
}
li {
  display: flex;
  align-items: baseline;
  gap: 16px;
  padding: 6px 0;
}
li + li {
  border-top: 1px solid var(--border);
}
</style>
