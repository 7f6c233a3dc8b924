<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useRouter } from 'vue-router'
import { INIT_CLUSTER, JOIN_WORKER, workerCommand } from '../../../shared/cluster/host-commands.ts'
import AppButton from '../components/AppButton.vue'
import CopyField from '../components/CopyField.vue'
import SwitchField from '../components/SwitchField.vue'
import { useMembership } from '../composables/use-membership.ts'
import { isLocalAddress } from '../labels/cluster-state.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { remember, remembered } from '../stores/remembered.ts'
import JoinCodeField from './JoinCodeField.vue'
import JoinedCluster from './JoinedCluster.vue'

/** How to add another machine: the commands to run there, and the field for the join code of their cluster. */
const cluster = useCluster()
const router = useRouter()
const { t } = useText()
const { membership, join, leave } = useMembership()
const joined = computed(() => membership.value?.joined ?? null)
const command = computed(() => cluster.view?.joinCommand ?? null)
const needsSentinels = computed(() => (cluster.view?.sentinels.alive ?? 0) === 0)
const notes = computed(() => [
  ...(command.value?.includes('--secret-file') ? [t('join.secret')] : []),
  ...(cluster.view?.joinVariables ? [t('join.login', { names: cluster.view.joinVariables.join(', ') })] : []),
  ...(isLocalAddress(cluster.view?.address ?? null) ? [t('join.localOnly')] : []),
])
/** Joining loads the page again, and further workers should get the same rights as the first. */
const CODE_KEY = 'stampede.workers-run-code'
const mayRunCode = ref(remembered(CODE_KEY) === 'true')
watch(mayRunCode, (may) => remember(CODE_KEY, String(may)))
const allowing = (text: string): string => workerCommand(text, mayRunCode.value)
const wantsField = ref(false)
const mayNeedCode = computed(() => joined.value?.inUse === false || cluster.view?.connected === false)

async function joinAgain(code: string): Promise<void> {
  await join(code)
  wantsField.value = false
}
</script>

<template>
  <div v-if="membership" class="body">
    <JoinedCluster v-if="joined" :joined="joined" :leave="leave" />
    <SwitchField v-model="mayRunCode" :label="t('join.mayRunCode')" :note="t('join.mayRunCodeNote')" />
    <template v-if="joined || command === JOIN_WORKER">
      <p>{{ t('join.further') }}</p>
      <CopyField :text="allowing(JOIN_WORKER)" :label="t('join.further')" testid="join-command" />
      <p class="dim">{{ t('join.showCode') }}</p>
    </template>
    <template v-else-if="command">
      <p>{{ t('join.worker') }}</p>
      <CopyField :text="allowing(command)" :label="t('join.worker')" testid="join-command" />
      <template v-if="needsSentinels && cluster.view?.sentinelCommand">
        <p>{{ t('join.sentinels') }}</p>
        <CopyField :text="cluster.view.sentinelCommand" :label="t('join.sentinels')" testid="sentinel-command" />
      </template>
      <p v-for="note in notes" :key="note" class="dim">{{ note }}</p>
    </template>
    <template v-else>
      <ol>
        <li>
          <p>{{ t('join.first') }}</p>
          <CopyField :text="allowing(INIT_CLUSTER)" :label="t('join.first')" />
        </li>
        <li>
          <p>{{ t('join.further') }}</p>
          <CopyField :text="allowing(JOIN_WORKER)" :label="t('join.further')" />
        </li>
        <li><JoinCodeField :label="t('join.code')" :join="join" /></li>
      </ol>
      <p class="dim">{{ t('join.stays') }}</p>
      <div class="own">
        <span class="dim">{{ t('join.ownRedis') }}</span>
        <AppButton small @click="router.push({ name: 'settings', query: { section: 'cluster' } })">
          {{ t('join.toSettings') }}
        </AppButton>
      </div>
    </template>
    <template v-if="(joined || command) && membership.source !== 'outside'">
      <JoinCodeField v-if="wantsField || (joined && mayNeedCode)" :label="t('join.newCode')" :join="joinAgain" />
      <AppButton v-else small @click="wantsField = true">{{ t('join.enterCode') }}</AppButton>
    </template>
  </div>
</template>

<style scoped>
.body {
  display: flex;
  flex-direction: column;
  align-items: stretch;
  gap: 8px;
  color: var(--text-2);
}
.body > :deep(.button) {
  align-self: flex-start;
}
ol {
  margin: 0;
  padding-left: 20px;
  list-style: decimal;
}
li + li {
  margin-top: 12px;
}
li > p {
  margin-bottom: 6px;
}
.body > .joined,
.body > p + .copy {
  margin-bottom: 4px;
}
.own {
  display: flex;
  justify-content: space-between;
  align-items: center;
  gap: 8px;
  padding-top: 10px;
  border-top: 1px solid var(--border);
}
.dim {
  font-size: 12px;
  line-height: 16px;
}
</style>
