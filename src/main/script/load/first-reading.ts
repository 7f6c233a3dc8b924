import { createProgram, type ProgramInput, type ScriptExports } from '../api/program.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'
import type { ScriptHost } from '../host.ts'
import type { NeededModule } from './required-modules.ts'

/**
 * Executes the init code to find out what it exports and needs. Throws AppError if the code throws.
 * `lacking` has the files that it has asked for in vain.
 */
export async function firstReading(
  script: CompiledScript,
  input: Omit<ProgramInput, 'options' | 'watcher'>,
  log: ScriptHost['log'],
): Promise<NeededModule | { exports: ScriptExports; lacking: string[] }> {
  const lacking = new Set<string>()
  // Only the first one counts: the script may have asked for others because that one failed.
  let needs: string | undefined
  const program = await createProgram(script, {
    ...input,
    options: {},
    watcher: { lacks: (path) => lacking.add(path), needsModule: (path) => (needs ??= path) },
  })
  const lines: Parameters<ScriptHost['log']>[] = []
  try {
    const exports = await program.readExports(script.computesRequire ? (...line) => lines.push(line) : log)
    return needs === undefined ? { exports, lacking: [...lacking] } : { needs }
  } catch (error) {
    if (needs === undefined) throw error
    return { needs }
  } finally {
    if (needs === undefined) for (const line of lines) log(...line)
  }
}
