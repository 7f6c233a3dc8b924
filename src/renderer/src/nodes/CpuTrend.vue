<script setup lang="ts">
import { computed } from 'vue'
import { OVERLOAD } from '../labels/overload.ts'

/** Recent CPU usage as small bars, on a scale up to 100 %. The parent shows the exact value beside it. */
const props = defineProps<{ values: readonly number[]; stale: boolean }>()
const [HEIGHT, STEP, COUNT] = [14, 3, 12]
const bars = computed(() =>
  props.values
    .slice(-COUNT)
    .map((value, i, all) => ({
      x: (COUNT - all.length + i) * STEP,
      height: Math.max(1, (Math.min(value, 100) / 100) * HEIGHT),
      hot: value > OVERLOAD.cpuPercent && !props.stale,
    })),
)
</script>

<template>
  <svg :width="COUNT * STEP" :height="HEIGHT" aria-hidden="true">
    <rect
      v-for="bar in bars"
      :key="bar.x"
      :x="bar.x"
      :y="HEIGHT - bar.height"
      width="2"
      :height="bar.height"
      :class="{ hot: bar.hot }"
    />
  </svg>
</template>

<style scoped>
svg {
  display: inline-block;
  vertical-align: -2px;
}
rect {
  fill: var(--text-3);
  opacity: 0.7;
}
.hot {
  fill: var(--warn);
  opacity: 1;
}
</style>
