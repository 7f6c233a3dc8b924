<script setup lang="ts">
import { computed, ref, useTemplateRef } from 'vue'
import type { ClusterSettings, ClusterSettingsChange } from '../../../shared/contract/contract.ts'
import { MOST } from '../../../shared/contract/default-settings.ts'
import { roughText } from '../../../shared/text-encoding.ts'
import CommandButton from '../components/CommandButton.vue'
import CardBox from '../components/CardBox.vue'
import FilePicker from '../components/FilePicker.vue'
import SegmentedControl from '../components/SegmentedControl.vue'
import { useMembership } from '../composables/use-membership.ts'
import { useText } from '../locales/use-text.ts'
import JoinedCluster from '../nodes/JoinedCluster.vue'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import ConnectionTest from './ConnectionTest.vue'
import CountSetting from './CountSetting.vue'
import SecretSetting from './SecretSetting.vue'
import SettingRow from './SettingRow.vue'
import StoredSecret from './StoredSecret.vue'
import TextSetting from './TextSetting.vue'

/** The cluster settings of this machine. They apply from the next start, or at once with the button. A join code replaces them. */
const [store, cluster, notices] = [useSettings(), useCluster(), useNotices()]
const { t } = useText()
const { membership, leave } = useMembership()
const settings = computed<ClusterSettings>(() => store.settings.cluster)
const given = computed(() => store.settings.given ?? {})
const change = (wanted: ClusterSettingsChange): Promise<void> => store.change({ cluster: wanted })
const mode = computed({
  get: () => settings.value.mode,
  set: (value) => void change({ mode: value }).catch(notices.showError),
})
const modes = computed(() => [
  { value: 'local' as const, label: t('cluster.local') },
  { value: 'redis' as const, label: t('cluster.redis') },
])
const place = computed(() => t(`cluster.${settings.value.keptIn}`))
/** Whether the saved settings differ from those in use. */
const differs = computed(() => {
  const [now, saved] = [cluster.view, store.saved.cluster]
  if (now === null || (saved.mode === 'redis' && saved.address === '')) return false
  return (
    now.mode !== saved.mode ||
    (now.mode === 'redis' &&
      (saved.hasChanges === true ||
        plain(now.address ?? '') !== plain(saved.address) ||
        now.namespace !== saved.namespace))
  )
})
const changing = ref(false)

/** Removes the default port. */
function plain(address: string): string {
  return address.replace(/:6379(?=$|[,/])/g, '')
}

async function changeOver(): Promise<void> {
  changing.value = true
  await store.settled()
  await cluster
    .changeOver()
    .then(() => store.load())
    .catch(notices.showError)
    .finally(() => (changing.value = false))
}

/** Chooses the PEM file of the certificate authority (CA) for the TLS connection to Redis. */
const caPicker = useTemplateRef<{ open: () => void }>('caPicker')
const hasCa = computed(() => settings.value.ca !== '')
const saveCa = (ca: string): Promise<void> => change({ ca }).catch(notices.showError)

async function readCa([file]: File[]): Promise<void> {
  if (file !== undefined) await saveCa(roughText(await file.bytes()))
}
</script>

<template>
  <CardBox v-if="membership?.joined" id="cluster" :title="t('cluster.title')" data-testid="cluster-settings">
    <JoinedCluster class="by-code" :joined="membership.joined" :leave="leave" />
  </CardBox>
  <CardBox
    v-else-if="membership?.source === 'outside' && cluster.view?.address"
    id="cluster"
    :title="t('cluster.title')"
    data-testid="cluster-settings"
  >
    <SettingRow :label="t('cluster.address')" :note="t('cluster.given')">
      <span class="mono">{{ cluster.view.address }}</span>
    </SettingRow>
    <SettingRow :label="t('cluster.namespace')"><span class="mono">{{ cluster.view.namespace }}</span></SettingRow>
  </CardBox>
  <CardBox v-else id="cluster" :title="t('cluster.title')" data-testid="cluster-settings">
    <SettingRow :label="t('cluster.mode')" :note="t(mode === 'redis' ? 'cluster.redisNote' : 'cluster.localNote')">
      <SegmentedControl v-model="mode" :options="modes" :label="t('cluster.mode')" />
    </SettingRow>
    <template v-if="mode === 'redis'">
      <TextSetting
        :label="t('cluster.address')"
        path="cluster.address"
        :value="settings.address"
        :save="(address: string) => change({ address })"
        placeholder="redis://10.0.0.5:6379"
        mono
        testid="redis-address"
      />
      <TextSetting
        :label="t('cluster.namespace')"
        :note="t('cluster.namespaceNote')"
        path="cluster.namespace"
        :value="settings.namespace"
        :save="(namespace: string) => change({ namespace })"
        mono
      />
      <TextSetting
        :label="t('cluster.user')"
        path="cluster.username"
        :maxlength="MOST.username"
        :value="settings.username"
        :save="(username: string) => change({ username })"
        :placeholder="t('cluster.userDefault')"
        mono
      />
      <StoredSecret
        name="password"
        :is-set="settings.hasPassword"
        :note="t(settings.hasPassword ? 'cluster.passwordSet' : 'cluster.passwordNote', { place })"
        placeholder=""
        testid="redis-password"
      />
      <SecretSetting />
      <SettingRow :label="t('cluster.ca')" :note="t('cluster.caNote')">
        <span :class="{ dim: !hasCa }">{{ t(hasCa ? 'cluster.caSet' : 'cluster.caNone') }}</span>
        <CommandButton small :subject="t('cluster.ca')" :label="t('cluster.choose')" @click="caPicker?.open()" />
        <CommandButton v-if="hasCa" small :subject="t('cluster.ca')" :label="t('cluster.forget')" @click="saveCa('')" />
        <FilePicker ref="caPicker" accept=".pem,.crt,.cer" :aria-label="t('cluster.ca')" @choose="readCa" />
      </SettingRow>
      <TextSetting
        :label="t('cluster.nodeName')"
        path="cluster.nodeName"
        :value="given.nodeName?.value ?? settings.nodeName"
        :given-by="given.nodeName?.by"
        :save="(nodeName: string) => change({ nodeName })"
        :placeholder="t('cluster.nodeNameDefault')"
      />
      <CountSetting
        :label="t('nodes.priority')"
        :note="t('cluster.priorityNote')"
        path="cluster.priority"
        :value="given.priority?.value ?? settings.priority"
        :least="0"
        :most="MOST.priority"
        :given-by="given.priority?.by"
      />
      <ConnectionTest :disabled="settings.address === ''" />
    </template>
    <p v-if="differs" class="later" role="status">
      {{ t('cluster.nextStart') }}
      <CommandButton
        small
        :disabled="changing"
        data-testid="change-over"
        :subject="t('cluster.title')"
        :label="t('cluster.changeOver')"
        @click="changeOver"
      />
    </p>
  </CardBox>
</template>

<style scoped>
.by-code {
  padding: 6px 14px 14px;
}
.later {
  display: flex;
  justify-content: space-between;
  align-items: center;
  padding: 8px 14px 10px;
  border-top: 1px solid var(--border);
  color: var(--warn);
}
</style>
