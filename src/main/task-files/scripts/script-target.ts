import { AppError } from '../../../shared/errors.ts'
import type { ScriptSpec } from '../../../shared/task/script.ts'
import { movedText, movedUrl, placeOf, type Place } from '../fields/target.ts'
import { withoutSourceSecrets } from '../../../shared/task/secret-sources.ts'

/**
 * `--target URL` for k6 scripts. Their requests are only known while they run, so the addresses in their source text and
 * in their variables are changed.
 */

/** Matches the scheme and host of a quoted URL, as in `'https://shop.example/orders'`, except in imports. */
const SERVERS =
  /(?<!\b(?:import|from)\s*['"]|\b(?:import|require)\s*\(\s*['"])(?<=['"`])(?:https?|wss?):\/\/[^\s/?#'"`$\\]+/gi
/** The address of a gRPC server: `'shop.example:50051'`. */
const GRPC_SERVERS = /(?<=['"`])(?:[\w.-]+|\[[\da-f:]+\]):\d{2,5}(?=['"`])/gi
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
  const texts = Object.entries(script.modules).filter(([path]) => !path.includes('://'))
  if (texts.some(([, text]) => text.includes('__ENV') && /\bTARGET\b/.test(text))) return null
  const { TARGET: _, ...env } = script.env ?? {}
  const urls = [
    ...texts.flatMap(([, text]) => text.match(SERVERS) ?? []),
    ...Object.values(withoutSourceSecrets(env)).filter((value) => /^(?:https?|wss?):\/\//i.test(value)),
    ...texts.flatMap(([, text]) => grpcServers(text)).map((address) => `tcp://${address}`),
  ]
  const from = onlyPlace(urls.map(placeOf))
  const movedValues = <T>(values: T): T =>
    JSON.parse(JSON.stringify(values), (_name, value: unknown) =>
      typeof value === 'string' ? movedUrl(value, from, to) : value,
    ) as T
  return {
    script: {
      ...script,
      modules: {
        ...script.modules,
        ...Object.fromEntries(texts.map(([path, text]) => [path, movedSource(text, from, to)])),
      },
      env: movedValues(env),
    },
    movedValues,
    moved: movedText('the requests of the script', from, to, []),
  }
}

function movedSource(text: string, from: Place, to: URL): string {
  const moved = text.replace(SERVERS, (url) => movedUrl(url, from, to))
  return grpcServers(text).length === 0
    ? moved
    : moved.replace(GRPC_SERVERS, (address) => movedUrl(`tcp://${address}`, from, to).slice('tcp://'.length))
}

function grpcServers(text: string): string[] {
  return text.includes('k6/net/grpc') ? (text.match(GRPC_SERVERS) ?? []) : []
}

function onlyPlace(places: readonly Place[]): Place {
  const hosts = [...new Set(places.map(({ host }) => host))]
  const [place] = places
  if (place === undefined)
    throw new AppError('bad-input', '--target: the script does not contain a server address.', { hint: HINT })
  if (hosts.length === 1) return place
  throw new AppError('bad-input', `--target: the script uses several servers: ${hosts.join(', ')}.`, { hint: HINT })
}
