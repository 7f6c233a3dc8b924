<script setup lang="ts">
import { computed, useTemplateRef, watchEffect } from 'vue'
import { canLead, releaseOf } from '../../../shared/cluster/releases.ts'
import type { NodeRow } from '../../../shared/contract/contract.ts'
import { bytes, count, elapsed, latency, percent, rateShort } from '../../../shared/format.ts'
import ActionMenu from '../components/ActionMenu.vue'
import type { MenuItem } from '../composables/menu-item.ts'
import StateMark from '../components/StateMark.vue'
import { isClockOff, NODE_STATES, roleKey, roleOf } from '../labels/cluster-state.ts'
import { useCommandItems } from '../composables/use-commands.ts'
import { useClusterClock } from '../composables/use-now.ts'
import { useCopy } from '../composables/export-text.ts'
import { OVERLOAD } from '../labels/overload.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import CpuTrend from './CpuTrend.vue'
import PriorityField from './PriorityField.vue'

/** The palette lists the menu of the chosen node, or of the only one. */
const props = defineProps<{ row: NodeRow; withOffset: boolean; stale: boolean; chosen: boolean }>()
const emit = defineEmits<{ makeMaster: []; choose: [] }>()
const [cluster, notices] = [useCluster(), useNotices()]
const clock = useClusterClock()
const copy = useCopy('nodes.diagnosticsCopied')
const { t } = useText()

const info = computed(() => props.row.info)
const state = computed(() => NODE_STATES[props.row.state])
const lost = computed(() => props.row.silentMs !== null)
const sentinel = computed(() => info.value.role === 'sentinel')
const word = computed(() =>
  props.row.silentMs === null
    ? t(state.value.key)
    : t('nodes.lostFor', { time: elapsed(clock.grown(props.row.silentMs)) }),
)
/** The node's share of the iterations that the cluster is currently starting. Null while the cluster is idle. */
const share = computed(() =>
  cluster.sentPerSecond === 0 || sentinel.value ? null : percent(info.value.startedPerSecond / cluster.sentPerSecond),
)
const priority = useTemplateRef<{ focus: () => void }>('priority')
const line = useTemplateRef<HTMLElement>('line')
watchEffect(() => {
  if (props.chosen) line.value?.scrollIntoView({ block: 'nearest' })
})

const act = (command: Promise<unknown>): void => void command.catch(notices.showError)
const menu = computed<MenuItem[]>(() => [
  ...(sentinel.value || lost.value
    ? []
    : [
        info.value.drained
          ? { label: t('nodes.resume'), disabled: props.stale, run: () => act(cluster.resume(info.value.id)) }
          : { label: t('nodes.drain'), disabled: props.stale, run: () => act(cluster.drain(info.value.id)) },
        { label: t('nodes.setPriority'), focuses: true, disabled: props.stale, run: () => priority.value?.focus() },
        {
          label: t('nodes.makeMaster'),
          focuses: true,
          disabled: props.stale || props.row.isMaster || !canLead(info.value) || props.row.state === 'incompatible',
          run: () => emit('makeMaster'),
        },
      ]),
  ...(lost.value
    ? [
        {
          label: t('nodes.remove'),
          danger: true,
          disabled: props.stale,
          run: () => act(cluster.markLost(info.value.id)),
        },
      ]
    : []),
  { label: t('nodes.diagnostics'), run: () => void copy(JSON.stringify(props.row, null, 2)) },
])
useCommandItems(() => (props.chosen || cluster.nodes.length === 1 ? menu.value : []))
</script>

