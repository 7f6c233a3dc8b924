<script setup lang="ts">
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import { partName } from '../../../../shared/compare/change-text.ts'
import PointTable from '../../charts/PointTable.vue'
import CardBox from '../../components/CardBox.vue'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useRunCharts } from '../../charts/run-charts.ts'

/** A card that shows its data as a chart or as a table. Enlarged, it fills the window. */
defineProps<{ title: string; sub?: string }>()
const { t } = useText()
const { part } = useRunCharts()
const step = computed(() => partName(part.value, t))
const asTable = ref(false)
const isLarge = ref(false)
const card = useTemplateRef<{ $el: HTMLElement }>('card')

async function resize(): Promise<void> {
  isLarge.value = !isLarge.value
  await nextTick()
  card.value?.$el.scrollIntoView({ block: 'nearest' })
}

function onEscape(event: KeyboardEvent): void {
  if (!isLarge.value) return
  event.preventDefault()
  void resize()
}
</script>

<template>
  <CardBox
    ref="card"
    class="chart"
    :class="{ enlarged: isLarge }"
    @keydown.esc="onEscape"
    :title="title"
    v-bind="sub === undefined ? {} : { sub }"
  >
    <template #beside>
      <span v-if="step !== ''" class="step truncate" :title="step" data-testid="chart-step">{{ step }}</span>
      <slot name="beside" />
    </template>
    <template #right>
      <slot name="right" />
      <IconButton
        class="toggle"
        :icon="asTable ? 'chart' : 'table'"
        :label="t(asTable ? 'chart.asChart' : 'chart.asTable')"
        :aria-pressed="asTable"
        @click="asTable = !asTable"
      />
      <IconButton
        class="toggle"
        :icon="isLarge ? 'shrink' : 'enlarge'"
        :label="t(isLarge ? 'chart.shrink' : 'chart.enlarge')"
        @click="resize"
      />
    </template>
    <PointTable v-if="asTable" />
    <slot v-else />
    <slot name="below" />
  </CardBox>
</template>

<style scoped>
.card.chart.enlarged {
  flex: none;
  height: calc(100vh - 28px);
  scroll-margin: 14px;
}
.step {
  padding: 0 7px;
  border: 1px solid var(--accent);
  border-radius: 9px;
  font-size: 11px;
  line-height: 16px;
  color: var(--accent);
}
.toggle {
  width: 24px;
  height: 24px;
  margin: -1px -4px -1px 0;
}
</style>
