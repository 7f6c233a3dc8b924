<script setup lang="ts">
import { computed, ref } from 'vue'
import type { ThresholdChange } from '../../../shared/overview/difference/thresholds.ts'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'

/** The thresholds of two runs, each with its value before and after, and whether it holds. */
const props = defineProps<{ thresholds: readonly ThresholdChange[]; sub: string }>()
const { t } = useText()
const MOST = 5
const showsAll = ref(false)
const shown = computed(() => (showsAll.value ? props.thresholds : props.thresholds.slice(0, MOST)))
</script>

<template>
  <CardBox :title="t('diff.thresholds')" :sub="sub" :aria-label="`${t('diff.thresholds')} ${sub}`.trim()">
    <ul data-testid="threshold-changes">
      <li v-for="row in shown" :key="row.key">
        <i :class="row.tone" aria-hidden="true">{{ row.mark }}</i>
        <span>{{ row.label }}</span>
        <span class="values">{{ row.before }} → <b :class="row.tone === 'ok' ? '' : row.tone">{{ row.after }}</b></span>
        <small class="state"
          ><span :class="row.tone">{{ row.stateText }}</span>{{ row.note && ` · ${row.note}` }}</small
        >
      </li>
    </ul>
    <p v-if="thresholds.length > MOST">
      <button type="button" class="link" :aria-expanded="showsAll" @click="showsAll = !showsAll">
        {{ showsAll ? t('overview.fewer') : t('result.more', { count: thresholds.length - MOST }) }}
      </button>
    </p>
  </CardBox>
</template>

<style scoped>
ul {
  padding: 2px 14px 4px;
}
li {
  display: grid;
  grid-template-columns: 20px minmax(0, 1fr) fit-content(50%);
  padding: 7px 0;
  overflow-wrap: anywhere;
}
li + li {
  border-top: 1px solid var(--border);
}
i {
  font-style: normal;
  font-weight: 700;
}
.values {
  padding-left: 12px;
  text-align: right;
}
b {
  font-weight: 600;
}
.state {
  grid-column: 2 / -1;
  font-size: 12px;
  line-height: 16px;
  color: var(--text-2);
}
p {
  padding: 0 14px 8px;
  font-size: 12px;
  line-height: 24px;
}
</style>
