import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/compile.ts'
import type { CompiledScript, ScriptSource } from './compiled-script.ts'
import { followValues, type FlowOptions } from './flow.ts'
import { globalVariables } from './print-globals.ts'
import { printModule, type Positions } from './print-module.ts'
import { refusedCalls } from './refusals.ts'
import { followSkipped } from './skipped-functions.ts'
import { loadModules, type SourceModule } from './source-module.ts'
import { TooComplexError } from './values.ts'
import { findWaits, type Waits } from './waits.ts'

/** Step limit for the first attempt at the analysis. Typical scripts need a tenth of it. */
const QUICK_STEPS = 300_000

/**
 * Compiles a k6 script and its imports. In k6, `http.get()` returns when the response has arrived; Node can only wait
 * with `await`. So the compiler finds all calls that can wait, awaits them, and makes the functions around them async.
 * Throws an AppError `bad-input` if the script has errors, or waits where JavaScript cannot.
 * @param analysis chooses the kind of analysis, which normally depends on the size of the script.
 */
export function compileScript(entry: string, source: ScriptSource, analysis?: FlowOptions): CompiledScript {
  const modules = loadModules(entry, source)
  const waits = (analysis && analyse(modules, analysis)) ?? findWaitsIn(modules)
  const [first, ...others] = refusedCalls(waits)
  if (first !== undefined) throw inputError([first, ...others])

  const builtIn = modules.flatMap(({ imports }) => [...imports.values()].filter((one) => typeof one === 'string'))
  const positions: Positions = new Map([...modules, ...new Set(builtIn)].map((module, position) => [module, position]))
  const variables = globalVariables(modules)
  return { modules: modules.map((module) => printModule(module, waits, positions, variables)) }
}

/**
 * Finds the calls that wait. If the full analysis does not finish quickly, it is retried with two shortcuts: functions
 * in bundles are skipped until they matter, and computed keys are followed only within their own objects.
 * The second shortcut can miss a call if a computed key holds a function that waits. In that case, the full analysis
 * runs again with a higher step limit.
 */
function findWaitsIn(modules: readonly SourceModule[]): Waits {
  const quick = analyse(modules, { maxSteps: QUICK_STEPS })
  if (quick !== null) return quick
  const short = analyse(modules, { computedKeys: 'same-object', skipsFunctions: true })
  if (short !== null && !short.dependsOnComputedKeys && short.refused.length === 0) return short
  const waits = analyse(modules, {}) ?? short
  if (waits !== null) return waits
  const [largest] = modules.toSorted((a, b) => b.text.length - a.text.length)
  const message = msg('compile.tooComplex', { file: largest!.name })
  throw inputError([problem(largest!.name, message, msg('compile.writeLoop'))])
}

/** Returns null if the analysis needs too many steps. */
function analyse(modules: readonly SourceModule[], options: FlowOptions): Waits | null {
  try {
    const followedLibraries = new Set<SourceModule>()
    for (;;) {
      const values = followValues(modules, followedLibraries, options)
      let waits = findWaits(values)
      while (followSkipped(values, waits.functions)) waits = findWaits(values)
      if (waits.concernedLibraries.length === 0) return waits
      for (const library of waits.concernedLibraries) followedLibraries.add(library)
    }
  } catch (error) {
    if (error instanceof TooComplexError) return null
    throw error
  }
}
