import { withServers } from '../../core/environments/apply-environment.ts'
import { valuesOf, type ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { fillHosts } from '../../../shared/environments/host-variables.ts'
import { serverText } from '../../../shared/environments/servers.ts'
import { fieldsOf, type Fields } from '../../../shared/environments/task-urls.ts'
import { withVariables } from '../../../shared/environments/variables.ts'
import { parseTaskSpec } from '../../../shared/task/schema/task-schema.ts'
import type { RunFlags } from '../sources/run-flags.ts'
import { parsePairs, type RawTask } from '../sources/task-source.ts'
import { parseTarget } from './target.ts'
import type { Problem } from '../../../shared/errors.ts'

/** The environment of `--environment`, in which `--target`, `--var` and `--env` have replaced their values. */
export function environmentOf({ resolvedEnvironment: chosen, target, ...flags }: RunFlags): ResolvedEnvironment | null {
  if (chosen === undefined) return null
  // Invalid pairs are reported where the flags are applied to the task.
  const pairs = Object.entries(parsePairs([...(flags.env ?? []), ...(flags.var ?? [])], '', 'variable', []))
  const flagged = (names: readonly string[] = []): Record<string, string> =>
    Object.fromEntries(pairs.filter(([name]) => names.includes(name)))
  const server = target ?? (chosen.target && flagged(['TARGET'])['TARGET'])
  return {
    ...chosen,
    ...(server === undefined ? {} : { target: serverText(parseTarget(server)) }),
    variables: { ...chosen.variables, ...flagged(Object.keys(chosen.variables ?? {})) },
    secretValues: { ...chosen.secretValues, ...flagged(chosen.secrets) },
  }
}

/** Replaces the variables in hosts, with the same precedence as all other variables. */
export function withHosts(task: RawTask, flags: RunFlags, environment: ResolvedEnvironment | null): RawTask {
  const values = environment === null ? {} : valuesOf(environment)
  const target = flags.target === undefined ? {} : { TARGET: serverText(parseTarget(flags.target)) }
  // Throws for a missing secret, whose variable could otherwise be replaced by the task's own value.
  if (environment !== null) withVariables(task, environment)
  return fillHosts(task, {
    env: { ...process.env, ...fieldsOf(task['env']), ...values, ...target },
    vars: { ...values, ...parsePairs(flags.var ?? [], '--var', 'variable', []), ...target },
  })
}

/**
 * Gives a task the variables and servers of the environment. The problems of an invalid task are reported later.
 * @param written see `withServers`.
 */
export function inEnvironment(
  raw: RawTask,
  environment: ResolvedEnvironment,
  written: Fields,
): { task: Fields; warnings: Problem[]; moved: string } {
  const task = withVariables(raw, environment)
  const parsed = parseTaskSpec(task)
  const { name, target } = environment
  return {
    task: parsed.ok ? { ...withServers(parsed.value, environment, written) } : task,
    warnings: parsed.warnings,
    moved: `Environment: ${name}${target === undefined ? '' : ` (${target})`}`,
  }
}
