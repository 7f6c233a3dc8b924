<script setup lang="ts">
import { computed, ref, shallowRef } from 'vue'
import { latencyAbout, percent, rateNumber } from '../../../../shared/format.ts'
import type { LoadCurve } from '../../../../shared/results/diagnosis.ts'
import { kneeText, loadLabel, curveLoadText, throughputText } from '../../../../shared/results/views/knee-text.ts'
import { latencyAxis, seriesAxis } from '../../charts/value-axis.ts'
import CardBox from '../../components/CardBox.vue'
import IconButton from '../../components/IconButton.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { useText } from '../../locales/use-text.ts'
import CurvePlot from './CurvePlot.vue'

/** Throughput and response time over load, as charts or as a table. The link of a finding gives it the focus. */
const props = defineProps<{ curve: LoadCurve }>()
const { t } = useText()
const asTable = ref(false)
const pointed = shallowRef<LoadCurve['levels'][number] | null>(null)
const rates = computed(() =>
  seriesAxis(
    '/s',
    props.curve.levels.map(({ throughput }) => throughput),
  ),
)
const times = computed(() =>
  latencyAxis(
    props.curve.levels.map(({ p50, p95 }) => ({ p50, max: p95 })),
    6,
  ),
)
</script>

<template>
  <CardBox class="curve" :title="t('curve.title')" tabindex="-1" data-testid="load-curve">
    <template #right>
      <span class="knee" :class="{ warn: curve.knee }" :title="kneeText(curve, t)">{{ kneeText(curve, t) }}</span>
      <IconButton
        class="toggle"
        :icon="asTable ? 'chart' : 'table'"
        :label="t(asTable ? 'chart.asChart' : 'chart.asTable')"
        :aria-pressed="asTable"
        @click="asTable = !asTable"
      />
    </template>
    <ScrolledTable v-if="asTable" class="levels" :label="t('curve.label')">
      <thead>
        <tr>
          <th
            v-for="name in [loadLabel(curve, t), t('curve.throughput'), 'p50', 'p95', t('chart.errors')]"
            :key="name"
            scope="col"
          >
            {{ name }}
          </th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="(level, i) in curve.levels" :key="i">
          <td>{{ rateNumber(level.load, curve.shownPer) }}</td>
          <td>{{ throughputText(level.throughput, curve) }}</td>
          <td>{{ latencyAbout(level.p50) }}</td>
          <td>{{ latencyAbout(level.p95) }}</td>
          <td>{{ percent(level.errors) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <div v-else role="img" :aria-label="t('curve.label')">
      <p>
        {{ t('curve.throughput') }}
        <b v-if="pointed">{{ throughputText(pointed.throughput, curve) }}</b>
        <span v-else class="dim">{{ t(`curve.${curve.counts ?? 'successful'}`) }}</span>
        <span v-if="pointed?.errors">{{ t('chart.errors') }} <b>{{ percent(pointed.errors) }}</b></span>
      </p>
      <CurvePlot v-model="pointed" :curve="curve" :figures="['throughput']" :axis="rates" />
      <p>
        {{ t('run.latency') }}
        <span v-for="stat in ['p50', 'p95'] as const" :key="stat">
          <i :style="{ color: `var(--${stat})` }" /> {{ stat }} <b v-if="pointed">{{ latencyAbout(pointed[stat]) }}</b>
        </span>
      </p>
      <CurvePlot v-model="pointed" :curve="curve" :figures="['p50', 'p95']" :axis="times" />
      <p class="load">{{ pointed ? curveLoadText(pointed.load, curve, t) : loadLabel(curve, t) }}</p>
    </div>
  </CardBox>
</template>

<style scoped>
.curve {
  flex: none;
}
.curve:focus {
  border-color: var(--accent);
}
.knee {
  max-width: 240px;
  overflow: hidden;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.toggle {
  width: 24px;
  height: 24px;
  margin: -1px -4px -1px 0;
}
.levels {
  max-height: 328px;
}
p {
  display: flex;
  gap: 8px;
  padding: 4px 14px 0;
  font-size: 12px;
  color: var(--text-2);
  white-space: nowrap;
}
.load {
  justify-content: center;
  padding: 0 16px 6px 54px;
}
b {
  font-weight: 600;
  color: var(--text);
}
i {
  display: inline-block;
  width: 12px;
  border-top: 2px solid;
  vertical-align: 3px;
}
</style>
