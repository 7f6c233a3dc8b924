import { msg } from '../../messages/en/request.ts'
import { english, type Text } from '../../messages/message.ts'
import { joinPath } from '../../plain-input.ts'
import { isIpAddress } from '../request/allowed-hosts.ts'
import type { TransportSpec, TaskSpec } from '../task.ts'
import { withoutBrackets } from '../request/url-host.ts'
import { knownUrl } from '../request/run-server.ts'
import type { Workload } from '../workload.ts'
import { workloadsIn } from '../scenarios/scenarios.ts'

/**
 * Rules that redirect connections, in the syntax of curl's `--resolve` and `--connect-to`. Each is one line of text.
 */

/** `host:port:address[,address]`: use these addresses for a host instead of looking it up. */
export interface ResolveRule {
  /** In lower case; `*` for any host. Throughout this module, IPv6 addresses have no brackets. */
  host: string
  port: number
  addresses: string[]
}

/**
 * `host:port:host2:port2`: connect to host2:port2 instead. An empty `host` or `port` (stored as 0) matches anything. An
 * empty `host2` or `port2` keeps the original. Unlike in curl, `host` can begin with `*`, as in k6's `hosts` option.
 */
export interface ConnectRule {
  host: string
  port: number
  toHost: string
  toPort: number
}

export interface Route {
  host: string
  port: number
  /** Known addresses of the host; null: look it up. */
  addresses: readonly string[] | null
}

export type Parsed<T> = { ok: true; rule: T } | { ok: false; message: Text; hint: Text }

const HOST = String.raw`\[[0-9a-f:.]+\]|[^:\s/?#@,]*`
const RESOLVE = new RegExp(String.raw`^\+?(${HOST}):(\d{1,5}):(\S+)$`, 'i')
const CONNECT = new RegExp(String.raw`^(${HOST}):(\d{0,5}):(${HOST}):(\d{0,5})$`, 'i')

export function parseResolve(text: string): Parsed<ResolveRule> {
  const hint = msg('resolve.example')
  const [, host = '', port = '', list = ''] = RESOLVE.exec(text.trim()) ?? []
  const addresses = list.split(',').map((address) => withoutBrackets(address.trim()))
  if (host === '' || !isPort(Number(port)))
    return { ok: false, message: msg('resolve.invalid', { value: JSON.stringify(text.slice(0, 80)) }), hint }
  const wrong = addresses.find((address) => !isAddress(address))
  return wrong === undefined
    ? { ok: true, rule: { host: withoutBrackets(host).toLowerCase(), port: Number(port), addresses } }
    : { ok: false, message: msg('resolve.addressInvalid', { address: JSON.stringify(wrong.slice(0, 80)) }), hint }
}

export function parseConnectTo(text: string): Parsed<ConnectRule> {
  const hint = msg('connectTo.example')
  const match = CONNECT.exec(text.trim())
  const [, host = '', port = '', toHost = '', toPort = ''] = match ?? []
  const ports = [port, toPort].every((one) => one === '' || isPort(Number(one)))
  if (match === null || !ports || (toHost === '' && toPort === ''))
    return { ok: false, message: msg('connectTo.invalid', { value: JSON.stringify(text.slice(0, 80)) }), hint }
  return {
    ok: true,
    rule: {
      host: withoutBrackets(host).toLowerCase(),
      port: Number(port),
      toHost: withoutBrackets(toHost).toLowerCase(),
      toPort: Number(toPort),
    },
  }
}

export function formatResolve({ host, port, addresses }: ResolveRule): string {
  return `${bracketed(host)}:${port}:${addresses.map(bracketed).join(',')}`
}

export function formatConnectTo({ host, port, toHost, toPort }: ConnectRule): string {
  return `${bracketed(host)}:${port || ''}:${bracketed(toHost)}:${toPort || ''}`
}

