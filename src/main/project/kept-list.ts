import { readFileSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { crc32 } from 'node:zlib'
import type { TaskSpec } from '../../shared/task/task.ts'
import { writeAtomically } from './folder-files.ts'
import { recordPath } from './folder-record.ts'

/** What the list needs of a task file. */
export interface KeptTask {
  /** Changes with everything from which `listed` follows. */
  key: string
  uses: string[]
  /** Masked, and without large parts. */
  listed: TaskSpec
}

/** Fewer files are parsed in a moment. */
export const MIN_KEPT = 50

/**
 * The list of a large folder as it was when that was last opened, in the data folder. Parsing and checking a task
 * takes some milliseconds, and so seconds for a thousand. If the file is missing or damaged, they are parsed again.
 */
export class KeptList {
  readonly #dataDir: string
  readonly #path: string
  readonly #former: ReadonlyMap<string, KeptTask>
  readonly #present = new Map<string, KeptTask>()

  constructor(dataDir: string, root: string) {
    this.#dataDir = dataDir
    this.#path = `${recordPath(root)}.list`
    this.#former = readList(join(dataDir, this.#path))
  }

  /** @param keyOf the key that the file has now, if it uses these files. */
  find(path: string, keyOf: (uses: string[]) => string): KeptTask | undefined {
    const task = this.#former.get(path)
    if (task === undefined || task.key !== keyOf(task.uses)) return undefined
    this.add(path, task)
    return task
  }

  add(path: string, task: KeptTask): void {
    this.#present.set(path, task)
  }

  /** Replaces the file with the tasks that were found or added. */
  save(): void {
    const [former, present] = [this.#former, this.#present]
    if (present.size < MIN_KEPT) return rmSync(join(this.#dataDir, this.#path), { force: true })
    if (former.size === present.size && present.entries().every(([path, task]) => former.get(path) === task)) return
    const content = serialize(present)
    const sum = Buffer.alloc(4)
    sum.writeUInt32BE(crc32(content))
    writeAtomically(realpathSync.native(this.#dataDir), this.#path, Buffer.concat([sum, content]), 0o600)
  }
}

function readList(path: string): Map<string, KeptTask> {
  try {
    const bytes = readFileSync(path)
    const content = bytes.subarray(4)
    if (bytes.readUInt32BE() === crc32(content)) return deserialize(content) as Map<string, KeptTask>
  } catch {
    // The files are parsed instead.
  }
  return new Map()
}
