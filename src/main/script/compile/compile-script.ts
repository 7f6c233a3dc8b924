import type { CompiledScript, ScriptSource } from './compiled-script.ts'
import { keepsValues } from './kept-values.ts'
import { missingExports } from './link-modules.ts'
import { globalVariables } from './print-globals.ts'
import { printModule, type Positions } from './print-module.ts'
import { computesRequire, loadModules } from './source-module.ts'
import { unreadRequests } from './unread-bodies.ts'
import { findWaits } from './waits.ts'

/**
 * Compiles a k6 script and its imports. In k6, `http.get()` returns when the response has arrived; Node can only wait
 * with `await`. So the compiled code checks after its calls whether it has to wait (see `../waiting`).
 * Throws an AppError `bad-input` if the script has errors.
 */
export function compileScript(entry: string, source: ScriptSource): CompiledScript {
  const unloadable = new Map<string, string>()
  const modules = loadModules(entry, source, unloadable)
  const waits = findWaits(modules)
  const builtIn = modules.flatMap(({ imports }) => [...imports.values()].filter((one) => typeof one === 'string'))
  const positions: Positions = new Map([...modules, ...new Set(builtIn)].map((module, position) => [module, position]))
  const variables = globalVariables(modules)
  const unread = unreadRequests(modules)
  return {
    modules: modules.map((module) => printModule(module, waits, positions, variables, unread)),
    unloadable: Object.fromEntries(unloadable),
    computesRequire: modules.some(computesRequire),
    keepsValues: keepsValues(modules),
    missingExports: missingExports(modules),
  }
}