<template>
  <tr
    ref="line"
    data-testid="node-row"
    :data-node-id="info.id"
    :data-name="info.name"
    :data-state="row.state"
    :data-role="roleOf(row)"
    :class="{ lost, stale, chosen }"
    :aria-current="chosen || undefined"
    @click="emit('choose')"
  >
    <td class="name">
      <b class="truncate" :title="info.id">{{ info.name }}</b>{{ ' ' }}
      <span v-if="row.isThis" class="dim">{{ t('nodes.this') }}</span>
    </td>
    <td :class="{ leads: row.isMaster }">{{ t(roleKey(row)) }}</td>
    <td>
      <StateMark :shape="state.shape" :tone="stale ? 'plain' : state.tone" :label="word" />{{ ' ' }}
      <span
        :class="{ warn: state.tone === 'warn' && !stale, bad: state.tone === 'bad' && !stale }"
        :title="row.state === 'parked' ? t('nodes.parkedTitle') : undefined"
      >
        {{ word }}
      </span>
    </td>
    <template v-if="lost">
      <td v-for="column in withOffset ? 6 : 5" :key="column" class="number unknown">–</td>
    </template>
    <template v-else>
      <td class="number" data-label="CPU" :class="{ warn: info.cpuPercent > OVERLOAD.cpuPercent && !stale }">
        <CpuTrend class="trend" :values="cluster.trends.get(info.id) ?? []" :stale="stale" />{{ ' ' }}
        <span class="cpu">{{ Math.round(info.cpuPercent) }}%</span>
      </td>
      <td
        class="number"
        :data-label="t('nodes.memory')"
        :class="{ warn: info.memoryPercent > OVERLOAD.memoryPercent && !stale }"
      >
        {{ bytes((info.memoryPercent / 100) * info.memoryBytes) }}
        <span class="dim total">/ {{ bytes(info.memoryBytes) }}</span>
      </td>
      <td
        class="number"
        :data-label="t('node.loopLag')"
        :class="{ warn: info.loopLagMs > OVERLOAD.loopLagMs && !sentinel && !stale }"
      >
        {{ sentinel ? '–' : latency(info.loopLagMs) }}
      </td>
      <td class="number" data-label="RTT">{{ info.rttMs === 0 ? '–' : latency(info.rttMs) }}</td>
      <td
        v-if="withOffset"
        class="number"
        :data-label="t('nodes.offset')"
        :class="{ warn: isClockOff(row) && !stale }"
        :title="t('nodes.offsetTitle', { error: latency(info.clockErrorMs) })"
      >
        {{ latency(info.clockOffsetMs) }}
      </td>
      <td
        class="number"
        :data-label="t('nodes.load')"
        :title="info.maxRate === null ? undefined : t('nodes.atMost', { rate: count(info.maxRate) })"
      >
        {{ sentinel ? '–' : `${rateShort(info.startedPerSecond)}/s`
        }}<span v-if="info.maxRate !== null" class="dim"> ≤ {{ rateShort(info.maxRate) }}</span>{{ ' ' }}
        <span v-if="share !== null" class="dim share" :title="t('nodes.share', { share })" data-testid="node-share">{{
          share
        }}</span>
      </td>
    </template>
    <td class="number" :data-label="t('nodes.priority')">
      <template v-if="sentinel">–</template>
      <PriorityField v-else ref="priority" :row="row" :disabled="lost || stale" />
    </td>
    <td class="number" :data-label="t('nodes.version')" :class="{ bad: row.state === 'incompatible' && !stale }">
      {{ releaseOf(info) }}
    </td>
    <td class="menu"><ActionMenu :label="t('nodes.more', { name: info.name })" :items="() => menu" /></td>
  </tr>
</template>

<style scoped>
td {
  height: 36px;
  padding: 0 10px;
}
td:first-child {
  padding-left: 14px;
}
b {
  font-weight: 550;
}
.name {
  max-width: 220px;
  overflow: hidden;
  text-overflow: ellipsis;
}
.leads {
  font-weight: 550;
}
.cpu {
  display: inline-block;
  width: 36px;
}
.share {
  display: inline-block;
  min-width: 38px;
}
.menu {
  width: 1%;
  padding: 0 8px 0 0;
}
.chosen td {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
  box-shadow:
    inset 0 1px var(--accent),
    inset 0 -1px var(--accent);
}
.lost,
.stale,
.lost b,
.stale b {
  color: var(--text-3);
}
@media (max-width: 1240px) {
  .trend,
  .total {
    display: none;
  }
  td:not(:first-child, .menu) {
    padding: 0 5px;
  }
  .cpu,
  .share {
    min-width: 0;
    width: auto;
  }
}
@media (max-width: 900px) {
  .unknown {
    display: none;
  }
}
</style>