/**
 * Where to connect for a host and port. Applies `connectTo` first, then `resolve` to the result. The rules must have
 * been validated.
 */
export function routeTo(
  { resolve = [], connectTo = [] }: Pick<TransportSpec, 'resolve' | 'connectTo'>,
  host: string,
  port: number,
): Route {
  const instead = connectTo
    .map(ruleOf(parseConnectTo))
    .find((rule) => isHostOf(rule, host.toLowerCase()) && (rule.port === 0 || rule.port === port))
  const to = { host: instead?.toHost || host, port: instead?.toPort || port }
  const known = resolve
    .map(ruleOf(parseResolve))
    .find((rule) => (rule.host === '*' || rule.host === to.host.toLowerCase()) && rule.port === to.port)
  return { ...to, addresses: known?.addresses ?? null }
}

function isHostOf({ host: pattern }: ConnectRule, host: string): boolean {
  return pattern === '' || pattern === host || (pattern.startsWith('*') && host.endsWith(pattern.slice(1)))
}

function ruleOf<T>(parse: (text: string) => Parsed<T>): (text: string) => T {
  return (text) => {
    const parsed = parse(text)
    if (!parsed.ok) throw new TypeError(english(parsed.message))
    return parsed.rule
  }
}

function isPort(port: number): boolean {
  return port >= 1 && port <= 65_535
}

function isAddress(text: string): boolean {
  return isIpAddress(text) && !text.includes('%')
}

function bracketed(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}

/**
 * A host that a task connects to: a name or address in lower case without brackets, and the path of the field that
 * names it.
 */
export interface ReachedHost {
  host: string
  path: string
}

/** The other schemes need a port. */
const DEFAULT_PORTS: Record<string, number> = { http: 80, ws: 80, https: 443, wss: 443, grpcs: 443 }

/**
 * Every host that the task and its scenarios connect to, each once. In a task with scenarios, `path` points into the
 * first scenario that reaches the host.
 */
export function reachedHosts(spec: TaskSpec): ReachedHost[] {
  const reached = workloadsIn(spec).flatMap(({ name, spec: own }) =>
    hostsOf(own).map(({ host, path }) => ({
      host,
      path: name === '' ? path : `${joinPath('scenarios', name)}.${path}`,
    })),
  )
  return reached.filter(({ host }, index) => reached.findIndex((one) => one.host === host) === index)
}

/**
 * Every host that a task connects to: targets and the token endpoint after `connectTo` and `resolve` have
 * been applied, and the proxy. The targets of a script, and hosts from values of the run, are only known while it runs;
 * the engine checks them when it connects.
 */
function hostsOf({ request, steps, script, auth, transport }: Workload): ReachedHost[] {
  const single = script === undefined ? [{ url: request.url, path: 'request.url' }] : []
  const urls = steps?.map((step, index) => ({ url: step.request.url, path: `steps[${index}].request.url` })) ?? single
  const token = auth?.type === 'oauth2' ? [{ url: auth.tokenUrl, path: 'auth.tokenUrl' }] : []
  const proxy = transport.proxy === undefined ? [] : [{ host: hostOf(transport.proxy), path: 'transport.proxy' }]
  return [...[...urls, ...token].flatMap(({ url, path }) => connectedHosts(url, path, transport)), ...proxy]
}

function connectedHosts(written: string, path: string, transport: TaskSpec['transport']): ReachedHost[] {
  const url = knownUrl(written)
  if (url === null) return []
  const port = Number(new URL(url).port) || DEFAULT_PORTS[new URL(url).protocol.slice(0, -1)] || 0
  const { host, addresses } = routeTo(transport, hostOf(url), port)
  if (addresses !== null) return addresses.map((address) => ({ host: address, path: 'transport.resolve' }))
  return [{ host, path: host === hostOf(url) ? path : 'transport.connectTo' }]
}

function hostOf(url: string): string {
  return withoutBrackets(new URL(url).hostname).toLowerCase()
}
