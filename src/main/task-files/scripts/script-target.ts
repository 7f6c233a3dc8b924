import { AppError } from '../../../shared/errors.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { movedText } from '../fields/target.ts'
import { movedModules, readsTarget, scriptPlaces } from '../../../shared/environments/script-servers.ts'
import { movedUrl, type Moves, type Place } from '../../../shared/environments/servers.ts'

/**
 * `--target URL` for k6 scripts. Their requests are only known while they run, so the addresses in their source text and
 * in their variables are changed.
 */

const HINT = 'Use __ENV.TARGET for the server in the script.'

interface MovedScript {
  script: ScriptSpec
  /** Changes the addresses in other settings of the script, such as the `env` of its scenarios. */
  movedValues: <T>(values: T) => T
  /** A sentence for the user that says which server was replaced. */
  moved: string
}

/**
 * Points the script at the server `to`. Returns null if the script uses `__ENV.TARGET`, and so needs no change.
 * Throws AppError `bad-input` if the script names no server, or several.
 */
export function moveScript(script: ScriptSpec, to: URL): MovedScript | null {
  if (readsTarget(script)) return null
  const { TARGET: _, ...env } = script.env ?? {}
  const from = onlyPlace(scriptPlaces(script, env))
  const moves: Moves = () => ({ from, to })
  const movedValues = <T>(values: T): T =>
    JSON.parse(JSON.stringify(values), (_name, value: unknown) =>
      typeof value === 'string' ? movedUrl(value, moves) : value,
    ) as T
  return {
    script: { ...script, modules: movedModules(script, moves), env: movedValues(env) },
    movedValues,
    moved: movedText('the requests of the script', from, to, []),
  }
}

function onlyPlace(places: readonly Place[]): Place {
  const hosts = [...new Set(places.map(({ host }) => host))]
  const [place] = places
  if (place === undefined)
    throw new AppError('bad-input', '--target: the script does not contain a server address.', { hint: HINT })
  if (hosts.length === 1) return place
  throw new AppError('bad-input', `--target: the script uses several servers: ${hosts.join(', ')}.`, { hint: HINT })
}
