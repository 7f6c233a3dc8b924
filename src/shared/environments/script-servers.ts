import { mentions, type ScriptSpec } from '../task/script.ts'
import { withoutSourceSecrets } from '../task/secret-sources.ts'
import { busiestOn, movedUrl, serverPlace, type Moves, type Place } from './servers.ts'

/** The requests of a script are only known while it runs, so its servers are looked for in its source text. */

/** Matches the scheme and host of a quoted URL, as in `'https://shop.example/orders'`, except in imports. */
const SERVERS =
  /(?<!\b(?:import|from)\s*['"]|\b(?:import|require)\s*\(\s*['"])(?<=['"`])(?:https?|wss?):\/\/[^\s/?#'"`$\\]+/gi
/** The address of a gRPC server: `'shop.example:50051'`. */
const GRPC_SERVERS = /(?<=['"`])(?:[\w.-]+|\[[\da-f:]+\]):\d{2,5}(?=['"`])/gi
const DEFAULT_VALUE = /__ENV\.(\w+)\s*(?:\|\||\?\?)\s*['"`][^'"`]*['"`]/g

/** Whether the script uses `__ENV.TARGET`, and so needs no change for another main server. */
export function readsTarget(script: ScriptSpec): boolean {
  return ownModules(script).some(([, text]) => text.includes('__ENV') && /\bTARGET\b/.test(text))
}

/** The servers in the source text and in the given variables, one per host. */
export function scriptPlaces(script: ScriptSpec, env: Record<string, string>): Place[] {
  const places = urlsIn(
    ownModules(script).map(([, text]) => text),
    env,
  ).map(serverPlace)
  return [...new Set(places.map(({ host }) => host))].map((host) => busiestOn(host, places))
}

/** The addresses that a script is likely to use. A default, as in `__ENV.BASE || 'http://localhost'`, counts only if it applies. */
export function scriptUrls(script: ScriptSpec): string[] {
  const { env = {} } = script
  const texts = ownModules(script).map(([, text]) =>
    text.replace(DEFAULT_VALUE, (all, name: string) => (env[name] ? '' : all)),
  )
  const read = Object.entries(env).filter(([name]) => /^\w+$/.test(name) && mentions(script, name))
  return urlsIn(texts, Object.fromEntries(read))
}

export function quotedServers(text: string): string[] {
  return text.match(SERVERS) ?? []
}

function urlsIn(texts: readonly string[], env: Record<string, string>): string[] {
  return [
    ...texts.flatMap(quotedServers),
    ...Object.values(withoutSourceSecrets(env)).filter((value) => /^(?:https?|wss?):\/\//i.test(value)),
    ...texts.flatMap(grpcServers).map((address) => `tcp://${address}`),
  ]
}

export function movedModules(script: ScriptSpec, moves: Moves): ScriptSpec['modules'] {
  return {
    ...script.modules,
    ...Object.fromEntries(ownModules(script).map(([path, text]) => [path, movedSource(text, moves)])),
  }
}

function ownModules({ modules }: ScriptSpec): [path: string, text: string][] {
  return Object.entries(modules).filter(([path]) => !path.includes('://'))
}

function movedSource(text: string, moves: Moves): string {
  const moved = text.replace(SERVERS, (url) => movedUrl(url, moves))
  return grpcServers(text).length === 0
    ? moved
    : moved.replace(GRPC_SERVERS, (address) => movedUrl(`tcp://${address}`, moves).slice('tcp://'.length))
}

function grpcServers(text: string): string[] {
  return text.includes('k6/net/grpc') ? (text.match(GRPC_SERVERS) ?? []) : []
}
