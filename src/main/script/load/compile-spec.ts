import type { ScriptSpec } from '../../../shared/task/script.ts'
import { compileScript } from '../compile/compile-script.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'
import { readingFrom } from './read-modules.ts'
import { entryOf } from './script-program.ts'

/** Compiles the script of a task. The result can be sent to threads. Throws AppError `bad-input`. */
export function compileSpec({ file, modules }: ScriptSpec): CompiledScript {
  return compileScript(
    file,
    readingFrom((module) => entryOf(modules, module), Object.keys(modules)),
  )
}
