import { computed, isReactive, shallowReactive, watch, type ComputedRef } from 'vue'
import { isRecord } from '../../../shared/records.ts'
import { reuseEqual } from '../stores/reuse-equal.ts'
import { deepCopy } from './fields/deep-copy.ts'

const snapshots = new WeakMap<object, ComputedRef<unknown>>()

/**
 * A plain copy of a reactive form, which must not be changed. It is a new object after each change of the form. Only the
 * changed items of lists are copied again, so with hundreds of steps this is much cheaper than a deep watcher.
 */
export function snapshotOf<T>(form: T): T {
  if (!isRecord(form) || !isReactive(form)) return copyOf(form) as T
  const snapshot = snapshots.get(form) ?? computed(() => copyOf(form))
  snapshots.set(form, snapshot)
  return snapshot.value as T
}

function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(snapshotOf)
  return isRecord(value) ? Object.fromEntries(Object.keys(value).map((key) => [key, copyOf(value[key])])) : value
}

const MAX_EDITS = 200
/** Typing in one field is one edit, unless the user pauses for longer. */
const TYPING_PAUSE_MS = 1500

/**
 * Undo and redo of every change of a form. The states share what is equal in them.
 * @param fieldOf returns the text field that has the focus, or null.
 * @param remember returns a function that restores what is on the screen, so that the user sees what is undone.
 */
export function createEditHistory<Form extends object>(form: Form, fieldOf: () => unknown, remember: () => () => void) {
  type Entry = { state: Form; show: () => void }
  const [past, future] = [shallowReactive<Entry[]>([]), shallowReactive<Entry[]>([])]
  let state = snapshotOf(form)
  let typing: { field: unknown; at: number } | null = null

  function record(): void {
    const next = reuseEqual(state, snapshotOf(form))
    if (next === state) return
    const [field, at] = [fieldOf(), Date.now()]
    if (typing === null || typing.field !== field || at - typing.at > TYPING_PAUSE_MS)
      past.push({ state, show: remember() })
    if (past.length > MAX_EDITS) past.shift()
    typing = field === null ? null : { field, at }
    future.length = 0
    state = next
  }

  function restore(from: Entry[], to: Entry[]): void {
    record()
    const entry = from.pop()
    if (entry === undefined) return
    to.push({ ...entry, state })
    state = entry.state
    typing = null
    Object.assign(form, deepCopy(state))
    entry.show()
  }

  /** To be called when the form shows another task. @param before its state before an edit that was made elsewhere. */
  function clear(before?: Form): void {
    past.length = future.length = 0
    if (before !== undefined) past.push({ state: before, show: () => undefined })
    typing = null
    state = snapshotOf(form)
  }

  /** How many edits must be undone to reach a state; 0 if there is none. */
  function distanceTo(isWanted: (earlier: Form) => boolean): number {
    return past.toReversed().findIndex((entry) => isWanted(entry.state)) + 1
  }

  watch(() => snapshotOf(form), record)
  return {
    canUndo: computed(() => past.length > 0),
    canRedo: computed(() => future.length > 0),
    undo: () => restore(past, future),
    redo: () => restore(future, past),
    distanceTo,
    clear,
  }
}
