<script setup lang="ts">
import { computed } from 'vue'
import { bytes } from '../../../shared/format.ts'
import { MOST } from '../../../shared/contract/default-settings.ts'
import AppButton from '../components/AppButton.vue'
import CommandButton from '../components/CommandButton.vue'
import CardBox from '../components/CardBox.vue'
import { useCopy } from '../composables/export-text.ts'
import { useCommandItem } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'
import SettingRow from './SettingRow.vue'
import CountSetting from './CountSetting.vue'

/** Where this machine stores tasks and runs, and how many runs it keeps. */
const store = useSettings()
const [copy, command] = [useCopy(), useCommandItem()]
const { t } = useText()
const kept = computed(() => store.settings.retention)
const data = computed(() => store.capabilities?.data ?? null)
/** Only the desktop app can open the folder. A browser may show the console of another machine. */
const desktop = window.stampede
</script>

<template>
  <CardBox :title="t('retention.title')" :sub="t('retention.sub')">
    <SettingRow v-if="data" :label="t('retention.folder')" :note="t('retention.size', { size: bytes(data.bytes) })">
      <span class="mono path truncate" :title="data.folder" data-testid="data-folder">{{ data.folder }}</span>
      <AppButton v-if="desktop" small data-testid="show-data" @click="desktop.showData()">
        {{ t('retention.open') }}
      </AppButton>
      <CommandButton
        v-else
        small
        :subject="command('show-data').label"
        :label="t('retention.copy')"
        @click="copy(data.folder)"
      />
    </SettingRow>
    <CountSetting
      :label="t('retention.runs')"
      :note="t('retention.runsNote')"
      path="retention.runs"
      :value="kept.runs"
      :most="MOST.runs"
      placeholder="–"
      testid="retention-runs"
    />
    <CountSetting
      :label="t('retention.days')"
      :note="t('retention.daysNote')"
      path="retention.days"
      :value="kept.days"
      :most="MOST.days"
      placeholder="–"
      testid="retention-days"
    />
    <CountSetting
      :label="t('retention.megabytes')"
      :note="t('retention.megabytesNote')"
      path="retention.megabytes"
      :value="kept.megabytes"
      :most="MOST.megabytes"
      placeholder="–"
      testid="retention-megabytes"
    />
  </CardBox>
</template>

<style scoped>
.path {
  flex: 1;
  min-width: 0;
  text-align: right;
  font-size: 12px;
  color: var(--text-2);
}
</style>
