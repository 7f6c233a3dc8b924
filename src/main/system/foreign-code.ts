import { dirname } from 'node:path'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/engine.ts'

/** Parts of `process` that affect other processes or load modules of Node. The permission model does not cover them. */
const OF_PROCESS = ['kill', '_kill', '_debugProcess', 'getBuiltinModule', '_linkedBinding', 'dlopen', 'execve']
/** Ways into the network that the engine does not control. */
const GLOBAL = ['fetch', 'WebSocket', 'EventSource', 'BroadcastChannel']

/**
 * Prepares this thread for untrusted code: globals that it does not need are removed, so that it reaches the network
 * only through the functions that it is given. Throws AppError `cannot-start` if the thread has more permissions than a
 * restricted process (restricted-process.ts).
 * @param readable the folders that the process was given to read.
 */
export function prepareForForeignCode(readable: readonly string[] = []): void {
  const rights = process.permission
  const hasRootFolder = readable.some((folder) => dirname(folder) === folder)
  // `fs.read` needs a path here. Without one, Node 22.19 checks the working directory, which is always readable.
  const isRestricted =
    rights !== undefined &&
    (hasRootFolder || !rights.has('fs.read', '/any-other-file')) &&
    !loadsAddons() &&
    ['fs.write', 'child', 'worker'].every((right) => !rights.has(right))
  if (!isRestricted) throw new AppError('cannot-start', msg('script.unprotected'))
  for (const [owner, names] of [
    [process, OF_PROCESS],
    [globalThis, GLOBAL],
  ] as const)
    for (const name of names) {
      // Changing a property in place would make Node load the module behind it.
      Reflect.deleteProperty(owner, name)
      Object.defineProperty(owner, name, { value: undefined, writable: true, configurable: true })
    }
}

/** Tries it with a missing file, because `process.permission` does not know about --no-addons. */
function loadsAddons(): boolean {
  if (typeof process.dlopen !== 'function') return false // this thread is prepared already
  try {
    process.dlopen({ exports: {} }, `${process.execPath}/missing.node`)
    return true
  } catch (error) {
    return !['ERR_DLOPEN_DISABLED', 'ERR_ACCESS_DENIED'].includes((error as NodeJS.ErrnoException).code ?? '')
  }
}
