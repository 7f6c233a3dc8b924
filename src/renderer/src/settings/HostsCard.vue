<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { typedHosts } from '../../../shared/task/request/typed-hosts.ts'
import AppButton from '../components/AppButton.vue'
import CardBox from '../components/CardBox.vue'
import IconButton from '../components/IconButton.vue'
import { useCommandItems } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'

/** Public hosts that may be load tested from this machine. */
const [store, notices] = [useSettings(), useNotices()]
const { t } = useText()
const text = computed({ get: () => store.typed['host'] ?? '', set: (now) => store.type('host', now || undefined) })
const save = (host: string, isAllowed: boolean): Promise<void> =>
  store.setHostAllowed(host, isAllowed).catch(notices.showError)

async function add(): Promise<void> {
  const hosts = typedHosts(text.value)
  if (hosts === null) return
  text.value = ''
  await Promise.all(hosts.map((host) => save(host, true)))
}

const field = useTemplateRef<HTMLElement>('field')
useCommandItems(() => [
  { label: t('settings.addHost'), run: () => (typedHosts(text.value) === null ? field.value?.focus() : void add()) },
  ...store.settings.allowedHosts.map((host) => ({
    label: t('settings.removeHost', { host }),
    run: () => void save(host, false),
  })),
])
</script>

<template>
  <CardBox :title="t('settings.hosts')">
    <p class="note">{{ t('settings.hostsNote') }}</p>
    <ul>
      <li v-for="host in store.settings.given?.allowedHosts?.value" :key="`given ${host}`">
        <span class="mono">{{ host }}</span>
        <small class="dim">{{ t('settings.given', { name: store.settings.given!.allowedHosts!.by }) }}</small>
      </li>
      <li v-for="host in store.settings.allowedHosts" :key="host">
        <span class="mono">{{ host }}</span>
        <IconButton icon="close" :label="t('settings.removeHost', { host })" @click="save(host, false)" />
      </li>
      <li>
        <input
          ref="field"
          v-model="text"
          class="text-box mono"
          type="text"
          spellcheck="false"
          autocomplete="off"
          :placeholder="t('settings.addHostExample')"
          :aria-label="t('settings.addHost')"
          data-testid="allow-host"
          @keydown.enter.prevent="add"
        />
        <AppButton small :disabled="typedHosts(text) === null" @click="add">{{ t('settings.addHost') }}</AppButton>
      </li>
    </ul>
  </CardBox>
</template>

<style scoped>
.note {
  padding: 4px 14px 10px;
  color: var(--text-2);
}
li {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 8px;
  min-height: 42px;
  padding: 0 14px;
  border-top: 1px solid var(--border);
}
input {
  flex: 1;
  height: 28px;
}
</style>
