import { defineStore } from 'pinia'
import { ref, shallowRef, watch, type Ref } from 'vue'
import type { Input } from '../../../shared/contract/contract.ts'
import type {
  PlanForm,
  RecordingView,
  RecordTarget,
  ReviewDraft,
  ValueChoice,
} from '../../../shared/contract/recording.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import { isSame } from '../../../shared/plain-input.ts'
import type { Task } from '../../../shared/task/task.ts'
import type { TransactionChoices } from '../../../shared/task/upkeep/merge-types.ts'
import { targetInQuery } from './record-target.ts'
import { useBridge } from './bridge.ts'
import { createReads } from './reads.ts'

/** The state of this node's site recording, from the visit in the browser until the task is saved. */
export const useRecording = defineStore('recording', () => {
  const bridge = useBridge()
  const view = shallowRef<RecordingView | null>(null)
  const loaded = ref(false)
  /** The last address, to record the same site again. */
  const address = ref('')
  /** A HAR file is being read, which can take seconds. */
  const reading = ref(false)
  const { forgetAccounts, ...accounts } = createAccounts((text) => show(bridge.invoke('record.accounts', { text })))
  const choices = createChoices(view, (change) => bridge.invoke('record.draft', change))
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
    forget()
  }

  async function save(input: Input<'record.save'>): Promise<Task> {
    const task = await bridge.invoke('record.save', input)
    forget()
    return task
  }

  function forget(): void {
    reads.outdate()
    view.value = null
    forgetAccounts()
  }

  return {
    view,
    loaded,
    address,
    reading,
    ...accounts,
    ...choices,
    listen,
    read,
    close,
    load: () => show(bridge.invoke('record.get', {})),
    start: (input: Input<'record.start'>) => show(bridge.invoke('record.start', input)),
    stop: () => show(bridge.invoke('record.stop', {})),
    correlate: (input: Input<'record.correlate'>) => show(bridge.invoke('record.correlate', input)),
    choose: (id: string, as: ValueChoice) => show(bridge.invoke('record.choose', { id, as })),
    switchCheck: (id: string, isOn: boolean) => show(bridge.invoke('record.check', { id, isOn })),
    switchStep: (step: number, isOn: boolean) => show(bridge.invoke('record.step', { step, isOn })),
    save,
  }
})

/** What the user has chosen at the end of the review. The node keeps it with the recording, for a reload. */
function createChoices(view: Ref<RecordingView | null>, send: (change: ReviewDraft) => Promise<unknown>) {
  const target = shallowRef(targetInQuery({}))
  /** The fields that the user has changed. The others show proposals. */
  const plan = ref<Partial<PlanForm>>({})
  const transactionChoices = shallowRef<TransactionChoices>({})
  /** The id of a task that was imported earlier from the same HAR file. It is deleted when the recording is saved. */
  const replaced = ref<string | null>(null)
  /** What the node has, as far as this screen knows. */
  let kept: ReviewDraft = {}
  let sending = Promise.resolve()

  const draft = (): ReviewDraft => ({
    plan: { ...plan.value },
    target: target.value,
    transactionChoices: transactionChoices.value,
    replaced: replaced.value,
  })

  /** Sends only what has changed, so that the fields of another tab stay. */
  async function sendChanges(): Promise<void> {
    const now = draft()
    if (view.value === null || isSame(now, kept)) return
    await send({ ...changesOf(now, kept), plan: changesOf(now.plan!, kept.plan ?? {}) })
    kept = now
  }

  /** Takes the fields of a recording that has appeared, or forgets those of one that is gone. */
  function adopt(): void {
    kept = view.value?.draft ?? {}
    if (view.value === null) return forgetChoices()
    plan.value = { ...plan.value, ...kept.plan }
    target.value = kept.target ?? target.value
    transactionChoices.value = kept.transactionChoices ?? transactionChoices.value
    replaced.value = kept.replaced ?? replaced.value
  }

  watch(() => view.value === null, adopt, { flush: 'sync' })
  // One at a time, so that the last keystroke arrives last. What could not be sent goes with the next change.
  watch([draft, () => view.value === null], () => (sending = sending.then(sendChanges).catch(() => undefined)))

  function aimAt(wanted: RecordTarget): void {
    target.value = wanted
    transactionChoices.value = {}
  }

  function forgetChoices(): void {
    plan.value = {}
    replaced.value = null
    transactionChoices.value = {}
  }

  return { target, plan, transactionChoices, replaced, aimAt }
}

function changesOf<T extends object>(now: T, before: T): Partial<T> {
  return Object.fromEntries(
    Object.entries(now).filter(([key, value]) => !isSame(value, before[key as keyof T])),
  ) as Partial<T>
}

function createAccounts(send: (text: string) => Promise<void>) {
  const typedAccounts = ref('')
  /** Why the typed accounts cannot be used. */
  const accountsError = shallowRef<AppError | null>(null)
  let applied = ''

  async function applyAccounts(): Promise<void> {
    const text = typedAccounts.value
    try {
      if (text !== applied) await send(text.trim() === '' ? '' : text)
      applied = text
      accountsError.value = null
    } catch (error) {
      accountsError.value = asAppError(error)
    }
  }

  /** Sets the accounts of a file, which replace the typed ones. */
  async function setAccounts(text: string): Promise<void> {
    await send(text)
    forgetAccounts()
  }

  function forgetAccounts(): void {
    typedAccounts.value = applied = ''
    accountsError.value = null
  }

  return { typedAccounts, accountsError, applyAccounts, setAccounts, forgetAccounts }
}
