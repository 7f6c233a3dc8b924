import type { Language } from '../../../shared/messages/message.ts'
import { defineStore } from 'pinia'
import { computed, onScopeDispose, ref } from 'vue'
import type { Capabilities, ClusterSettingsChange, SettingsChange } from '../../../shared/contract/contract.ts'
import { defined } from '../../../shared/records.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import { useBridge } from './bridge.ts'
import { createReads } from './reads.ts'
import { fieldsOf, openSettings, withFields } from './settings-document.ts'

/** The user's settings and the capabilities of this host. Changes are saved at once. */
export const useSettings = defineStore('settings', () => {
  const bridge = useBridge()
  const { settings, read, save, ...editing } = useEditedSettings()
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

  /** A lost connection is reported by its own banner. */
  const listen = (): (() => void) => bridge.on('settings:changed', () => void read().catch(() => undefined))

  function setHostAllowed(host: string, isAllowed: boolean): Promise<void> {
    const others = settings.value.allowedHosts.filter((other) => other !== host)
    return editing.change({ allowedHosts: isAllowed ? [...others, host] : others })
  }

  const secretChanges = new SerialQueue()
  /** Stores or removes a secret. It is no part of the document, so that no draft holds it. */
  function keepSecret(cluster: Pick<ClusterSettingsChange, 'password' | 'secret'>): Promise<void> {
    return secretChanges.run(() => bridge.invoke('settings.set', { cluster }).then(read))
  }

  const capabilityReads = createReads()
  /** Loads the capabilities again, because the highest measured rate can rise with every run. */
  async function refreshCapabilities(): Promise<void> {
    await capabilityReads.read(bridge.invoke('app.capabilities', {}), (found) => (capabilities.value = found))
  }

  return {
    settings,
    ...editing,
    /** Commands that use the settings wait for this, because the click on their button also saves the last field. */
    settled: (): Promise<unknown> => Promise.allSettled([save(), secretChanges.settled()]),
    offer,
    capabilities,
    theme,
    language,
    systemDark,
    systemLanguage,
    load,
    listen,
    keepSecret,
    setHostAllowed,
    refreshCapabilities,
  }
})

function useEditedSettings() {
  const bridge = useBridge()
  const { edited, saved } = openSettings(bridge)
  const isOpen = ref(false)
  onScopeDispose(() => edited.close())
  const typed = computed(() => edited.value.typed)
  /** Typing changes the document, but not this. */
  const fields = computed(() => edited.value.fields)

  async function read(): Promise<void> {
    await edited.refresh()
    if (isOpen.value) return
    isOpen.value = true
    // The way from the defaults to the stored settings is no step of Undo.
    edited.steps.past.length = 0
    if (!(await edited.resumeDraft())) return
    // Only a draft without its base cannot be merged.
    if (edited.state === 'conflict') edited.discard()
    await save()
  }

  /** If the store refuses the fields, its own are shown again. */
  async function save(paths = Object.keys(fields.value)): Promise<void> {
    try {
      await edited.save()
    } catch (error) {
      const stored = Object.fromEntries(paths.map((path) => [path, edited.base.value.fields[path]]))
      edited.change({ ...edited.value, fields: { ...fields.value, ...stored } })
      throw error
    }
  }

  /** Passes the steps in which a text was typed and not yet in force. */
  function step(move: () => unknown): Promise<void> {
    const before = typed.value
    while (move() !== undefined) if (Object.keys(typed.value).every((path) => path in before)) break
    return save()
  }

  return {
    /** Includes the changes that are still being saved. */
    settings: computed(() => withFields(saved.value, fields.value)),
    saved,
    typed,
    read,
    save,
    canUndo: computed(() => isOpen.value && edited.steps.past.length > 0),
    canRedo: computed(() => edited.steps.future.length > 0),
    undo: () => step(() => edited.undo()),
    redo: () => step(() => edited.redo()),
    /** Shows the new values at once, then saves them. Secrets go through `keepSecret`. */
    change(wanted: SettingsChange): Promise<void> {
      edited.change({ ...edited.value, fields: { ...fields.value, ...fieldsOf(wanted) } })
      return save(Object.keys(fieldsOf(wanted)))
    },
    /** Keeps the text of a field as a draft; undefined drops it. */
    type(path: string, text: string | undefined): void {
      const all = defined<Record<string, string>>({ ...typed.value, [path]: text })
      edited.change({ ...edited.value, typed: all }, { field: text === undefined ? null : path })
    },
  }
}
