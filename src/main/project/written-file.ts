import { dirname, join } from 'node:path'
import { objectFields } from '../../shared/environments/task-urls.ts'
import type { WrittenTask } from '../../shared/task/running/prepared-task.ts'
import { scriptsIn } from '../../shared/task/code-parts.ts'
import { requireInside, withRequestFiles, type Reading, type Source } from './read-file.ts'
import { only, usedEnvNames } from './task-parts.ts'
import { withStoredKeys, type TaskSecrets } from './task-secrets.ts'

/** A file as `prepareRun` takes it: with its stored secrets, and confined to the folder. Throws AppError `bad-input`. */
export async function writtenFile(
  { root, variables }: Pick<Reading, 'root' | 'variables'>,
  source: Source,
  secrets: TaskSecrets,
): Promise<WrittenTask> {
  const { path, written } = source
  requireInside(root, path, written)
  const task = withStoredKeys(await withRequestFiles(root, source), secrets)
  // Code can read any of them.
  const stored = scriptsIn(task).length > 0 ? secrets.env : only(secrets.env, ...usedEnvNames(task))
  const env = { ...stored, ...objectFields(task['env']) }
  const set = Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== ''))
  const files = { folder: dirname(join(root, path)), confined: { root, variables: set }, scriptEnv: secrets.env }
  return { fields: { ...task, env }, files }
}
