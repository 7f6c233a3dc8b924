import { resolveModule } from '../api/find-module.ts'
import type { ScriptSource } from '../compile/compiled-script.ts'

/**
 * Lets the compiler read modules by path or URL.
 * @param read returns the text of a module, or throws an error whose message says why it cannot be read.
 */
export function readingFrom(read: (module: string) => string, required: readonly string[] = []): ScriptSource {
  return {
    resolve: resolveModule,
    required,
    // `require('./users.json')` returns the data.
    read: (module) => (/\.json$/i.test(module) ? `module.exports = ${read(module)}` : read(module)),
  }
}
