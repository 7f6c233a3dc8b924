import type { Language } from '../../../shared/messages/message.ts'
import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import type { Capabilities, Settings, SettingsChange } from '../../../shared/contract/contract.ts'
import { DEFAULT_SETTINGS } from '../../../shared/contract/default-settings.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import { useBridge } from './bridge.ts'
import { createReads } from './reads.ts'

/** The user's settings and the capabilities of this host. Changes are saved at once. */
export const useSettings = defineStore('settings', () => {
  const bridge = useBridge()
  const { settings, saved, read, change, settled } = createSavedSettings()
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
    await Promise.all([read(), refreshCapabilities()])
  }

  const hostChanges = new SerialQueue()
  /** Adds or removes an allowed host. The list is loaded first, because another window may have changed it. */
  function setHostAllowed(host: string, isAllowed: boolean): Promise<void> {
    return hostChanges.run(async () => {
      const others = (await bridge.invoke('settings.get', {})).allowedHosts.filter((other) => other !== host)
      await change({ allowedHosts: isAllowed ? [...others, host] : others })
    })
  }

  const capabilityReads = createReads()
  /** Loads the capabilities again, because the highest measured rate can rise with every run. */
  async function refreshCapabilities(): Promise<void> {
    await capabilityReads.read(bridge.invoke('app.capabilities', {}), (found) => (capabilities.value = found))
  }

  return {
    settings,
    saved,
    settled,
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

function createSavedSettings() {
  const bridge = useBridge()
  /** Includes the changes that are still being saved. */
  const settings = ref<Settings>(DEFAULT_SETTINGS)
  /** The settings as the backend last confirmed them. */
  const saved = shallowRef(DEFAULT_SETTINGS)
  const [reads, writes] = [createReads(), new SerialQueue()]
  /** The changes that are being saved, oldest first. */
  const unsaved: SettingsChange[] = []

  function show(confirmed = saved.value): void {
    saved.value = confirmed
    settings.value = unsaved.reduce<Settings>(changed, confirmed)
  }

  async function save(wanted: SettingsChange): Promise<void> {
    try {
      saved.value = await bridge.invoke('settings.set', wanted)
      reads.outdate()
    } finally {
      unsaved.shift()
      show()
    }
  }

  return {
    settings,
    saved,
    read: () => reads.read(bridge.invoke('settings.get', {}), show),
    /** Shows the new value at once, then saves it. If it is refused, the saved one is shown again. */
    change: (wanted: SettingsChange): Promise<void> => {
      unsaved.push(wanted)
      show()
      return writes.run(() => save(wanted))
    },
    /** Commands that use the settings wait for this, because the click on their button also saves the last field. */
    settled: (): Promise<unknown> => writes.settled(),
  }
}

function changed(settings: Settings, wanted: SettingsChange): Settings {
  const { password: _, secret: __, ...cluster } = wanted.cluster ?? {}
  return {
    ...settings,
    ...wanted,
    limits: { ...settings.limits, ...wanted.limits },
    retention: { ...settings.retention, ...wanted.retention },
    cluster: { ...settings.cluster, ...cluster },
  }
}
