<script setup lang="ts">
import { computed, ref, useId } from 'vue'
import { translate } from '../../../../shared/locales/translate.ts'
import type { BaselineChange } from '../../../../shared/overview/change.ts'
import type { Diagnosis, Finding } from '../../../../shared/results/diagnosis.ts'
import { withstoodText } from '../../../../shared/results/views/withstood-text.ts'
import { useText } from '../../locales/use-text.ts'

/**
 * Why the target got slow, and what has changed since the baseline. Findings have none of the colours of a verdict,
 * which they never change. `compared`: the ids of the baseline and this run.
 */
const props = defineProps<{ diagnosis: Diagnosis | undefined; change?: BaselineChange | null; compared?: string }>()
defineEmits<{ show: [finding: Finding] }>()
const { t, language } = useText()
const id = useId()
const showsAll = ref(false)
const all = computed(() => props.diagnosis?.findings ?? [])
const findings = computed(() => all.value.slice(0, showsAll.value ? undefined : 1))
const limit = computed(() => withstoodText(props.diagnosis, t))
const hasFindings = computed(() => findings.value.length > 0 || limit.value !== '')
</script>

<template>
  <div v-if="hasFindings || change" class="card findings">
    <section v-if="hasFindings" :aria-label="t('findings.title')">
      <h2>{{ t('findings.title') }}</h2>
      <ul>
        <li v-for="(finding, i) in findings" :key="i" data-testid="finding">
          <p :id="`${id}-${i}`">{{ translate(language, finding.sentence, finding.text) }}</p>
          <button
            v-if="finding.series.length > 0 || diagnosis?.curve"
            type="button"
            class="link"
            :aria-describedby="`${id}-${i}`"
            @click="$emit('show', finding)"
          >
            {{ t('findings.chart') }}
          </button>
        </li>
        <li v-if="limit !== '' || all.length > 1" class="rest">
          <p v-if="limit !== ''" data-testid="held-load">{{ limit }}</p>
          <button
            v-if="all.length > 1"
            type="button"
            class="link"
            :aria-expanded="showsAll"
            data-testid="more-findings"
            @click="showsAll = !showsAll"
          >
            {{ showsAll ? t('overview.fewer') : t('overview.moreFindings', { n: all.length - 1 }) }}
          </button>
        </li>
      </ul>
    </section>
    <section v-if="change" :aria-label="t('result.since')" data-testid="baseline-change">
      <h2>{{ change.title }}</h2>
      <div class="line">
        <p class="changes">
          <b v-for="{ key, tone, text } in change.changes" :key="key" :class="tone">{{ text }}</b>
          <span v-if="change.note">{{ change.note }}</span>
        </p>
        <RouterLink class="link" :to="{ name: 'compare', params: { ids: compared } }">
          {{ t('run.compare') }}
        </RouterLink>
      </div>
    </section>
  </div>
</template>

<style scoped>
.findings {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  column-gap: 16px;
  flex: none;
  padding: 0 14px;
}
section {
  display: grid;
  grid-template-columns: subgrid;
  grid-column: 1 / -1;
  padding: 8px 0;
}
section + section {
  border-top: 1px solid var(--border);
}
h2 {
  font-size: 13px;
  font-weight: 600;
}
ul {
  display: grid;
  gap: 6px;
}
li,
.line {
  display: flex;
  align-items: baseline;
  gap: 16px;
}
p {
  flex: 1;
  min-width: 0;
  overflow-wrap: anywhere;
}
li + .rest,
.changes span {
  color: var(--text-2);
}
.changes {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 22px;
}
b {
  font-weight: 600;
}
.link {
  white-space: nowrap;
}
</style>
