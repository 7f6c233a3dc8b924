import type { NeededFile, TaskNeeds } from '../../shared/contract/hand-over.ts'
import { valuesOf, type Environment } from '../../shared/environments/environment.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { missingSecrets } from '../../shared/environments/variables.ts'
import { parseWrittenTask } from '../../shared/environments/written-task.ts'
import { quoteForAnyShell } from '../../shared/shell-command.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { isPrivate } from './folder-files.ts'
import { plainSecretsIn } from './plain-secrets.ts'
import { pathFrom, type OpenedFile } from './read-file.ts'
import { usedEnvNames } from './task-parts.ts'
import type { TaskSecrets } from './task-secrets.ts'

/** `--proxy env` reads it. */
const PROXY_VARIABLE = 'ALL_PROXY'

/**
 * What a copy of a folder lacks to run one of its tasks: the files that git ignores, and the secrets of this machine.
 * @param wanted the environment of the command. A task that needs one otherwise gets the first that fits.
 */
export function needsOf(
  root: string,
  file: OpenedFile,
  secrets: TaskSecrets,
  environments: readonly Environment[],
  wanted?: string,
): TaskNeeds {
  const { path, spec, written } = file
  const settings = Object.values(secrets.transport).flatMap((fields) => Object.keys(fields))
  const hasKey = settings.some((name) => name !== 'proxy')
  const keys = hasKey ? [settings.includes('pfx') ? 'client.pfx' : 'client.pem'] : []
  const proxies = settings.includes('proxy') ? [PROXY_VARIABLE] : []
  const own = [...usedEnvNames(written), ...Object.keys(spec.script?.env ?? {}), ...proxies]
  const variablesIn = (environment: Environment = { name: '' }): string[] =>
    [...new Set([...own, ...missingSecrets(spec, environment)])].filter(
      (name) => !Object.hasOwn(valuesOf(environment), name),
    )
  const chosen = environments.find(({ name }) => name === wanted) ?? neededEnvironment(spec, environments)
  const words = [
    ...['stampede', 'run', path],
    ...(chosen === undefined ? [] : ['--environment', chosen.name]),
    ...keys.flatMap((key) => ['--cert', key]),
    ...proxies.flatMap(() => ['--proxy', 'env']),
  ]
  return {
    command: words.map(quoteForAnyShell).join(' '),
    files: [...privateFiles(root, file), ...keys.map((key): NeededFile => ({ path: key, kind: 'key' }))],
    variables: variablesIn(chosen),
    environments: environments.map((one) => ({ name: one.name, variables: variablesIn(one) })),
    plainSecrets: plainSecretsIn({ ...written, script: spec.script } as unknown as TaskSpec),
  }
}

function neededEnvironment(spec: TaskSpec, environments: readonly Environment[]): Environment | undefined {
  if (environments.length === 0 || parseWrittenTask(spec).ok) return undefined
  return environments.find((one) => parseWrittenTask(spec, [one]).ok)
}

function privateFiles(root: string, { path, written, spec, uses }: OpenedFile): NeededFile[] {
  const data = Object.entries(objectFields(written['data'])).map(([name, entry]) => {
    const { csv, jsonl = csv } = objectFields(entry)
    return [pathFrom(root, path, String(jsonl)), spec.data?.[name]] as const
  })
  const dataIn = new Map(data)
  return [...new Set(uses)]
    .filter((one) => isPrivate(root, one))
    .map((one) => {
      const { columns, rows } = dataIn.get(one) ?? {}
      return columns === undefined || rows === undefined
        ? { path: one, kind: 'text' }
        : { path: one, kind: 'data', columns, rows }
    })
}
