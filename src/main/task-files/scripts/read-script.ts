import { basename, join } from 'node:path'
import { mentions, type ScriptSpec } from '../../../shared/task/script.ts'
import type { ScriptExports } from '../../script/api/program.ts'
import { collectModules, type CollectedModules } from '../../script/load/collect-modules.ts'
import { RemoteModules } from '../../script/load/remote-modules.ts'
import { confinedFolders, foldersOf } from '../../script/load/script-folders.ts'
import { fetchFromWeb } from '../../system/fetch-from-web.ts'
import { inScriptProcess } from './script-process.ts'
import { changingResult, problem, type Problem } from '../../../shared/errors.ts'
import { msg } from '../../../shared/messages/en/script.ts'
import { isRemote } from '../../script/api/find-module.ts'
import { withRequiredModules } from '../../script/load/required-modules.ts'
import { withheldNames } from '../../script/api/environment.ts'
import type { LocalParts } from './local-scripts.ts'
import { divideVariables } from '../../script/load/used-variables.ts'
import { CompileCache } from '../../script/load/compile-cache.ts'
import { rememberCompiled } from '../../script/load/compiled-scripts.ts'
import { withSourceMaps } from '../../script/load/source-map-files.ts'
import { fieldsOfFiles } from './script-files.ts'

/** Init code only declares things, so it needs little time. */
const INIT_LIMIT_MS = 60_000

export interface ScriptReading {
  /** Entry of the process that executes the init code: `child-main.ts`. */
  process: URL
  /** The data folder, in which modules from the web and compiled scripts are cached. */
  dataDir: string
  /** Values of `__ENV` that the user has set. From `environment`, the task gets only the variables that it uses. */
  env: Record<string, string>
  environment: NodeJS.ProcessEnv
  /** From `--secret-source`. Only a script that imports `k6/secrets` gets them. */
  secrets?: Record<string, string>
  /** Sees the source before it is executed, and can throw. */
  check?: (script: ScriptSpec) => void
  /** If set, the script can read only this folder. */
  root?: string | undefined
  /** Replaces the current folder. */
  current?: string | undefined
  /** The source of the script, if it was read already. */
  text?: string | undefined
  /** The content of the file, if it is an archive of k6. */
  archive?: Uint8Array | undefined
}

export interface ReadScript extends ScriptExports {
  script: ScriptSpec
}

/** Reads a k6 script with the modules and files it needs, and finds its exports. Throws AppError `bad-input`. */
export async function readScript(
  path: string,
  options: ScriptReading,
): Promise<ReadScript & { local: LocalParts; warnings: Problem[] }> {
  const archive =
    options.archive &&
    (await (await import('../../script/load/k6-archive.ts')).readArchive(options.archive, basename(path)))
  const { folders, file } =
    archive ?? (options.root === undefined ? foldersOf(path, options.current) : confinedFolders(path, options.root))
  const remote = new RemoteModules(join(options.dataDir, 'modules'), fetchFromWeb)
  const { collected, inspected, env, localEnv } = await withRequiredModules(async (required) => {
    const cache = required.length === 0 ? cacheOf(options.dataDir, folders.root, file) : undefined
    const collected = await collectModules(file, folders, remote, options.text, cache, required)
    const { script, modules } = collected
    options.check?.({ file, modules })
    const { named, others: localEnv } = divideVariables(modules, { ...archive?.env, ...options.environment })
    const env = { ...named, ...options.env, ...(mentions({ file, modules }, 'k6/secrets') && options.secrets) }
    const inspected = await inScriptProcess(
      options.process,
      { type: 'inspect', script, modules, folders, localEnv, env },
      'inspected',
      { limitMs: INIT_LIMIT_MS, readable: folders.readable },
    )
    return 'needs' in inspected ? inspected : { collected, inspected, env, localEnv }
  })
  const { script, modules } = collected
  const { exports, files: opened, variables, refused, lacking } = inspected
  rememberCompiled({ file, modules }, script)
  for (const [name, value] of Object.entries(localEnv)) if (variables.includes(name)) env[name] ??= value
  const files = withSourceMaps(opened, modules, folders)
  const withheld = Object.keys(localEnv).filter((name) => !Object.hasOwn(env, name))
  const ofFiles = fieldsOfFiles(files)
  return {
    ...exports,
    options: archive?.options ?? exports.options,
    local: { env: localEnv, project: folders.project, files: ofFiles.withheldFiles === undefined ? undefined : files },
    warnings: [...moduleWarnings(collected, lacking), ...refused],
    script: {
      file,
      modules,
      ...ofFiles,
      ...(Object.keys(env).length === 0 ? {} : { env }),
      ...(withheld.length === 0 ? {} : { withheldEnv: withheldNames(withheld) }),
    },
  }
}

/** A module that is not on the disk needs no warning, because k6 lacks it too. */
function moduleWarnings({ script, modules, refused }: CollectedModules, lacking: readonly string[]): Problem[] {
  const failed = Object.entries(script.unloadable ?? {})
    .filter(([path]) => lacking.includes(path) && (isRemote(path) || Object.hasOwn(modules, path)))
    .map(([path, reason]) => changingResult(problem(path, msg('script.goesOnWithoutModule', { reason }))))
  return [...refused, ...failed, ...(script.missingExports?.unused ?? [])]
}

/**
 * The name of a built file has a hash of all code that it can load, so it changes with the compiler. Without a build
 * there is no cache. Scripts cannot write to it: `handleSummary()` only writes files with the extension of a report.
 */
function cacheOf(dataDir: string, root: string, file: string): CompileCache | undefined {
  if (import.meta.url.endsWith('.ts')) return undefined
  return new CompileCache(join(dataDir, 'compiled'), [import.meta.url, process.version, root, file])
}
