<script setup lang="ts">
import { computed } from 'vue'
import BannerLine from '../components/BannerLine.vue'
import { timeOfDay } from '../labels/time-text.ts'
import { useText } from '../locales/use-text.ts'
import { useConnection } from '../stores/connection.ts'

/** Says that the connection to the server is lost, how old the shown values are, and what to do. */
const connection = useConnection()
const { t, language } = useText()
const asOf = computed(() => t('connection.asOf', { time: timeOfDay(connection.lostAt, language.value) }))
</script>

<template>
  <BannerLine
    v-if="connection.state === 'signed-out'"
    icon="warn"
    tone="warn"
    :lead="t('connection.signedOut')"
    :rest="asOf"
    data-testid="connection-banner"
  >
    <a href="./">{{ t('connection.signIn') }}</a>
  </BannerLine>
  <BannerLine
    v-else-if="connection.state === 'lost'"
    icon="warn"
    tone="warn"
    :lead="t('connection.lost')"
    :rest="asOf"
    :note="t('connection.retrying')"
    data-testid="connection-banner"
  />
</template>
