import { computed, isReactive, type ComputedRef } from 'vue'
import { isRecord } from '../../../shared/records.ts'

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
