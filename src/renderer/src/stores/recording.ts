import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { Input } from '../../../shared/contract/contract.ts'
import type { RecordingView, ValueChoice } from '../../../shared/contract/recording.ts'
import { useBridge } from './bridge.ts'
import { createReads } from './reads.ts'

/** The state of this node's site recording, from the visit in the browser until the task is saved. */
export const useRecording = defineStore('recording', () => {
  const bridge = useBridge()
  const view = shallowRef<RecordingView | null>(null)
  const loaded = ref(false)
  /** The id of a task that was imported earlier from the same HAR file. It is deleted when the recording is saved. */
  const replaced = ref<string | null>(null)
  /** The last address, to record the same site again. */
  const address = ref('')
  /** A HAR file is being read, which can take seconds. */
  const reading = ref(false)
  /** Accounts that were entered in the review, but not applied yet. */
  const typedAccounts = ref('')
  const reads = createReads()

  function listen(): () => void {
    return bridge.on('record:changed', (changed) => {
      reads.outdate()
      view.value = changed
    })
  }

  /** Shows the reply, unless an event has brought a newer state meanwhile. */
  async function show(reply: Promise<RecordingView | null>): Promise<void> {
    await reads.read(reply, (received) => (view.value = received))
    loaded.value = true
  }

  bridge.onReset?.(() => void show(bridge.invoke('record.get', {})).catch(() => undefined))

  async function read(text: string): Promise<void> {
    await show(bridge.invoke('record.read', { text }))
  }

  async function close(): Promise<void> {
    await bridge.invoke('record.close', {})
    reads.outdate()
    view.value = null
    replaced.value = null
    typedAccounts.value = ''
  }

  async function setAccounts(text: string): Promise<void> {
    await show(bridge.invoke('record.accounts', { text }))
    typedAccounts.value = ''
  }

  return {
    view,
    loaded,
    replaced,
    address,
    reading,
    typedAccounts,
    setAccounts,
    listen,
    read,
    close,
    load: () => show(bridge.invoke('record.get', {})),
    start: (input: Input<'record.start'>) => show(bridge.invoke('record.start', input)),
    stop: () => show(bridge.invoke('record.stop', {})),
    correlate: (input: Input<'record.correlate'>) => show(bridge.invoke('record.correlate', input)),
    choose: (id: string, as: ValueChoice) => show(bridge.invoke('record.choose', { id, as })),
    switchCheck: (id: string, isOn: boolean) => show(bridge.invoke('record.check', { id, isOn })),
    save: () => bridge.invoke('record.save', {}),
  }
})
