import { registerHooks } from 'node:module'
import { dirname } from 'node:path'
import { getCallSites } from 'node:util'
import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/engine.ts'

/** Parts of `process` that affect other processes or load modules of Node. The permission model does not cover them. */
const OF_PROCESS = ['kill', '_kill', '_debugProcess', 'getBuiltinModule', '_linkedBinding', 'dlopen', 'execve']
/** Ways into the network that the engine does not control. */
const GLOBAL = ['fetch', 'WebSocket', 'EventSource', 'BroadcastChannel']
/** More than the frames of Node between an `import()` and its hook. */
const FRAMES = 32

let refusesImports = false

/**
 * Prepares this thread for untrusted code: globals that it does not need are removed, so that it reaches the network
 * only through the functions that it is given. Throws AppError `cannot-start` if the thread has more permissions than a
 * restricted process (restricted-process.ts).
 * @param readable the folders that the process was given to read.
 */
export function prepareForForeignCode(readable: readonly string[] = []): void {
  const rights = process.permission
  const hasRootFolder = readable.some((folder) => dirname(folder) === folder)
  const isRestricted =
    rights !== undefined &&
    (hasRootFolder || !rights.has('fs.read', '/any-other-file')) &&
    ['fs.write', 'child', 'worker', 'addon', 'ffi'].every((right) => !rights.has(right))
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
  if (!refusesImports) refuseImportsOfTexts()
  refusesImports = true
}

/**
 * Foreign code is compiled without `import()`. But what `eval` or `Function` compiles may import whatever their caller
 * may, and that can be a module of this program: a library that compiles templates, or any function that takes a callback.
 */
function refuseImportsOfTexts(): void {
  registerHooks({
    resolve(specifier, context, next) {
      const [, ...callers] = getCallSites(FRAMES)
      // Only code from a text has no name. `sourceURL` does not give it one here.
      if (callers.find(({ scriptName }) => !scriptName.startsWith('node:'))?.scriptName === '')
        throw Object.assign(new TypeError('import() is not available here.'), { code: 'ERR_ACCESS_DENIED' })
      return next(specifier, context)
    },
  })
}
