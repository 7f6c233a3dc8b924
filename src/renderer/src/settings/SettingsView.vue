<script setup lang="ts">
import { computed, nextTick, onMounted } from 'vue'
import { useRoute } from 'vue-router'
import { rate } from '../../../shared/format.ts'
import AppButton from '../components/AppButton.vue'
import BannerLine from '../components/BannerLine.vue'
import CardBox from '../components/CardBox.vue'
import PageHeader from '../components/PageHeader.vue'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import ClusterCard from './ClusterCard.vue'
import DataCard from './DataCard.vue'
import GeneralCard from './GeneralCard.vue'
import HostsCard from './HostsCard.vue'
import LimitsCard from './LimitsCard.vue'
import SettingRow from './SettingRow.vue'

/** All settings on one page. Changes are saved at once. */
const [store, notices, route] = [useSettings(), useNotices(), useRoute()]
const { t } = useText()
const measured = computed(() => store.capabilities?.measuredRate ?? null)
/** Fills in the cluster settings from the join link that the user has opened. */
async function acceptOffer(): Promise<void> {
  const { offer } = store
  if (offer === null) return
  await store.change({ cluster: { mode: 'redis', ...offer } }).then(() => (store.offer = null), notices.showError)
}
onMounted(async () => {
  void store.refreshCapabilities().catch(notices.showError)
  await nextTick()
  if (route.query.section === 'cluster') document.getElementById('cluster')?.scrollIntoView({ block: 'start' })
})
</script>

<template>
  <PageHeader :title="t('shell.settings')" />
  <div class="page">
    <GeneralCard />
    <BannerLine
      v-if="store.offer"
      icon="info"
      tone="pending"
      :lead="t('offer.lead', { address: store.offer.address })"
      :rest="t('offer.rest', { namespace: store.offer.namespace })"
      data-testid="join-offer"
    >
      <AppButton small data-testid="join-fill" @click="acceptOffer">{{ t('offer.fill') }}</AppButton>
      <AppButton small @click="store.offer = null">{{ t('shell.dismiss') }}</AppButton>
    </BannerLine>
    <ClusterCard />
    <HostsCard />
    <LimitsCard />
    <DataCard />
    <CardBox :title="t('settings.about')">
      <SettingRow :label="t('settings.version')">
        <b>{{ store.capabilities?.version ?? '–' }}</b>
      </SettingRow>
      <SettingRow :label="t('settings.measured')">
        <b>{{ measured === null ? t('settings.notMeasured') : rate(measured) }}</b>
      </SettingRow>
    </CardBox>
  </div>
</template>

<style scoped>
.page {
  display: flex;
  flex-direction: column;
  gap: var(--gap);
  max-width: 720px;
  padding-bottom: 16px;
}
.page > * {
  flex: none;
}
b {
  font-weight: 550;
}
</style>
