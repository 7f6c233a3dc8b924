import { computed, isReactive, onScopeDispose, watch, type ComputedRef } from 'vue'
import { isRecord } from '../../../../shared/records.ts'
import type { EditedDocument } from './document.ts'
import { isEqual } from './merge.ts'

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

export interface FormOptions {
  /** What is on the screen. The steps of Undo hold it. */
  viewOf?: () => unknown
  /** The text field that has the focus, or null. Typing in it is one step of Undo. */
  fieldOf?: () => unknown
  /** Called when the document has changed the form, with the names of the changed fields, or null for another document. */
  onShow?: (changed: string[] | null) => void
}

/** Keeps a reactive form and a document equal. Each change of the form is a change of the document. */
export function editInForm<Value extends object>(
  form: Value,
  documentOf: () => EditedDocument<Value> | null,
  { viewOf, fieldOf = focusedField, onShow }: FormOptions = {},
): void {
  let shown: EditedDocument<Value> | null = null
  let seen = snapshotOf(form)

  function report(): void {
    if (seen === snapshotOf(form)) return
    seen = snapshotOf(form)
    shown?.change(seen, { field: fieldOf(), view: viewOf?.() })
  }

  function leave(): void {
    report()
    if (shown?.beforeUse === report) shown.beforeUse = null
  }

  function show(next: EditedDocument<Value> | null): void {
    const isOther = next !== shown
    if (isOther) leave()
    shown = next
    if (next === null) return
    next.beforeUse = report
    const [fields, value, now] = [form, next.value, snapshotOf(form)] as Record<string, unknown>[]
    const changed = Object.keys({ ...now, ...value }).filter((key) => isOther || !isEqual(now![key], value![key]))
    if (changed.length === 0) return
    for (const key of changed) fields![key] = copyOf(value![key])
    seen = snapshotOf(form)
    onShow?.(isOther ? null : changed)
  }

  watch(() => snapshotOf(form), report)
  watch([documentOf, () => documentOf()?.value], ([next]) => show(next), { flush: 'sync', immediate: true })
  onScopeDispose(leave, true)
}

function focusedField(): Element | null {
  const field = (globalThis as Partial<typeof globalThis>).document?.activeElement
  return field?.matches('input, textarea, [contenteditable]') ? field : null
}
