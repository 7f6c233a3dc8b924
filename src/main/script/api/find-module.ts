import type { CompiledScript } from '../compile/compiled-script.ts'
import { blocking } from '../waiting/current-wait.ts'
import { resolvePath, type GlobalSource } from './global-names.ts'
import { isBuiltInModule, loadModules } from './modules/registry.ts'
import type { SharedState } from './user/shared-state.ts'
import type { User } from './user/virtual-user.ts'

/** Returns `ModuleContext.findModule` for the users of a script. */
export function moduleFinder(
  { modules, unloadable = {} }: CompiledScript,
  { watcher }: GlobalSource,
): SharedState['findModule'] {
  return (context, specifier, from) => {
    const user = context as User
    const path = resolveModule(specifier, from)
    if (path === null)
      return user.shared.modules.has(specifier)
        ? null
        : blocking(
            user,
            user.block(() => addBuiltIn(user, specifier)),
          )
    const position = modules.findIndex(({ file }) => file === path)
    if (position >= 0) return position
    const reason = Object.hasOwn(unloadable, path) ? unloadable[path] : undefined
    if (reason === undefined) watcher?.needsModule(path)
    else watcher?.lacks(path)
    throw new Error(reason ?? `The module ${path} was not loaded when the script was read.`)
  }
}

async function addBuiltIn({ shared }: User, specifier: string): Promise<null> {
  shared.modules.set(specifier, (await loadModules([specifier])).get(specifier)!)
  return null
}

/**
 * Returns the path or URL of an imported module, or null for a module of k6 or of our own library. The message of the
 * error says why there is no such module.
 */
export function resolveModule(specifier: string, from: string): string | null {
  if (isBuiltInModule(specifier)) return null
  if (/^k6(\/|$)/.test(specifier)) throw new Error(`Scripts cannot use ${specifier} here.`)
  if (isRemote(specifier)) return specifier
  if (/^http:/i.test(specifier)) throw new Error(`${specifier} is not loaded, because it is not sent over https.`)
  if (isRemote(from)) return new URL(specifier, from).href
  if (/^(\.{1,2}\/|\/|file:|[a-z]:[\\/])/i.test(specifier)) return resolvePath(from, specifier)
  throw new Error(`There is no module ${specifier}. Packages of Node are not available; import a file by its path.`)
}

/** Whether a module is loaded from the web. */
export function isRemote(module: string): boolean {
  return /^https:\/\//i.test(module)
}
