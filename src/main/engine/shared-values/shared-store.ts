import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'
import type { SharedEntries, SharedValue } from '../../../shared/task/values/shared-values.ts'
import { MemoryMap } from './memory-map.ts'

export const MAX_SHARED_MIB = 4
const KEY = 'stampede.sharedValues'
/** Bits for the kinds of scenarios that have begun in a process. */
const [SPREAD, ONLY_HERE] = [1, 2]

type Memory = Record<'values' | 'begun', SharedArrayBuffer>

/** Null for a value that was removed. */
export type SharedChanges = [name: string, value: SharedValue | null][]

/** The values of `pm.shared` as one thread sees them. */
export class SharedStore {
  static #ofProcess: SharedStore | undefined
  readonly values: MemoryMap<SharedValue>
  readonly #begun: Int32Array

  /** A restricted process executes only one run. Its main thread must call this before it starts the others. */
  static ofProcess(): SharedStore {
    if (getEnvironmentData(KEY) === undefined) setEnvironmentData(KEY, newMemory())
    return (SharedStore.#ofProcess ??= new SharedStore([], getEnvironmentData(KEY) as Memory))
  }

  constructor(entries: SharedEntries = [], memory: Memory = newMemory()) {
    this.values = new MemoryMap(memory.values)
    this.#begun = new Int32Array(memory.begun)
    for (const entry of entries) this.values.set(...entry)
  }

  /** Whether other machines send all scenarios of this process too, whose users would miss a change. */
  get isFrozen(): boolean {
    return Atomics.load(this.#begun, 0) === SPREAD
  }

  /** Call it when a scenario begins. */
  begin(isSpread: boolean): void {
    Atomics.or(this.#begun, 0, isSpread ? SPREAD : ONLY_HERE)
  }
}

/** It takes no room until it is written to. */
function newMemory(): Memory {
  return { values: MemoryMap.memory(MAX_SHARED_MIB * 2 ** 20), begun: new SharedArrayBuffer(4) }
}
