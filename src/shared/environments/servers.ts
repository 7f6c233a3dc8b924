import { isRecord, mapStrings } from '../records.ts'
import { EXPRESSIONS } from '../task/masking.ts'
import { protocolOf, SCHEMES } from '../task/protocol.ts'
import { isLifecycleStep } from '../task/steps/steps.ts'
import { mapBases, mapUrls, requestUrls, type Fields } from './task-urls.ts'
import { runServerOf } from '../task/request/run-server.ts'
import { mapParts } from '../task/parts.ts'

/** Replaces the servers of a task, for environments and for `--target`. */

/** A host in lower case, and its port. The port is '' if it is the scheme's default. */
export interface Place {
  host: string
  port: string
}

const URL_PARTS = /^([a-z][a-z0-9+.-]*):\/\/([^/?#]*)([^]*)$/i
/** A URL, a host name with a dot, an IP address, or a host with a port. */
export const ADDRESS = /:\/\/|^[\w.-]+(?:\.[a-z]{2,}|(?:\.\d+){3}|:\d+)(?:\/|$)/i
const USUAL_PORTS: Readonly<Record<string, string>> = { http: '80', ws: '80', https: '443', wss: '443', grpcs: '443' }

/** Returns the replacement for a server, or undefined if it stays. */
export type Moves = (place: Place) => { from: Place; to: URL } | undefined

/** The moves that the `servers` of an environment list. */
export function listedMoves(servers: Record<string, string>): Moves {
  const listed = Object.entries(servers).map(([from, to]) => ({ from: serverPlace(listedUrl(from)), to: new URL(to) }))
  return (place) => listed.find(({ from }) => isSamePlace(from, place))
}

/** A server in that list can be written without a scheme. */
export function listedUrl(server: string): string {
  return server.includes('://') ? server : `${server.endsWith(':80') ? 'http' : 'https'}://${server}`
}

/** Formats a server as users write it, without a trailing slash: `https://preview-12.example`. */
export function serverText(server: URL): string {
  return server.href.replace(/\/$/, '')
}

/**
 * The server that most requests of the iterations go to; several if hosts tie. Logins only decide a tie, and the setup
 * and the teardown do not count, because they often go to another server. A server from a value can stand for many, so
 * it is never the main one.
 */
export function mainPlaces(task: Fields): Place[] {
  const placesOf = (counts: (step: Fields) => boolean): Place[] =>
    requestUrls(task, counts).flatMap((url) => (runServerOf(url) === null ? serverPlace(url) : []))
  const repeated = placesOf(({ once }) => once === undefined)
  const all = placesOf((step) => !isLifecycleStep(step))
  const hosts = mostFrequent(repeated.length > 0 ? repeated : all, 'host')
  return mostFrequent(
    all.filter(({ host }) => hosts.includes(host)),
    'host',
  ).map((host) => busiestOn(host, repeated.length > 0 ? repeated : all))
}

/** The port of a host that occurs most often, or the first of these. */
export function busiestOn(host: string, places: readonly Place[]): Place {
  return {
    host,
    port: mostFrequent(
      places.filter((one) => one.host === host),
      'port',
    )[0]!,
  }
}

function mostFrequent(places: readonly Place[], part: keyof Place): string[] {
  const groups = [...Map.groupBy(places, (place) => place[part])]
  const most = Math.max(...groups.map(([, { length }]) => length))
  return groups.filter(([, { length }]) => length === most).map(([value]) => value)
}

/** Moves the URLs of a valid task. Also Host, Origin and Referer, which servers compare with their own address. */
export function movedTask(task: Fields, moves: Moves): Fields {
  const moved = (url: string): string => movedUrl(url, moves)
  return mapParts(mapBases(mapUrls(task, moved), moved), (part) => {
    const { request } = part
    if (!isRecord(request)) return part
    const headers = mapStrings(request['headers'], (value, name) => movedHeader(name, value, moves))
    return { ...part, request: { ...request, headers } }
  })
}

function movedHeader(name: string, value: string, moves: Moves): string {
  if (/^referer$/i.test(name)) return movedUrl(value, moves)
  if (!/^(?:host|origin)$/i.test(name)) return value
  const isHost = /^host$/i.test(name)
  const place = serverPlace(isHost ? `http://${value}` : value)
  const move = moves(place)
  if (move === undefined) return value
  if (isHost) return isSamePlace(place, move.from) ? move.to.host : value
  return movedUrl(value, () => ({ ...move, to: new URL(move.to.origin) }))
}

/**
 * Moves a URL to its new server. If its port differs from that of `from`, it is another service and keeps its port.
 */
export function movedUrl(url: string, moves: Moves): string {
  const [, scheme = '', , rest = ''] = URL_PARTS.exec(url) ?? []
  const { host, port } = serverPlace(url)
  const move = moves({ host, port })
  if (move?.from.host !== host) return url
  const { from, to } = move
  if (port !== from.port) return `${scheme}://${to.hostname}${port && `:${port}`}${rest}`
  const isSecure = to.protocol === 'https:'
  const protocol = protocolOf(url)
  const needsPort = protocol === 'grpc' || protocol === 'tcp'
  const newPort = to.port || (needsPort ? (isSecure ? '443' : '80') : '')
  const base = to.pathname.replace(/\/+$/, '')
  return `${SCHEMES[protocol][isSecure ? 1 : 0]}://${to.hostname}${newPort && `:${newPort}`}${base}${rest}`
}

export function serverPlace(url: string): Place {
  const [, scheme = '', authority = ''] = URL_PARTS.exec(url) ?? []
  const [, host = '', port = ''] = /^(.*?)(?::(\d+|\{\{[^{}]*\}\}))?$/.exec(authority) ?? []
  return { host: host.toLowerCase(), port: port === USUAL_PORTS[scheme.toLowerCase()] ? '' : port }
}

/** The host of an address with or without a scheme, and its port unless that is the usual one. Never with a login. */
export function hostAndPort(address: string): string {
  const { host, port } = serverPlace(address.includes('://') ? address : `https://${address}`)
  return `${host.replace(/^.*@/, '')}${port && `:${port}`}`
}

/** Scheme, host and port. */
export function urlOrigin(url: string): string {
  return `${url.slice(0, url.indexOf('://')).toLowerCase()}://${runServerOf(url) ?? hostAndPort(url)}`
}

/** The servers of a task that come from values of the run, as written: `https://{{shops.host}}`. */
export function valueServers(task: Fields): string[] {
  return [...new Set(requestUrls(task).flatMap((url) => (runServerOf(url) === null ? [] : urlOrigin(url))))]
}

/** @param hosts results of {@link hostAndPort}. A variable in one of them stands for any value. */
export function isAmongHosts(server: string, hosts: readonly string[]): boolean {
  const patternOf = (host: string): string =>
    host
      .replace(EXPRESSIONS, '\0')
      .replace(/[^\w\0:-]/g, '\\$&')
      .replace(/:\0$/, '(?::\\d+)?')
      .replaceAll('\0', '.*')
  return hosts.some((host) => new RegExp(`^${patternOf(host)}$`).test(hostAndPort(server)))
}

export function isSamePlace(one: Place, other: Place): boolean {
  return one.host === other.host && one.port === other.port
}
