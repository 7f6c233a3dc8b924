<script setup lang="ts">
import { computed, ref } from 'vue'
import { cdfOf, LISTED_SHARES, timeOfShare } from '../../../shared/charts/cdf.ts'
import { latency } from '../../../shared/format.ts'
import { Histogram } from '../../../shared/results/histogram.ts'
import CardBox from '../components/CardBox.vue'
import IconButton from '../components/IconButton.vue'
import ScrolledTable from '../components/ScrolledTable.vue'
import { useText } from '../locales/use-text.ts'
import CdfChart from './CdfChart.vue'
import { RUN_COLOURS, RUN_LETTERS } from '../../../shared/compare/run-colours.ts'

/** The distribution of all response times, from the histograms. Runs stored without a histogram are left out. */
const props = defineProps<{ histograms: readonly (string | undefined)[] }>()
const { t } = useText()
const asTable = ref(false)
const runs = computed(() =>
  props.histograms
    .flatMap((text, run) =>
      text === undefined ? [] : [{ run, histogram: Histogram.decode(Uint8Array.fromBase64(text)) }],
    )
    .filter(({ histogram }) => histogram.count > 0),
)
const cdf = computed(() => cdfOf(runs.value.map(({ histogram }) => histogram)))
</script>

<template>
  <CardBox v-if="runs.length > 0" :title="t('compare.cdf')" :sub="t('compare.cdfSub')" data-testid="cdf">
    <template #right>
      <span v-for="{ run } in runs" :key="run" class="key"
        ><i :style="{ background: `var(--${RUN_COLOURS[run]})` }" aria-hidden="true" />{{ RUN_LETTERS[run] }}</span
      >
      <IconButton
        :icon="asTable ? 'chart' : 'table'"
        :label="t(asTable ? 'chart.asChart' : 'chart.asTable')"
        :aria-pressed="asTable"
        data-testid="cdf-table"
        @click="asTable = !asTable"
      />
    </template>
    <ScrolledTable v-if="asTable" :label="t('compare.cdf')">
      <thead>
        <tr>
          <th scope="col">{{ t('compare.share') }}</th>
          <th v-for="{ run } in runs" :key="run" scope="col">
            {{ t('compare.run', { letter: RUN_LETTERS[run] ?? '' }) }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="percent in LISTED_SHARES" :key="percent">
          <td>{{ percent }}%</td>
          <td v-for="{ run, histogram } in runs" :key="run">{{ latency(timeOfShare(histogram, percent)) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <CdfChart v-else :cdf="cdf" :colours="runs.map(({ run }) => run)" :label="t('compare.cdfLabel')" />
  </CardBox>
</template>

<style scoped>
.key {
  margin-right: 12px;
}
i {
  display: inline-block;
  width: 12px;
  height: 3px;
  margin-right: 6px;
  border-radius: 2px;
  vertical-align: 3px;
}
</style>
