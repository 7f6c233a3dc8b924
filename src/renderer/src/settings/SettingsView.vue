<script setup lang="ts">
import { computed, nextTick, onMounted } from 'vue'
import { useRoute } from 'vue-router'
import { rate } from '../../../shared/format.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import BannerLine from '../components/BannerLine.vue'
import CardBox from '../components/CardBox.vue'
import PageHeader from '../components/PageHeader.vue'
import { useMeasuredRate } from '../composables/use-measured-rate.ts'
import UndoButtons from '../components/UndoButtons.vue'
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
const measured = useMeasuredRate()
const history = {
  canUndo: computed(() => store.canUndo),
  canRedo: computed(() => store.canRedo),
  undo: () => void store.undo().catch(notices.showError),
  redo: () => void store.redo().catch(notices.showError),
}
/** Fills in the cluster settings from the join link that the user has opened. */
async function acceptOffer(): Promise<void> {
  const { offer } = store
  if (offer === null) return
  await store.change({ cluster: { mode: 'redis', ...offer } }).then(() => (store.offer = null), notices.showError)
}
onMounted(async () => {
  await nextTick()
  if (route.query.section === 'cluster') document.getElementById('cluster')?.scrollIntoView({ block: 'start' })
})
</script>

<template>
  <PageHeader :title="t('shell.settings')"><UndoButtons :history="history" /></PageHeader>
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
      <CommandButton small data-testid="join-fill" :label="t('offer.fill')" @click="acceptOffer" />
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
        <b>{{ measured.highest === null ? t('settings.notMeasured') : rate(measured.highest) }}</b>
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
