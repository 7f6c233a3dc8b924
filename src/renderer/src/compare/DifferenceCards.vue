<script setup lang="ts">
import type { Difference } from '../../../shared/overview/difference/difference.ts'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import BarPairs from './BarPairs.vue'
import ThresholdChanges from './ThresholdChanges.vue'

/** Below the headline of two runs: the figures that changed, the thresholds, and what is new or gone. */
defineProps<{ difference: Difference }>()
defineEmits<{ all: [] }>()
const { t } = useText()
</script>

<template>
  <div v-if="difference.bars.length + difference.thresholds.length > 0" class="columns">
    <CardBox
      v-if="difference.bars.length > 0"
      :title="difference.title"
      :sub="difference.headline.pair"
      :aria-label="`${difference.title} ${difference.headline.pair}`.trim()"
    >
      <template #right>{{ difference.legend }}</template>
      <BarPairs :bars="difference.bars" />
      <p v-if="difference.more" class="more">
        <span class="dim">{{ difference.more }}</span>
        <button type="button" class="link" @click="$emit('all')">{{ t('overview.allSteps') }}</button>
      </p>
    </CardBox>
    <ThresholdChanges
      v-if="difference.thresholds.length > 0"
      :thresholds="difference.thresholds"
      :sub="difference.headline.pair"
    />
  </div>
  <dl v-if="difference.lists.length > 0" class="card" data-testid="named-changes">
    <template v-for="{ key, label, text } in difference.lists" :key="key">
      <dt :class="{ bad: key === 'newErrors' }">{{ label }}</dt>
      <dd>{{ text }}</dd>
    </template>
  </dl>
</template>

<style scoped>
.columns {
  display: grid;
  grid-template-columns: minmax(0, 7fr) minmax(0, 5fr);
  gap: var(--gap);
}
.columns > :only-child {
  grid-column: 1 / -1;
}
.more {
  display: flex;
  justify-content: space-between;
  margin-top: -8px;
  padding: 0 14px 4px;
  font-size: 12px;
  line-height: 24px;
}
dl {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 4px 18px;
  margin: 0;
  padding: 9px 14px;
}
dt {
  font-weight: 600;
}
dd {
  margin: 0;
  color: var(--text-2);
  overflow-wrap: anywhere;
}
@media (max-width: 960px) {
  .columns {
    grid-template-columns: minmax(0, 1fr);
  }
}
</style>
