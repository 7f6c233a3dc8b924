import { isRecord } from '../../../../shared/records.ts'
import { MASK } from '../../../../shared/task/masking.ts'

/** The unsaved values of documents in the browser's storage. Each open document has a slot, so no tab overwrites another. */

export interface StoredDraft<Value> {
  value: Value
  /** What the edit began from. Missing if it is not known. */
  base?: Value
  /** Null for a new document. */
  version: string | null
  /** The user had typed secrets, which the draft does not have. */
  lacksSecrets?: boolean
  /** The paths of their fields. These stay empty, because the stored secret was typed for something else. */
  emptied?: string[][]
}

interface LeftOut {
  line: string
  path: string[]
  /** Nothing is left of the field. */
  isEmptied: boolean
}

const prefixOf = (key: string): string => `stampede.draft.4.${key}#`

/** Whether any tab has unsaved changes of this document. */
export function hasDrafts(key: string): boolean {
  try {
    return slotsOf(localStorage, key).length > 0
  } catch {
    return false
  }
}

export type DraftSlot<Value> = ReturnType<typeof createDraftSlot<Value>>

/** A browser may refuse to store anything. Then nothing is found, and `keep` returns false. */
export function createDraftSlot<Value>() {
  const [shared, ofTab] = [attempt(() => localStorage), attempt(() => sessionStorage)]
  const id = crypto.getRandomValues(new Uint32Array(2)).join('-')
  let used: { key: string; name: string; release: () => void } | null = null

  /** The draft that this tab had before a reload, or else the newest one that no open tab has. `keep` takes it over. */
  async function find(key: string): Promise<StoredDraft<Value> | null> {
    const names = attempt(() => slotsOf(shared!, key)) ?? []
    const own = names.filter((name) => name === attempt(() => ofTab!.getItem(prefixOf(key))))
    const [newest] = (own.length > 0 ? own : await abandoned(names))
      .flatMap((name) => attempt(() => ({ name, draft: parsed<Value>(shared!.getItem(name)) })) ?? [])
      .sort((one, other) => other.draft.at - one.draft.at)
    if (newest === undefined) return null
    used = { key, name: newest.name, release: () => undefined }
    return newest.draft
  }

  function keep(key: string, { base, ...draft }: StoredDraft<Value>): boolean {
    const name = prefixOf(key) + id
    if (used?.name !== name) {
      remove()
      used = { key, name, release: hold(name) }
      attempt(() => ofTab!.setItem(prefixOf(key), name))
    }
    const stores = (parts: object): boolean =>
      attempt(() => shared!.setItem(name, JSON.stringify({ ...parts, at: Date.now() }))) !== null
    // The base is needed only for a merge, so it gives way in a full storage.
    return stores({ ...draft, base }) || stores(draft)
  }

  function remove(): void {
    if (used !== null) attempt(() => shared!.removeItem(used!.name))
    release()
  }

  /** Leaves the draft to whoever opens the document next. */
  function release(): void {
    used?.release()
    used = null
  }

  return { find, keep, remove, release }
}

function slotsOf(storage: Storage, key: string): string[] {
  return Array.from({ length: storage.length }, (_, i) => storage.key(i) ?? '').filter((name) =>
    name.startsWith(prefixOf(key)),
  )
}

function parsed<Value>(json: string | null): StoredDraft<Value> & { at: number } {
  const draft = JSON.parse(json ?? '') as StoredDraft<Value> & { at: number }
  if (draft.value === undefined) throw new Error('This is not a draft.')
  return draft
}

/** Locks end with their page, even in a crash. Pages that are served over plain HTTP from another machine have none. */
const locks = (): LockManager | undefined => (navigator as Partial<Navigator>).locks

function hold(name: string): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  void locks()?.request(name, () => promise)
  return resolve
}

async function abandoned(names: string[]): Promise<string[]> {
  const { held = [] } = (names.length > 0 && (await locks()?.query())) || {}
  return names.filter((name) => !held.some((lock) => lock.name === name))
}

function attempt<T>(work: () => T): T | null {
  try {
    return work()
  } catch {
    return null
  }
}

/**
 * The lines of text in a value that its copy without secrets does not have, apart from masks.
 * @param known another value. The parts that it shares are skipped.
 */
export function partsLeftOut(value: unknown, without: unknown, known?: unknown, path: string[] = []): LeftOut[] {
  if (value === without || value === known) return []
  if (typeof value === 'string') {
    const kept = new Set(typeof without === 'string' ? without.split('\n') : [])
    const lines = value.split('\n').filter((line) => line !== '' && !kept.has(line) && !line.includes(MASK))
    return lines.map((line) => ({ line, path, isEmptied: without === '' || without === undefined }))
  }
  if (!isRecord(value) && !Array.isArray(value)) return []
  const [kept, shared] = [without, known] as (Record<string, unknown> | null | undefined)[]
  return Object.entries(value).flatMap(([key, part]) => partsLeftOut(part, kept?.[key], shared?.[key], [...path, key]))
}

/** A copy of `value` that has the field of `draft` at a path. */
export function withFieldOf<Value>(value: Value, draft: unknown, [key, ...path]: readonly string[]): Value {
  if (key === undefined) return draft as Value
  if (typeof value !== 'object' || value === null || typeof draft !== 'object' || draft === null) return value
  const field = withFieldOf((value as Record<string, unknown>)[key], (draft as Record<string, unknown>)[key], path)
  return Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [key]: field }) as Value
}
