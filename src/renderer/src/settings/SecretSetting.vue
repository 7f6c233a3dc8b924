<script setup lang="ts">
import { computed, ref } from 'vue'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import CopyField from '../components/CopyField.vue'
import DialogBox from '../components/DialogBox.vue'
import { useText } from '../locales/use-text.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCluster } from '../stores/cluster.ts'
import { useSettings } from '../stores/settings.ts'
import { newSecret } from './setting-values.ts'
import SettingRow from './SettingRow.vue'
import StoredSecret from './StoredSecret.vue'

/** The secret of the cluster, generated here or copied from another node. A new one is shown once and never again. */
const [store, cluster, bridge] = [useSettings(), useCluster(), useBridge()]
const { t, messageText } = useText()
/** The new secret, to copy to the other nodes. */
const fresh = ref<string | null>(null)
/** The secret that the cluster gets if the user agrees. */
const offered = ref<string | null>(null)
const [isChanging, problem] = [ref(false), ref('')]
const has = computed(() => store.settings.cluster.hasSecret)
const note = computed(() =>
  t(has.value ? 'cluster.secretSet' : 'cluster.secretNote', { place: t(`cluster.${store.settings.cluster.keptIn}`) }),
)

/** A cluster that may exist must get the secret too, or it would shut this machine out. */
async function generate(): Promise<void> {
  const secret = newSecret()
  problem.value = ''
  if (has.value || cluster.view?.mode === 'redis') return void (offered.value = secret)
  await store.keepSecret({ secret })
  fresh.value = secret
}

async function rotate(secret: string): Promise<void> {
  isChanging.value = true
  problem.value = ''
  try {
    await store.settled()
    await bridge.invoke('cluster.changeOver', { secret })
    fresh.value = secret
    offered.value = null
    await store.load()
  } catch (error) {
    problem.value = messageText(asAppError(error))
  }
  isChanging.value = false
}
</script>

<template>
  <SettingRow v-if="fresh" :label="t('cluster.secret')" :note="note">
    <CopyField class="fresh" :text="fresh" :label="t('cluster.secret')" testid="fresh-secret" />
    <p class="dim fresh small">{{ t('cluster.freshSecret') }}</p>
  </SettingRow>
  <StoredSecret
    v-else
    v-slot="{ attempt }"
    name="secret"
    :is-set="has"
    :note="note"
    :placeholder="t('cluster.secretPaste')"
    testid="cluster-secret"
  >
    <CommandButton
      small
      data-testid="generate-secret"
      :subject="t('cluster.secret')"
      :label="t(has ? 'cluster.rotate' : 'cluster.generate')"
      @click="attempt(generate)"
    />
  </StoredSecret>
  <DialogBox
    v-if="offered"
    open
    :title="t('cluster.rotateTitle')"
    :width="520"
    @update:open="isChanging || (offered = null)"
  >
    <p>{{ t('cluster.rotateText') }}</p>
    <CopyField :text="offered" :label="t('cluster.secret')" testid="offered-secret" />
    <p v-if="problem" class="bad" role="alert">{{ problem }}</p>
    <div class="answers">
      <AppButton :disabled="isChanging" @click="offered = null">{{ t('environments.keep') }}</AppButton>
      <AppButton kind="stop" :disabled="isChanging" @click="rotate(offered)">{{ t('cluster.rotateNow') }}</AppButton>
    </div>
  </DialogBox>
</template>

<style scoped>
.fresh {
  flex-basis: 100%;
}
.small {
  font-size: 12px;
  line-height: 16px;
}
.answers {
  display: flex;
  justify-content: end;
  gap: 8px;
}
</style>
