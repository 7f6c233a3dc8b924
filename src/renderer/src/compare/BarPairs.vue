<script setup lang="ts">
import type { BarPair } from '../../../shared/overview/difference/blocks.ts'
import { useText } from '../locales/use-text.ts'

/** Figures before and after, each as a line of text and two bars. The text alone says everything. */
defineProps<{ bars: readonly BarPair[] }>()
const { t } = useText()
const width = (share: number): string => `${(100 * share).toFixed(1)}%`
</script>

<template>
  <ol data-testid="changes">
    <li v-for="bar in bars" :key="bar.key">
      <p class="text">
        <b class="name truncate" :title="bar.name">{{ bar.name }}</b>
        <small class="figure">{{ bar.figure }}</small>
        <span class="values"
          >{{ bar.before }} → <b :class="bar.tone">{{ bar.after }}</b
          ><template v-if="bar.amount"
            >{{ t('diff.comma') }}<b :class="bar.tone === 'plain' ? 'unrated' : bar.tone">{{ bar.amount }}</b></template
          ></span
        >
      </p>
      <div class="bars" aria-hidden="true">
        <small>{{ t('diff.before') }}</small>
        <span class="track"><i :style="{ width: width(bar.shares[0]) }" /></span>
        <small>{{ t('diff.after') }}</small>
        <span class="track"><i class="after" :class="bar.tone" :style="{ width: width(bar.shares[1]) }" /></span>
        <span v-if="bar.limit" class="limit" :style="{ width: width(bar.limit.share) }"
          ><small :class="{ beyond: bar.limit.share < 0.5 }">{{ bar.limit.text }}</small></span
        >
      </div>
      <small v-if="bar.note" class="foot">{{ bar.note }}</small>
    </li>
  </ol>
</template>

<style scoped>
ol {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 12px;
  margin: 0;
  padding: 6px 14px 12px;
  list-style: none;
}
b {
  font-weight: 600;
}
.unrated {
  font-weight: 400;
  color: var(--text-2);
}
small {
  font-size: 12px;
  line-height: 16px;
  color: var(--text-3);
}
.text {
  display: flex;
  align-items: baseline;
  gap: 8px;
  line-height: 22px;
}
.name,
.values {
  font-size: 14px;
}
.figure,
.values {
  flex: none;
}
.values {
  margin-left: auto;
}
.bars {
  display: grid;
  grid-template-columns: 50px minmax(0, 1fr);
  grid-template-rows: 16px 16px auto;
  align-items: center;
}
.bars small {
  grid-column: 1;
}
.bars > :nth-child(-n + 2) {
  grid-row: 1;
}
.bars > :is(:nth-child(3), :nth-child(4)) {
  grid-row: 2;
}
.track {
  grid-column: 2;
}
.track i {
  display: block;
  min-width: 2px;
  height: 10px;
  border-radius: 3px;
  background: var(--control);
  forced-color-adjust: none;
}
.track .after {
  background: var(--accent);
}
.track .bad {
  background: var(--bad);
}
.track .ok {
  background: var(--ok);
}
.limit {
  position: relative;
  grid-area: 1 / 2 / 4;
  box-sizing: border-box;
  height: 48px;
  border-right: 2px dotted var(--text);
}
.limit small {
  position: absolute;
  inset: auto 6px 0 auto;
  white-space: nowrap;
}
.limit .beyond {
  inset: auto auto 0 calc(100% + 8px);
}
.foot {
  display: block;
  padding-left: 50px;
}
</style>
