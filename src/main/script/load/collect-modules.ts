import { AppError, problem, errorReason, type Problem, inputError } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { decodeText, isEncodingProblem } from '../../../shared/text-encoding.ts'
import type { CompiledScript } from '../compile/compiled-script.ts'
import type { CompileCache, ReadModule } from './compile-cache.ts'
import type { RemoteModules } from './remote-modules.ts'
import { isRemote } from '../api/find-module.ts'
import { readingFrom } from './read-modules.ts'
import { readScriptFile, RefusedRead, type ScriptFolders } from './script-folders.ts'

export interface CollectedModules {
  script: CompiledScript
  /** Source texts by path or URL, as in a `ScriptSpec`. */
  modules: Record<string, string>
  /** The optional modules that the script was not allowed to read. */
  refused: Problem[]
}

/**
 * Reads a script with all modules that it imports. The compiler is synchronous, so it is started again after missing
 * modules have been downloaded. Throws AppError `bad-input`.
 * @param text the source of the script, if it is not read from a file.
 * @param required the modules whose names the script computes.
 */
export async function collectModules(
  file: string,
  folders: ScriptFolders,
  remote: RemoteModules,
  text?: string,
  cache?: CompileCache,
  required: readonly string[] = [],
): Promise<CollectedModules> {
  const refusals = new Map<string, Problem>()
  const read = (module: string): string => {
    if (module === file && text !== undefined) return text
    try {
      return isRemote(module) && folders.archive === undefined
        ? remote.read(module)
        : decodeText(readScriptFile(folders, module), module)
    } catch (error) {
      if (error instanceof RefusedRead) refusals.set(module, problem('require()', error.message))
      if (error instanceof AppError && isEncodingProblem(error))
        throw inputError([{ ...error.problems[0]!, path: module }])
      throw error
    }
  }
  for (;;) {
    const modules: Record<string, string> = {}
    const collect: ReadModule = (module) => (modules[module] = read(module))
    let script = cache?.find(collect) ?? null
    if (await remote.loadMissing()) continue
    let refusal: unknown
    try {
      script ??= await compile(file, collect, cache, required)
    } catch (error) {
      refusal = error
    }
    if (await remote.loadMissing()) continue
    if (script === null) throw refused(refusal)
    const problems = script.missingExports?.used ?? []
    if (problems.length > 0) throw new AppError('bad-input', msg('script.hasErrors'), { problems })
    return { script, modules, refused: [...refusals.values()] }
  }
}

async function compile(
  file: string,
  read: ReadModule,
  cache: CompileCache | undefined,
  required: readonly string[],
): Promise<CompiledScript> {
  const { compileScript } = await import('../compile/compile-script.ts')
  const compileFrom = (source: ReadModule): CompiledScript => compileScript(file, readingFrom(source, required))
  return cache?.fill(read, compileFrom) ?? compileFrom(read)
}

function refused(error: unknown): AppError {
  return error instanceof AppError && error.problems.length > 0
    ? new AppError('bad-input', msg('script.hasErrors'), { problems: error.problems })
    : new AppError('bad-input', errorReason(error), { cause: error })
}
