import { isLibraryModule, loadLibraryModule } from '../../library/library.ts'
import type { ModuleFactory } from '../../user-context.ts'
import { createHttp } from '../http/http-module.ts'
import { createWebSockets } from '../sockets/websockets-module.ts'
import { createWs } from '../sockets/ws-module.ts'
import { createModule } from '../user/create-module.ts'
import { createBrowser } from './browser.ts'
import { createData } from './data.ts'
import { createExecution } from './execution.ts'
import { createK6 } from './k6.ts'
import { createMetrics } from './metrics.ts'
import { createTimers } from './timers.ts'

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
