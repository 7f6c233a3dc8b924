import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { ENVIRONMENTS_FILE, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { environmentValue } from '../../task-files/sources/windows.ts'

type Flags = Pick<RunFlags, 'environment' | 'resolvedEnvironment' | 'dataDir'>

/**
 * Looks up `--environment`: in the nearest environments file from the task's folder upwards, or without such a file
 * among those of this machine. Throws AppError `not-found` and `bad-input`.
 * @param target if it is not a file, the search begins in the current folder.
 */
export async function withEnvironment<T extends Flags>(flags: T, target?: unknown): Promise<T & Flags> {
  if (flags.environment === undefined) return flags
  const start = typeof target === 'string' && existsSync(target) ? dirname(resolve(target)) : process.cwd()
  const found = await read(flags.environment, projectOf(start), flags)
  const variables = (found.secrets ?? []).map((name) => [name, environmentValue(name) ?? ''] as const)
  const secretValues = { ...Object.fromEntries(variables.filter(([, value]) => value !== '')), ...found.secretValues }
  return { ...flags, resolvedEnvironment: { ...found, secretValues } }
}

function projectOf(folder: string): string | null {
  if (existsSync(join(folder, ENVIRONMENTS_FILE))) return realpathSync.native(folder)
  return dirname(folder) === folder ? null : projectOf(dirname(folder))
}

async function read(name: string, folder: string | null, flags: Flags): Promise<ResolvedEnvironment> {
  const [{ Environments }, { openTasks, secretsIn }] = await Promise.all([
    import('../environments.ts'),
    import('../stored-data.ts'),
  ])
  // The store is opened only if it is needed, because a pipeline may have no data folder.
  const setting = async (key: string): Promise<string | null> => {
    const store = await openTasks(flags.dataDir)
    return store.setting(key).finally(() => store.close())
  }
  const settings = { setting, setSetting: () => Promise.reject(new TypeError('The environments are only read here.')) }
  return new Environments({ settings, secrets: secretsIn(flags), folder: () => folder }).resolve(name)
}
