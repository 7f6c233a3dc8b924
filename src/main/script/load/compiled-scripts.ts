import type { ScriptSpec } from '../../../shared/task/script.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'

/** The scripts that were compiled last. The stages and scenarios of a run then neither load the compiler nor run it. */

export type ScriptTexts = Pick<ScriptSpec, 'file' | 'modules'>

const KEPT = 3

const latest: (ScriptTexts & { compiled: CompiledScript })[] = []

export function rememberCompiled({ file, modules }: ScriptTexts, compiled: CompiledScript): void {
  latest.unshift({ file, modules, compiled })
  latest.splice(KEPT)
}

export function knownCompiled({ file, modules }: ScriptTexts): CompiledScript | undefined {
  const paths = Object.keys(modules)
  return latest.find(
    (known) =>
      known.file === file &&
      Object.keys(known.modules).length === paths.length &&
      paths.every((path) => known.modules[path] === modules[path]),
  )?.compiled
}

/** Compiles the script of a task unless it is known. Throws AppError `bad-input`. */
export async function compiledOf(script: ScriptSpec): Promise<CompiledScript> {
  const known = knownCompiled(script)
  if (known !== undefined) return known
  const compiled = (await import('./compile-spec.ts')).compileSpec(script)
  rememberCompiled(script, compiled)
  return compiled
}
