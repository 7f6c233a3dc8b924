import { inputError, problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/compile.ts'
import type { CompiledScript, ScriptSource } from './compiled-script.ts'
import { followValues } from './flow.ts'
import { globalVariables } from './print-globals.ts'
import { printModule, type Positions } from './print-module.ts'
import { refusedCalls } from './refusals.ts'
import { loadModules, type SourceModule } from './source-module.ts'
import { TooComplexError } from './values.ts'
import { findWaits, type Waits } from './waits.ts'

/**
 * Compiles a k6 script and its imports. In k6, `http.get()` returns when the response has arrived; Node can only wait
 * with `await`. So the compiler finds all calls that can wait, awaits them, and makes the functions around them async.
 * Throws an AppError `bad-input` if the script has errors, or waits where JavaScript cannot.
 */
export function compileScript(entry: string, source: ScriptSource): CompiledScript {
  const modules = loadModules(entry, source)
  const waits = findWaitsIn(modules)
  const [first, ...others] = refusedCalls(waits)
  if (first !== undefined) throw inputError([first, ...others])

  const builtIn = modules.flatMap(({ imports }) => [...imports.values()].filter((one) => typeof one === 'string'))
  const positions: Positions = new Map([...modules, ...new Set(builtIn)].map((module, position) => [module, position]))
  const variables = globalVariables(modules)
  return { modules: modules.map((module) => printModule(module, waits, positions, variables)) }
}

function findWaitsIn(modules: readonly SourceModule[]): Waits {
  try {
    const followedLibraries = new Set<SourceModule>()
    let waits = findWaits(followValues(modules, followedLibraries))
    while (waits.concernedLibraries.length > 0) {
      for (const library of waits.concernedLibraries) followedLibraries.add(library)
      waits = findWaits(followValues(modules, followedLibraries))
    }
    return waits
  } catch (error) {
    if (!(error instanceof TooComplexError)) throw error
    const [largest] = modules.toSorted((a, b) => b.text.length - a.text.length)
    const message = msg('compile.tooComplex', { file: largest!.name })
    throw inputError([problem(largest!.name, message, msg('compile.useOriginals'))])
  }
}
