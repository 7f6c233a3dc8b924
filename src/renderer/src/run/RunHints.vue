<script setup lang="ts">
import { computed } from 'vue'
import IconButton from '../components/IconButton.vue'
import { useText } from '../locales/use-text.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'

/** Tips after the first run. Each can be dismissed for good. */
const HINTS = ['cursor', 'rate', 'url'] as const
const props = defineProps<{ isDemo: boolean }>()
const settings = useSettings()
const notices = useNotices()
const { t } = useText()
const shown = computed(() =>
  HINTS.filter((hint) => (hint !== 'url' || props.isDemo) && !settings.settings.dismissedHints.includes(hint)),
)

function dismiss(hint: string): void {
  settings.change({ dismissedHints: [...settings.settings.dismissedHints, hint] }).catch(notices.showError)
}
</script>

<template>
  <ul v-if="shown.length > 0" class="hints">
    <li v-for="hint in shown" :key="hint">
      {{ t(`hint.${hint}`)
      }}<IconButton class="close" icon="close" :label="t('shell.dismiss')" @click="dismiss(hint)" />
    </li>
  </ul>
</template>

<style scoped>
.hints {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  flex: none;
}
li {
  display: flex;
  align-items: center;
  gap: 4px;
  min-height: 28px;
  padding: 0 2px 0 12px;
  border: 1px solid var(--border);
  border-radius: 14px;
  background: var(--surface);
  font-size: 12px;
  color: var(--text-2);
}
.close {
  flex: none;
  width: 24px;
  height: 24px;
}
</style>
