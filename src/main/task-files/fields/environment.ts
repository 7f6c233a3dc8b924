import type { ResolvedEnvironment } from '../../../shared/environments/environment.ts'
import { serverText } from '../../../shared/environments/servers.ts'
import { AppError } from '../../../shared/errors.ts'
import { english } from '../../../shared/messages/message.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import type { RunEnvironment } from '../../../shared/environments/apply-environment.ts'
import { NO_FLAGS, type RunFlags } from '../sources/run-flags.ts'
import { parsePairs } from '../sources/task-source.ts'

/**
 * The chosen environment, in which `--target`, `--var` and `--env` have replaced their values. `--target` alone is an
 * environment without a name. Throws AppError `bad-input`.
 */
export function environmentOf(chosen: ResolvedEnvironment | null, flags: RunFlags = NO_FLAGS): RunEnvironment | null {
  const ofFlag = flags.target === undefined ? null : { target: parseTarget(flags.target), hasTargetFlag: true }
  if (chosen === null) return ofFlag && { name: '', ...ofFlag }
  // Invalid pairs are reported where the flags are applied to the task.
  const pairs = Object.entries(parsePairs([...(flags.env ?? []), ...(flags.var ?? [])], '', 'variable', []))
  const flagged = (names: readonly string[] = []): Record<string, string> =>
    Object.fromEntries(pairs.filter(([name]) => names.includes(name)))
  const ofVariable = chosen.target && flagged(['TARGET'])['TARGET']
  return {
    ...chosen,
    ...(ofFlag ?? (ofVariable === undefined ? {} : { target: parseTarget(ofVariable) })),
    variables: { ...chosen.variables, ...flagged(Object.keys(chosen.variables ?? {})) },
    secretValues: { ...chosen.secretValues, ...flagged(chosen.secrets) },
  }
}

function parseTarget(written: string): string {
  const read = readTargetUrl(written)
  if (!read.ok) throw new AppError('bad-input', `--target: ${english(read.message)}`, { hint: read.hint })
  const url = new URL(read.url)
  if (url.search === '') return serverText(url)
  throw new AppError('bad-input', '--target: a server URL cannot have a query.', { hint: `Remove ${url.search}` })
}
