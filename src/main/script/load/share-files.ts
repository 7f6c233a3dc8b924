import type { ScriptSpec } from '../../../shared/task/script.ts'

/** Moves large files to shared memory, so that threads get no copies. */
export function shareFiles({ localFiles = {} }: ScriptSpec): void {
  for (const [path, bytes] of Object.entries(localFiles)) {
    if (bytes.buffer instanceof SharedArrayBuffer) continue
    localFiles[path] = new Uint8Array(new SharedArrayBuffer(bytes.length))
    localFiles[path].set(bytes)
  }
}
