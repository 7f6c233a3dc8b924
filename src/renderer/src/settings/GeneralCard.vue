<script setup lang="ts">
import { computed } from 'vue'
import CardBox from '../components/CardBox.vue'
import SegmentedControl from '../components/SegmentedControl.vue'
import SwitchField from '../components/SwitchField.vue'
import { useAppearance } from '../composables/use-appearance.ts'
import { useText } from '../locales/use-text.ts'
import { useCluster } from '../stores/cluster.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import SettingRow from './SettingRow.vue'

/** Language, theme, and settings that only the desktop app has. */
const [store, notices] = [useSettings(), useNotices()]
const { t } = useText()
const { language, languages, theme, themes } = useAppearance()
const [notifications, keepAwake] = [desktopSetting('notifications'), desktopSetting('keepAwake')]
const cluster = useCluster()
/** Until the user has chosen, the node knows what applies. */
const sharesLoad = computed({
  get: () => store.settings.sharesLoad ?? cluster.nodes.some(({ isThis, info }) => isThis && info.ownRunsOnly !== true),
  set: (on) => void store.change({ sharesLoad: on }).catch(notices.showError),
})

function desktopSetting(name: 'notifications' | 'keepAwake') {
  return computed({
    get: () => store.settings[name],
    set: (on) => void store.change({ [name]: on }).catch(notices.showError),
  })
}
</script>

<template>
  <CardBox :title="t('settings.general')">
    <SettingRow :label="t('settings.language')">
      <SegmentedControl v-model="language" :options="languages" :label="t('settings.language')" />
    </SettingRow>
    <SettingRow :label="t('settings.theme')">
      <SegmentedControl v-model="theme" :options="themes" :label="t('settings.theme')" />
    </SettingRow>
    <template v-if="store.capabilities?.host === 'desktop'">
      <div class="switches">
        <SwitchField
          v-model="notifications"
          :label="t('settings.notifications')"
          :note="t('settings.notificationsNote')"
          data-testid="setting-notifications"
        />
        <SwitchField
          v-model="keepAwake"
          :label="t('settings.keepAwake')"
          :note="t('settings.keepAwakeNote')"
          data-testid="setting-keep-awake"
        />
        <SwitchField
          v-if="cluster.view?.mode === 'redis'"
          v-model="sharesLoad"
          :label="t('settings.sharesLoad')"
          :note="t('settings.sharesLoadNote')"
          data-testid="setting-shares-load"
        />
      </div>
    </template>
  </CardBox>
</template>

<style scoped>
.switches {
  display: flex;
  flex-direction: column;
  gap: 12px;
  padding: 12px 14px;
  border-top: 1px solid var(--border);
}
</style>
