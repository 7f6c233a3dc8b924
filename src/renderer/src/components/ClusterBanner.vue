<script setup lang="ts">
import { computed } from 'vue'
import { elapsed } from '../../../shared/format.ts'
import { shortAddress, troubleOf } from '../labels/cluster-state.ts'
import { timeOfDay } from '../labels/time-text.ts'
import { useClusterClock } from '../composables/use-now.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import BannerLine from './BannerLine.vue'

/**
 * Warns that the cluster has no master or that Redis is unreachable, and says what happens to the load. `live` is true
 * when the banner is shown above a live run.
 */
const props = defineProps<{ live: boolean }>()
const cluster = useCluster()
const clock = useClusterClock()
const { t, sentences, language } = useText()
const trouble = computed(() => troubleOf(cluster.view))
const lastContact = computed(() => timeOfDay(cluster.view?.lastContactAt ?? 0, language.value))

const masterless = computed(() => {
  const { formerMaster = null, sentinels, masterlessMs } = cluster.view ?? {}
  const lead = formerMaster === null ? t('banner.noMaster') : t('banner.masterGone', { name: formerMaster })
  const how = t((sentinels?.alive ?? 0) > 0 ? 'banner.sentinelsVote' : 'banner.nodesRace')
  return {
    lead,
    rest: props.live ? t('banner.loadGoesOn') : how,
    note: t('banner.since', { time: elapsed(clock.grown(masterlessMs ?? 0)) }),
  }
})
const disconnected = computed(() => {
  const left = clock.stopInSeconds.value ?? 0
  const course = left > 0 ? t('banner.stopIn', { n: left }) : t('banner.stopped')
  const rest = props.live
    ? sentences([course, (cluster.view?.queuedStops.length ?? 0) > 0 ? t('banner.stopQueued') : ''])
    : t('banner.asOf', { time: lastContact.value })
  return {
    lead: t('banner.unreachable', { address: shortAddress(cluster.view?.address ?? null) }),
    rest,
    note: props.live ? t('banner.lastContact', { time: lastContact.value }) : undefined,
  }
})
</script>

<template>
  <BannerLine
    v-if="trouble === 'masterless'"
    icon="pending"
    tone="pending"
    v-bind="masterless"
    data-testid="cluster-banner"
    data-kind="masterless"
  />
  <BannerLine
    v-else-if="trouble === 'disconnected'"
    icon="warn"
    tone="plain"
    v-bind="disconnected"
    data-testid="cluster-banner"
    data-kind="disconnected"
  />
</template>
