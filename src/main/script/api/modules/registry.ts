import { TranslatableError } from '../../../../shared/errors.ts'
import { msg } from '../../../../shared/messages/en/script.ts'
import { isLibraryModule, loadLibraryModule } from '../../library/library.ts'
import type { ModuleFactory } from '../../user-context.ts'
import { createHttp } from '../http/http-module.ts'
import { createWebSockets } from '../sockets/websockets-module.ts'
import { createWs } from '../sockets/ws-module.ts'
import { createModule } from '../user/create-module.ts'
import { Timers } from '../user/timers.ts'
import type { User } from '../user/virtual-user.ts'
import { createData } from './data.ts'
import { createExecution } from './execution.ts'
import { createK6 } from './k6.ts'
import { createMetrics } from './metrics.ts'

/** `k6/timers`. The functions are also global names. */
const createTimers = createModule<User>({
  setTimeout: (user, callback: unknown, ms?: unknown, ...args: unknown[]) =>
    timersOf(user).start(callback, ms, false, args),
  setInterval: (user, callback: unknown, ms?: unknown, ...args: unknown[]) =>
    timersOf(user).start(callback, ms, true, args),
  clearTimeout: (user, id: unknown) => user.timers?.clear(id),
  clearInterval: (user, id: unknown) => user.timers?.clear(id),
})

function timersOf(user: User): Timers {
  return (user.timers ??= new Timers(user))
}

/** `k6/browser`. Suites import it in files that their other tests share, so only its use is refused. */
const createBrowser: ModuleFactory = (context) => {
  const user = context as User
  const refuse = (): never => user.abort(user.describe(new TranslatableError(msg('compile.noBrowser'))))
  const methods = ['closeContext', 'context', 'isConnected', 'newContext', 'newPage', 'userAgent', 'version']
  const browser = Object.fromEntries(methods.map((name) => [name, refuse]))
  const exports = { browser, devices: {}, networkProfiles: {} }
  return { ...exports, default: exports }
}

const MODULES: Readonly<Record<string, ModuleFactory>> = {
  k6: createK6,
  'k6/browser': createBrowser,
  'k6/data': createData,
  'k6/execution': createExecution,
  'k6/http': createHttp,
  'k6/metrics': createMetrics,
  // This module exports only types.
  'k6/options': createModule({}),
  'k6/timers': createTimers,
  'k6/websockets': createWebSockets,
  'k6/experimental/websockets': createWebSockets,
  'k6/ws': createWs,
}

/** Modules that are loaded on demand, because few scripts need them. */
const LOADED_LATER: Readonly<Record<string, () => Promise<ModuleFactory>>> = {
  'k6/net/grpc': async () => (await import('../grpc/grpc-module.ts')).loadGrpc(),
}

/** Whether the specifier names a built-in module, as opposed to a file. */
export function isBuiltInModule(specifier: string): boolean {
  return Object.hasOwn(MODULES, specifier) || Object.hasOwn(LOADED_LATER, specifier) || isLibraryModule(specifier)
}

/** Loads the modules that the users of a thread need, by specifier. */
export async function loadModules(specifiers: Iterable<string>): Promise<Map<string, ModuleFactory>> {
  const modules = new Map(Object.entries(MODULES))
  for (const specifier of specifiers) {
    if (modules.has(specifier)) continue
    const load = LOADED_LATER[specifier]
    modules.set(specifier, await (load === undefined ? loadLibraryModule(specifier) : load()))
  }
  return modules
}
