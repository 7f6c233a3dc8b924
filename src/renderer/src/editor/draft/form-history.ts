import { computed, isReactive, shallowReactive, shallowRef, watch, type ComputedRef } from 'vue'
import { isRecord } from '../../../../shared/records.ts'
import { reuseEqual } from '../../stores/reuse-equal.ts'
import { deepCopy } from '../fields/deep-copy.ts'

const snapshots = new WeakMap<object, ComputedRef<unknown>>()

/**
 * A plain copy of a reactive form, which must not be changed. It is a new object after each change of the form. Only the
 * changed items of lists are copied again, so with hundreds of steps this is much cheaper than a deep watcher.
 */
export function snapshotOf<T>(form: T): T {
  if (!isRecord(form) || !isReactive(form)) return copyOf(form) as T
  const snapshot = snapshots.getOrInsertComputed(form, () => computed(() => copyOf(form)))
  return snapshot.value as T
}

function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(snapshotOf)
  return isRecord(value) ? Object.fromEntries(Object.keys(value).map((key) => [key, copyOf(value[key])])) : value
}

const MAX_EDITS = 200
/** Typing in one field is one edit, unless the user pauses for longer. */
const TYPING_PAUSE_MS = 1500

export interface Edit<Form, View> {
  /** The form on the other side of the edit. */
  state: Form
  /** What was on the screen. Missing if the edit was not made in the form. */
  view?: View
  isOutside?: boolean
}

/** Plain data, so it can outlive the screen. The states share what is equal in them. */
export interface Edits<Form, View> {
  past: Edit<Form, View>[]
  future: Edit<Form, View>[]
  state: Form
}

export function noEdits<Form, View>(state: Form): Edits<Form, View> {
  return { past: shallowReactive([]), future: shallowReactive([]), state }
}

/** Adds an edit that has led from `edit.state` to `next`. */
export function addEdit<Form, View>(edits: Edits<Form, View>, edit: Edit<Form, View>, next: Form): void {
  edits.past.push(edit)
  if (edits.past.length > MAX_EDITS) edits.past.shift()
  edits.future.length = 0
  edits.state = next
}

/**
 * Undo and redo of every change of a form.
 * @param fieldOf returns the text field that has the focus, or null.
 * @param viewOf returns what is on the screen.
 * @param show is called after Undo and Redo, so that the user sees what has changed.
 */
export function createEditHistory<Form extends object, View>(
  form: Form,
  fieldOf: () => unknown,
  viewOf: () => View,
  show?: (edit: Edit<Form, View>, isUndone: boolean) => void,
) {
  const current = shallowRef(noEdits<Form, View>(snapshotOf(form)))
  let typing: { field: unknown; at: number } | null = null

  function record(): void {
    const edits = current.value
    const next = reuseEqual(edits.state, snapshotOf(form))
    if (next === edits.state) return
    const [field, at] = [fieldOf(), Date.now()]
    if (typing !== null && typing.field === field && at - typing.at <= TYPING_PAUSE_MS) edits.state = next
    else addEdit(edits, { state: edits.state, view: viewOf() }, next)
    typing = field === null ? null : { field, at }
  }

  function restore(from: 'past' | 'future', to: 'past' | 'future'): void {
    record()
    const edits = current.value
    const edit = edits[from].pop()
    if (edit === undefined) return
    edits[to].push({ ...edit, state: edits.state })
    edits.state = edit.state
    typing = null
    Object.assign(form, deepCopy(edit.state))
    show?.(edit, from === 'past')
  }

  /** To be called when a task has been loaded into the form, with the edits that it has had so far. */
  function resume(edits: Edits<Form, View>): void {
    edits.state = reuseEqual(edits.state, snapshotOf(form))
    current.value = edits
    typing = null
  }

  /** How many edits must be undone to reach a state; 0 if there is none. */
  function distanceTo(isWanted: (earlier: Form) => boolean): number {
    return current.value.past.toReversed().findIndex((edit) => isWanted(edit.state)) + 1
  }

  watch(() => snapshotOf(form), record)
  return {
    canUndo: computed(() => current.value.past.length > 0),
    canRedo: computed(() => current.value.future.length > 0),
    undo: () => restore('past', 'future'),
    redo: () => restore('future', 'past'),
    distanceTo,
    resume,
  }
}
