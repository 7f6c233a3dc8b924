import type { Language } from '../../../shared/messages/message.ts'
import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import type { Capabilities, Settings, SettingsChange } from '../../../shared/contract/contract.ts'
import { DEFAULT_SETTINGS } from '../../../shared/contract/default-settings.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import { useBridge } from './bridge.ts'

/** The user's settings and the capabilities of this host. Changes are saved at once. */
export const useSettings = defineStore('settings', () => {
  const bridge = useBridge()
  const settings = ref<Settings>(DEFAULT_SETTINGS)
  /** The settings as the backend last confirmed them. */
  let saved = DEFAULT_SETTINGS
  const capabilities = ref<Capabilities | null>(null)
  /** A cluster that a link asks to join. Nothing changes until the user agrees. */
  const offer = ref<{ address: string; namespace: string } | null>(null)
  const systemDark = ref(true)
  const systemLanguage = ref('en')

  const theme = computed<'dark' | 'light'>(() => {
    if (settings.value.theme !== 'system') return settings.value.theme
    return systemDark.value ? 'dark' : 'light'
  })
  const language = computed<Language>(() => {
    const wanted = settings.value.language === 'system' ? systemLanguage.value : settings.value.language
    return wanted.toLowerCase().startsWith('zh') ? 'zh-CN' : 'en'
  })

  async function load(): Promise<void> {
    const [loaded, able] = await Promise.all([bridge.invoke('settings.get', {}), bridge.invoke('app.capabilities', {})])
    settings.value = saved = loaded
    capabilities.value = able
  }

  /** Shows the new value at once, then saves it. If it is refused, the saved one is shown again. */
  async function change(wanted: SettingsChange): Promise<void> {
    const { password: _, secret: __, ...cluster } = wanted.cluster ?? {}
    settings.value = {
      ...settings.value,
      ...wanted,
      limits: { ...settings.value.limits, ...wanted.limits },
      retention: { ...settings.value.retention, ...wanted.retention },
      cluster: { ...settings.value.cluster, ...cluster },
    }
    try {
      saved = await bridge.invoke('settings.set', wanted)
    } finally {
      settings.value = saved
    }
  }

  const hostChanges = new SerialQueue()
  /** Adds or removes an allowed host. The list is loaded first, because another window may have changed it. */
  function setHostAllowed(host: string, isAllowed: boolean): Promise<void> {
    return hostChanges.run(async () => {
      const others = (await bridge.invoke('settings.get', {})).allowedHosts.filter((other) => other !== host)
      await change({ allowedHosts: isAllowed ? [...others, host] : others })
    })
  }

  /** Loads the capabilities again, because the highest measured rate can rise with every run. */
  async function refreshCapabilities(): Promise<void> {
    capabilities.value = await bridge.invoke('app.capabilities', {})
  }

  return {
    settings,
    offer,
    capabilities,
    theme,
    language,
    systemDark,
    systemLanguage,
    load,
    change,
    setHostAllowed,
    refreshCapabilities,
  }
})
