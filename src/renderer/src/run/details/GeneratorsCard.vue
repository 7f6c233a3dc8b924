<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import { elapsed, latency, percent, rateNumber } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { rateUnit } from '../../../../shared/task/steps/steps.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { noResponsesKey } from '../../labels/run-state.ts'
import { useText } from '../../locales/use-text.ts'
import { useCluster } from '../../stores/cluster.ts'
import type { GeneratorRow, GeneratorState } from '../common/generators.ts'

/**
 * Shows what each node sends and whether it keeps up, because a slow generator distorts the results. Lost nodes stay in
 * the list, with the time at which they were lost.
 */
const props = defineProps<{ view: RunView; rows: readonly GeneratorRow[] }>()
const cluster = useCluster()
const router = useRouter()
const { t, fieldText } = useText()
const SHAPES: Record<GeneratorState, string> = {
  preparing: '◐',
  ready: '◐',
  ok: '●',
  hot: '▲',
  drained: '○',
  parked: '◐',
  silent: '◐',
  lost: '✕',
}

const live = computed(() => props.view.run.endedAt === null)
const isMaster = ({ id }: GeneratorRow): boolean =>
  live.value && props.rows.length > 1 && cluster.view?.master?.nodeId === id
const wordOf = ({ state, lostAtMs }: GeneratorRow): string =>
  state === 'lost'
    ? t(lostAtMs === 0 ? 'node.tookNoPart' : 'node.lostAt', { time: elapsed(lostAtMs) })
    : t(`node.${state}`)
/** The note beside a node's name: its state, or "master". The states `ok` and `hot` are shown only as a symbol. */
const noteOf = (row: GeneratorRow): string =>
  row.state === 'ok' || row.state === 'hot' ? (isMaster(row) ? t('node.master') : '') : wordOf(row)
/** Nodes that are still in the cluster. Others have no page to open. */
const listed = computed(() => new Set(cluster.nodes.map(({ info }) => info.id)))
// A plain path instead of a RouterLink, which would resolve its route each second when the table is redrawn.
const placeOf = (id: string): string => `/nodes?node=${encodeURIComponent(id)}`
function open({ id }: GeneratorRow): void {
  if (listed.value.has(id)) void router.push(placeOf(id))
}
</script>

<template>
  <CardBox :title="t('run.generators')">
    <template #right
      ><span v-if="view.lane" :title="fieldText(view.lane, 'reason')">{{ view.lane.lane }}</span></template
    >
    <ScrolledTable class="scroll" :label="t('run.generators')">
      <thead>
        <tr>
          <th scope="col">{{ t('node.name') }}</th>
          <th scope="col">{{ t('node.share') }}</th>
          <th scope="col">{{ rateUnit(view.run.spec) }}</th>
          <th scope="col">CPU</th>
          <th scope="col" :title="t('node.loopLagTitle')">{{ t('node.loopLag') }}</th>
          <th scope="col" :title="t('node.lagTitle')">{{ t('node.lag') }}</th>
        </tr>
      </thead>
      <tbody>
        <tr
          v-for="row in rows"
          :key="row.id"
          :class="[`is-${row.state}`, { opens: listed.has(row.id) }]"
          data-testid="generator-row"
          :data-state="row.state"
          :data-node-id="row.id"
          :data-name="row.name || cluster.nameOf(row.id)"
          @click="open(row)"
        >
          <td class="name" :title="wordOf(row)">
            <i class="dot" role="img" :aria-label="wordOf(row)">{{ SHAPES[row.state] }}</i>
            <a v-if="listed.has(row.id)" :href="`#${placeOf(row.id)}`" @click.stop>
              {{ row.name || cluster.nameOf(row.id) }}
            </a>
            <template v-else>{{ row.name || cluster.nameOf(row.id) }}</template>
            <small v-if="noteOf(row)">{{ noteOf(row) }}</small>
          </td>
          <td>{{ percent(row.share) }}</td>
          <td>{{ rateNumber(row.perSecond) }}</td>
          <td :class="{ culprit: row.hot.cpu }">
            <template v-if="row.cpuPercent !== null">
              <span class="cpu" aria-hidden="true">
                <i :style="{ width: `${Math.min(row.cpuPercent, 100)}%` }" />
              </span>
              <b>{{ Math.round(row.cpuPercent) }}%</b>
            </template>
            <template v-else>–</template>
          </td>
          <td :class="{ culprit: row.hot.loop }">{{ latency(row.loopLagMs) }}</td>
          <td :class="{ culprit: row.hot.lag }">{{ latency(row.lagP99) }}</td>
        </tr>
        <tr v-if="rows.length === 0">
          <td colspan="6" class="dim">{{ t(noResponsesKey(view)) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
.scroll {
  max-height: 208px;
}
.name {
  max-width: 120px;
  overflow: hidden;
  text-overflow: ellipsis;
}
a {
  color: inherit;
  text-decoration: none;
}
a:hover {
  text-decoration: underline;
}
.opens {
  cursor: pointer;
}
small {
  margin-left: 5px;
  font-size: inherit;
  color: var(--text-3);
}
.dot {
  display: inline-block;
  width: 14px;
  font-style: normal;
  font-size: 9px;
  vertical-align: 1px;
  color: var(--text-3);
}
.is-ok .dot {
  color: var(--ok);
}
:is(.is-hot, .is-parked, .is-silent) .dot {
  color: var(--warn);
}
:is(.is-preparing, .is-ready) .dot {
  color: var(--accent);
}
.cpu {
  display: inline-block;
  width: 18px;
  height: 4px;
  margin-right: 3px;
  border-radius: 2px;
  background: var(--border-2);
  vertical-align: 2px;
  overflow: hidden;
}
.cpu i {
  display: block;
  height: 100%;
  background: var(--text-2);
}
b {
  display: inline-block;
  width: 30px;
  font-weight: inherit;
}
.culprit {
  color: var(--warn);
}
.culprit .cpu i {
  background: var(--warn);
}
:is(.is-lost, .is-drained) td {
  color: var(--text-3);
}
@media (max-width: 1240px) {
  .cpu {
    display: none;
  }
  b {
    width: auto;
  }
  .dot {
    width: 11px;
  }
  .scroll tr :is(th, td):not(:first-child) {
    padding-left: 6px;
  }
  .scroll tr :is(th, td):last-child {
    padding-right: 8px;
  }
}
@media (max-width: 640px) {
  .name {
    min-width: 100px;
    white-space: normal;
    overflow-wrap: anywhere;
  }
}
</style>
