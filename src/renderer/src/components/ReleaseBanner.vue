<script setup lang="ts">
import { computed } from 'vue'
import { namesText } from '../../../shared/cluster/node-names.ts'
import { releaseOf } from '../../../shared/cluster/releases.ts'
import { msg } from '../../../shared/messages/en/cluster.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import BannerLine from './BannerLine.vue'

/** Says that this machine has another release than its cluster. With `withOthers`, also that other machines have. */
const props = defineProps<{ withOthers?: boolean }>()
const cluster = useCluster()
const { sentenceText } = useText()

const others = computed(() => cluster.nodes.filter(({ state }) => state === 'incompatible'))
const own = computed(() => others.value.find(({ isThis }) => isThis))
const lead = computed(() => {
  const member = cluster.nodes.find(({ state, isMaster }) => isMaster || !['incompatible', 'lost'].includes(state))
  if (member === undefined) return null
  const release = releaseOf(member.info)
  if (own.value !== undefined) return msg('release.thisMachine', { release, own: releaseOf(own.value.info) })
  const names = namesText(others.value.map(({ info }) => info))
  return props.withOthers && others.value.length > 0 ? msg('release.otherNodes', { release, names }) : null
})
</script>

<template>
  <BannerLine
    v-if="lead !== null"
    icon="warn"
    tone="warn"
    :lead="sentenceText(lead)"
    :rest="sentenceText(msg('release.advice'))"
    data-testid="release-banner"
  />
</template>
