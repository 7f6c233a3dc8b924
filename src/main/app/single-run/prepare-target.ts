import { existsSync, realpathSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { ENVIRONMENTS_FILE, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import type { PreparedTask } from '../../../shared/task/running/prepared-task.ts'
import { prepareRun, type Preparing } from '../../task-files/prepare-run.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { readTarget, type Target } from '../../task-files/sources/task-source.ts'
import { environmentValue } from '../../task-files/sources/windows.ts'
import type { Environments } from '../files/environments.ts'

type Flags = Pick<RunFlags, 'environment' | 'dataDir'>

/** Prepares what a command or a program has named. Throws AppError `not-found` and `bad-input`. */
export async function prepareTarget(
  target: Target,
  flags: RunFlags,
  { process }: { process: URL },
  use: Pick<Preparing, 'variant' | 'purpose'> = {},
): Promise<PreparedTask> {
  const environment = await chosenEnvironment(flags, target)
  return prepareRun(await readTarget(target, { ...flags, variables: environment?.variables }), {
    environment,
    flags,
    process,
    ...use,
  })
}

/** Looks up `--environment`. Throws AppError `not-found` and `bad-input`. */
export async function chosenEnvironment(flags: Flags, target?: Target): Promise<ResolvedEnvironment | null> {
  if (flags.environment === undefined) return null
  const found = await (await environmentsNear(target, flags)).resolve(flags.environment)
  const variables = (found.secrets ?? []).map((name) => [name, environmentValue(name) ?? ''] as const)
  const secretValues = { ...Object.fromEntries(variables.filter(([, value]) => value !== '')), ...found.secretValues }
  return { ...found, secretValues }
}

/**
 * The environments in the nearest file from the task's folder upwards, or without such a file those of this machine.
 * @param target if it is neither a file nor a folder, the search begins in the current folder.
 */
export async function environmentsNear(target: Target, flags: Flags): Promise<Environments> {
  const folder = projectOf(typeof target === 'string' && existsSync(target) ? resolve(target) : process.cwd())
  const [{ Environments }, { openTasks, secretsIn }] = await Promise.all([
    import('../files/environments.ts'),
    import('../files/stored-data.ts'),
  ])
  // The store is opened only if it is needed, because a pipeline may have no data folder.
  const setting = async (key: string): Promise<string | null> => {
    const store = await openTasks(flags.dataDir)
    return store.setting(key).finally(() => store.close())
  }
  const settings = { setting, setSetting: () => Promise.reject(new TypeError('The environments are only read here.')) }
  return new Environments({ settings, secrets: secretsIn(flags), dataDir: flags.dataDir, folder: () => folder })
}

function projectOf(folder: string): string | null {
  if (existsSync(join(folder, ENVIRONMENTS_FILE))) return realpathSync.native(folder)
  return dirname(folder) === folder ? null : projectOf(dirname(folder))
}
