<script setup lang="ts">
import { computed } from 'vue'
import { useRouter } from 'vue-router'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import CopyField from '../components/CopyField.vue'
import { isLocalAddress } from '../labels/cluster-state.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'

/** How to add another machine: the command to run there, or what this machine needs first. */
const cluster = useCluster()
const router = useRouter()
const { t } = useText()
const command = computed(() => cluster.view?.joinCommand ?? null)
const needsSentinels = computed(() => (cluster.view?.sentinels.alive ?? 0) === 0)
const notes = computed(() => [
  ...(command.value?.includes('--secret-file') ? [t('join.secret')] : []),
  ...(isLocalAddress(cluster.view?.address ?? null) ? [t('join.localOnly')] : []),
])
</script>

<template>
  <CardBox :title="t('join.title')">
    <div class="body">
      <template v-if="command">
        <p>{{ t('join.worker') }}</p>
        <CopyField :text="command" :label="t('join.worker')" testid="join-command" />
        <template v-if="needsSentinels && cluster.view?.sentinelCommand">
          <p>{{ t('join.sentinels') }}</p>
          <CopyField :text="cluster.view.sentinelCommand" :label="t('join.sentinels')" testid="sentinel-command" />
        </template>
        <p v-for="note in notes" :key="note" class="dim">{{ note }}</p>
      </template>
      <template v-else>
        <ol>
          <li>{{ t('join.startRedis') }}</li>
          <li>{{ t('join.connect') }}</li>
          <li>{{ t('join.runCommand') }}</li>
        </ol>
        <AppButton small @click="router.push({ name: 'settings', query: { section: 'cluster' } })">
          {{ t('join.toSettings') }}
        </AppButton>
      </template>
    </div>
  </CardBox>
</template>

<style scoped>
.body {
  display: flex;
  flex-direction: column;
  align-items: stretch;
  gap: 8px;
  padding: 6px 14px 14px;
  color: var(--text-2);
}
.body > :deep(.button) {
  align-self: flex-start;
}
ol {
  margin: 0;
  padding-left: 20px;
  list-style: decimal;
  line-height: 24px;
}
p + .copy {
  margin-bottom: 4px;
}
.dim {
  font-size: 12px;
  line-height: 16px;
}
</style>
