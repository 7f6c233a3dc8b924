<script setup lang="ts">
import { computed } from 'vue'
import { count, latency } from '../../../../shared/format.ts'
import type { RunView } from '../../../../shared/results/run.ts'
import { useRunCharts } from '../../charts/run-charts.ts'
import CardBox from '../../components/CardBox.vue'
import ScrolledTable from '../../components/ScrolledTable.vue'
import { noResponsesKey } from '../../labels/run-state.ts'
import { useText } from '../../locales/use-text.ts'
import { statusShares } from '../../../../shared/results/views/status-shares.ts'
import { redirectedRequests, redirectText } from '../../../../shared/results/redirects.ts'

const props = defineProps<{ view: RunView }>()
const { t } = useText()
/** The figures always cover the whole run. During a zoom, the subtitle points this out. */
const charts = useRunCharts()
const shares = computed(() => statusShares(props.view))
/** With a single status, its times are those of the run. */
const hasTimes = computed(() => shares.value.length > 1 && shares.value.some(({ times }) => times !== undefined))
const STATS = ['p50', 'p95', 'p99'] as const
</script>

<template>
  <CardBox :title="t('run.statusCodes')" :sub="charts.stretch.value ? t('tile.whole') : undefined">
    <div class="bar" aria-hidden="true">
      <i
        v-for="share in shares"
        :key="share.status"
        :style="{ flexGrow: share.count, background: `var(--${share.token})` }"
      />
    </div>
    <ScrolledTable v-if="hasTimes" class="scroll" :label="t('run.statusCodes')">
      <thead>
        <tr>
          <th scope="col">HTTP</th>
          <th scope="col">{{ t('run.stepRequests') }}</th>
          <th v-for="stat in STATS" :key="stat" scope="col">{{ stat }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="share in shares" :key="share.status">
          <td>
            <i :style="{ background: `var(--${share.token})` }" aria-hidden="true" />{{
              share.status === 0 ? t('run.noResponse') : share.status
            }}
          </td>
          <td>{{ count(share.count) }}</td>
          <td v-for="stat in STATS" :key="stat">{{ latency(share.times?.[stat] ?? null) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
    <ul v-else>
      <li v-for="share in shares" :key="share.status">
        <i :style="{ background: `var(--${share.token})` }" aria-hidden="true" />{{
          share.status === 0 ? t('run.noResponse') : share.status
        }}<b>{{ count(share.count) }}</b>
      </li>
      <li v-if="shares.length === 0" class="dim">{{ t(noResponsesKey(view)) }}</li>
    </ul>
    <ScrolledTable v-if="view.redirects" class="scroll" :label="t('run.redirects')" data-testid="redirects">
      <thead>
        <tr>
          <th scope="col">{{ t('run.redirects') }}</th>
          <th scope="col">{{ count(redirectedRequests(view.redirects)) }}</th>
        </tr>
      </thead>
      <tbody>
        <tr v-for="redirect in view.redirects" :key="redirectText(redirect)">
          <td class="redirect">{{ redirectText(redirect) }}</td>
          <td>{{ count(redirect.count) }}</td>
        </tr>
      </tbody>
    </ScrolledTable>
  </CardBox>
</template>

<style scoped>
.bar {
  display: flex;
  gap: 1px;
  height: 10px;
  margin: 8px 14px;
  border-radius: 3px;
  background: var(--raised);
  overflow: hidden;
}
.bar i {
  flex: 1 1 3px;
  min-width: 3px;
}
ul {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 14px;
  max-height: 66px;
  padding: 0 14px 11px;
  overflow: auto;
  font-size: 12px;
  color: var(--text-2);
}
.scroll {
  max-height: 138px;
}
.scroll .redirect {
  white-space: normal;
  overflow-wrap: anywhere;
}
:is(li, td) i {
  display: inline-block;
  width: 8px;
  height: 8px;
  margin-right: 6px;
  border-radius: 2px;
}
li b {
  margin-left: 5px;
  font-weight: 550;
  color: var(--text);
}
</style>
