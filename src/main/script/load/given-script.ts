import { posix } from 'node:path'
import {
  AppError,
  changingResult,
  problem,
  errorReason,
  TranslatableError,
  type Problem,
} from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { resolvePath } from '../api/global-names.ts'
import { isBuiltInModule } from '../api/modules/registry.ts'
import type { ScriptExports } from '../api/program.ts'
import { compileScript } from '../compile/compile-script.ts'
import { firstReading } from './first-reading.ts'
import { readingFrom } from './read-modules.ts'
import { withRequiredModules, type NeededModule } from './required-modules.ts'
import { requireLateScenarioVariables } from './scenario-variables.ts'
import { VariableReads } from './used-variables.ts'

export interface GivenScript {
  exports: ScriptExports
  /** The script with all modules and files. Each one that was used is stored under the path written in the script. */
  script: ScriptSpec
  /** The imports that the script uses, although their modules do not export them. */
  missingExports: Problem[]
  /** Unused imports of that kind, and files whose absence the script has caught. */
  warnings: Problem[]
}

/**
 * Executes the init code of a script whose modules and files were sent by a browser. It can read these and nothing else:
 * no file of this machine, and no module from the web. Throws AppError `bad-input`.
 */
export async function readGivenScript(given: ScriptSpec): Promise<GivenScript> {
  const [texts, contents] = [new GivenEntries(given.modules, given.file), new GivenEntries(given.files)]
  try {
    return await withRequiredModules((required) => read(given, texts, contents, required))
  } catch (error) {
    if (!(error instanceof AppError) || !error.problems.some(isMissing)) throw error
    const others = missingFiles(texts, contents).filter(({ path }) => error.problems.every((one) => one.path !== path))
    throw new AppError(error.code, errorReason(error), { problems: [...error.problems, ...others] })
  }
}

async function read(
  { file, env = {} }: ScriptSpec,
  texts: GivenEntries,
  contents: GivenEntries,
  required: readonly string[],
): Promise<GivenScript | NeededModule> {
  const compiled = compileScript(
    file,
    readingFrom((path) => texts.use(path) ?? texts.add(path, textOf(contents.use(path))) ?? missing(path), required),
  )
  const readFile = (path: string): Uint8Array => {
    const content = contents.use(path) ?? contents.add(path, base64Of(texts.use(path))) ?? missing(path)
    return Buffer.from(content, 'base64')
  }
  const envWatcher = new VariableReads([])
  // Discard the script's log output. The script is read after every edit, so the output would be repeated.
  const found = await firstReading(compiled, { readFile, env, envWatcher }, () => undefined)
  if ('needs' in found) return found
  requireLateScenarioVariables(envWatcher.names, env, found.exports.options, Object.values(texts.all()))
  const { used = [], unused = [] } = compiled.missingExports ?? {}
  const lacking = found.lacking.map((path) => {
    const reason = texts.has(path) ? compiled.unloadable?.[path] : undefined
    return changingResult(
      problem(
        path,
        reason === undefined ? msg('script.goesOnWithoutFile') : msg('script.goesOnWithoutModule', { reason }),
      ),
    )
  })
  const script = { file, modules: texts.all(), files: contents.all(), env }
  return { exports: found.exports, script, missingExports: used, warnings: [...unused, ...lacking] }
}

/** Modules or files, found by path or by base name, because a browser does not know the folder of a dropped file. */
class GivenEntries {
  readonly #entries: Map<string, string>
  readonly #script: string | undefined

  /** @param script path of the script itself, which is not found by its name. */
  constructor(entries: Record<string, string> = {}, script?: string) {
    this.#entries = new Map(Object.entries(entries))
    this.#script = script
  }

  /** Returns an entry. If it was found by its name, it is stored under its path from now on. */
  use(path: string): string | undefined {
    const name = posix.basename(path)
    const known = this.#entries.get(path)
    if (known !== undefined || name === this.#script || !this.#entries.has(name)) return known
    const found = this.#entries.get(name)!
    this.#entries.delete(name)
    return this.add(path, found)
  }

  has(path: string): boolean {
    return this.#entries.has(path) || this.#entries.has(posix.basename(path))
  }

  add(path: string, entry: string | undefined): string | undefined {
    if (entry !== undefined) this.#entries.set(path, entry)
    return entry
  }

  all(): Record<string, string> {
    return Object.fromEntries(this.#entries)
  }
}

/** Matches the path in an `import`, `require()` or `open()`. */
const REFERENCE = /\b(from|import|require\s*\(|open\s*\()\s*(['"`])([^'"`]+)\2/g

/** Searches the source for further missing files, because executing the script only reveals the first one. */
function missingFiles(texts: GivenEntries, contents: GivenEntries): Problem[] {
  return Object.entries(texts.all()).flatMap(([file, text]) =>
    text.split('\n').flatMap((line, index) =>
      [...(/^\s*(?:\/\/|\*)/.test(line) ? '' : line).matchAll(REFERENCE)].flatMap(([, how = '', , written = '']) => {
        const isFile = how.startsWith('open') || /^(?:\.|\/|file:|https:)/.test(written)
        const path = written.startsWith('https:') ? written : resolvePath(file, written)
        const isKnown = !isFile || isBuiltInModule(written) || texts.has(path) || contents.has(path)
        return isKnown ? [] : [problem(`${file}:${index + 1}`, msg('script.notGiven', { file: path }))]
      }),
    ),
  )
}

function isMissing({ messages }: Problem): boolean {
  return messages?.['message']?.key === 'script.notGiven'
}

function textOf(base64: string | undefined): string | undefined {
  return base64 === undefined
    ? undefined
    : Buffer.from(base64, 'base64')
        .toString()
        .replace(/^\uFEFF/, '')
}

function base64Of(text: string | undefined): string | undefined {
  return text === undefined ? undefined : Buffer.from(text).toString('base64')
}

function missing(path: string): never {
  throw new TranslatableError(msg('script.notGiven', { file: path }))
}
