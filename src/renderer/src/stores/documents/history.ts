import { shallowReactive, shallowRef, type ShallowRef } from 'vue'

const MAX_STEPS = 200
/** Typing in one field is one step, unless the user pauses for longer. */
const TYPING_PAUSE_MS = 1500

/** Where a change was made. */
export interface Place {
  /** The text field that has the focus. */
  field?: unknown
  /** What was on the screen, so that Undo can show it again. */
  view?: unknown
  /** Another window or program has made the change. */
  isOutside?: boolean
}

export interface Step<Value> extends Omit<Place, 'field'> {
  /** The value on the other side of the change. */
  value: Value
}

export type History<Value> = ReturnType<typeof createHistory<Value>>

/** A value with the steps of Undo and Redo. They are only in memory, because they can contain secrets. */
export function createHistory<Value>(first: Value) {
  const present: ShallowRef<Value> = shallowRef(first)
  const [past, future] = [shallowReactive<Step<Value>[]>([]), shallowReactive<Step<Value>[]>([])]
  let typing: { field: unknown; at: number } | null = null

  function add(next: Value, { field = null, ...place }: Place = {}): void {
    const at = Date.now()
    if (typing === null || typing.field !== field || at - typing.at > TYPING_PAUSE_MS)
      past.push({ ...place, value: present.value })
    if (past.length > MAX_STEPS) past.shift()
    future.length = 0
    typing = field === null ? null : { field, at }
    present.value = next
  }

  function move(from: Step<Value>[], to: Step<Value>[]): Step<Value> | undefined {
    const step = from.pop()
    if (step === undefined) return undefined
    to.push({ ...step, value: present.value })
    typing = null
    present.value = step.value
    return step
  }

  return { present, past, future, add, undo: () => move(past, future), redo: () => move(future, past) }
}
