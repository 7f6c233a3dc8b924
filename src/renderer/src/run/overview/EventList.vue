<script setup lang="ts">
import { PopoverContent, PopoverPortal, PopoverRoot, PopoverTrigger } from 'reka-ui'
import { computed } from 'vue'
import { elapsed } from '../../../../shared/format.ts'
import { flagText } from '../../../../shared/charts/chart-words.ts'
import { isFrequent } from '../../../../shared/charts/flag-marks.ts'
import { isStriped, useRunCharts } from '../../charts/run-charts.ts'
import { useText } from '../../locales/use-text.ts'
import { useCluster } from '../../stores/cluster.ts'
import { eventText, withReason } from '../../../../shared/results/views/labels.ts'

/** Lists the numbered events beside the chart. It shows the newest that fit; a click shows all of them. */
const charts = useRunCharts()
const cluster = useCluster()
const { t, fieldText } = useText()
const SHOWN = 2
const events = computed(() =>
  charts.flags.value.map(({ number, event, ...flag }) => ({
    number,
    kind: event.kind,
    frequent: isFrequent(event),
    striped: isStriped(event),
    time: elapsed(event.atMs),
    text: flagText(flag, withReason(eventText(event, t, cluster.nameOf, charts.period.value), event, fieldText), t),
  })),
)
/** The newest events. Those that occur every few seconds are shown only if there is room. */
const shown = computed(() => {
  const rare = events.value.filter(({ frequent }) => !frequent).slice(-SHOWN)
  const often = events.value.filter(({ frequent, striped }) => frequent && !striped).slice(rare.length - SHOWN)
  return rare.length === SHOWN ? rare : [...rare, ...often].toSorted((a, b) => a.number - b.number)
})
</script>

<template>
  <ol v-if="shown.length > 0" class="events" :aria-label="t('run.events')">
    <li
      v-for="event in shown"
      :key="event.number"
      class="truncate"
      :title="`${event.time} ${event.text}`"
      data-testid="event-text"
      :data-kind="event.kind"
    >
      <b>{{ event.number }}</b>{{ event.time }} {{ event.text }}
    </li>
  </ol>
  <PopoverRoot v-if="events.length > Math.min(shown.length, 1)">
    <PopoverTrigger class="link all" data-testid="all-events">
      {{ t('run.allEvents', { count: events.length }) }}
    </PopoverTrigger>
    <PopoverPortal>
      <PopoverContent class="event-popup" align="start" :side-offset="6">
        <ol>
          <li v-for="event in events" :key="event.number" :data-kind="event.kind">
            <b>{{ event.number }}</b>
            <time>{{ event.time }}</time>
            <span>{{ event.text }}</span>
          </li>
        </ol>
      </PopoverContent>
    </PopoverPortal>
  </PopoverRoot>
</template>

<style scoped>
.events {
  display: flex;
  /* Only the last line of the wrapped list is visible, so no event is cut off and the newest ones stay in sight. */
  flex-wrap: wrap-reverse;
  align-content: flex-end;
  gap: 4px 12px;
  height: 18px;
  min-width: 0;
  flex: 1 1 400px;
  margin: 0;
  padding: 0;
  font-size: 12px;
  line-height: 18px;
  color: var(--text-2);
  list-style: none;
  overflow: hidden;
}
.events li {
  max-width: 100%;
}
.events b {
  display: inline-block;
  min-width: 14px;
  margin-right: 6px;
  padding: 0 2px;
  border-radius: 3px;
  background: var(--border-2);
  color: var(--text);
  font-size: 10px;
  line-height: 13px;
  text-align: center;
}
.all {
  min-height: 24px;
  margin-left: auto;
  flex: none;
  font-size: 12px;
  white-space: nowrap;
}
</style>

<style>
.event-popup {
  z-index: 30;
  max-width: 420px;
  max-height: 340px;
  padding: 6px 0;
  border: 1px solid var(--border-2);
  border-radius: 8px;
  background: var(--surface);
  box-shadow: var(--pop-shadow);
  overflow: auto;
}
.event-popup ol {
  margin: 0;
  padding: 0;
  list-style: none;
}
.event-popup li {
  display: grid;
  grid-template-columns: 22px 44px 1fr;
  gap: 4px;
  padding: 4px 14px;
  font-size: 12px;
  line-height: 16px;
}
.event-popup b {
  align-self: start;
  min-width: 14px;
  padding: 0 2px;
  border-radius: 3px;
  background: var(--border-2);
  font-size: 10px;
  line-height: 14px;
  text-align: center;
  justify-self: start;
}
.event-popup time {
  color: var(--text-3);
}
</style>
