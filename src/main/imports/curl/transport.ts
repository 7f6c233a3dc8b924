import { proxyTo } from '../../../shared/task/request/allowed-hosts.ts'
import { formatConnectTo, formatResolve, parseConnectTo, parseResolve } from '../../../shared/task/running/route.ts'
import type { TransportSpec } from '../../../shared/task/task.ts'
import { serverOf } from '../../../shared/task/request/url-host.ts'
import { percentEncoded } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { CurlFlag } from './flags.ts'

/** Converts flags of curl that configure the connection to the transport settings of a task. */
type Handler = (flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes) => void

const HANDLERS: Record<string, Handler> = {
  insecure: (_, transport, notes) => {
    transport.insecure = true
    notes.take('insecure')
  },
  location: follow,
  'location-trusted': follow,
  http2: (_, transport, notes) => protocol('http2', transport, notes),
  'http2-prior-knowledge': (_, transport, notes) => protocol('http2', transport, notes),
  'http1.1': (_, transport, notes) => protocol('http1', transport, notes),
  'max-time': timeout,
  proxy,
  noproxy: ({ value }, transport) => {
    transport.noProxy = value.split(/[\s,]+/).filter((host) => host !== '')
  },
  resolve,
  'connect-to': connectTo,
}

/** Applies a flag that configures the connection. Returns false for any other flag. */
export function readTransportFlag(flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): boolean {
  const handler = Object.hasOwn(HANDLERS, flag.name) ? HANDLERS[flag.name] : undefined
  handler?.(flag, transport, notes)
  return handler !== undefined
}

/** Adds `-U user:password` to the URL of the proxy. */
export function withProxyUser(transport: Partial<TransportSpec>, user: string): void {
  if (transport.proxy === undefined) return
  const [, name = '', password = ''] = /^([^:]*):?([^]*)$/.exec(user) ?? []
  const credentials = `${percentEncoded(name)}:${percentEncoded(password)}@`
  transport.proxy = transport.proxy.replace(/^(https?:\/\/)(?:[^@/]*@)?/i, `$1${credentials.replaceAll('$', '$$$$')}`)
}

/**
 * A task cannot have both a proxy and `--resolve` or `--connect-to`. The proxy is kept, unless `--noproxy` names the
 * hosts of all URLs.
 */
export function chooseRoute(transport: Partial<TransportSpec>, urls: readonly string[], notes: ImportNotes): void {
  if (transport.proxy === undefined) return
  const hasRules = transport.resolve !== undefined || transport.connectTo !== undefined
  const servers = urls.flatMap((url) => URL.parse(url) ?? []).map(serverOf)
  if (hasRules && servers.every((server) => proxyTo(transport, server) === null)) {
    notes.skip('--proxy', 'not-proxied')
    delete transport.proxy
    return
  }
  notes.take('proxy')
  if (transport.resolve !== undefined) notes.skip('--resolve', 'proxied')
  if (transport.connectTo !== undefined) notes.skip('--connect-to', 'proxied')
  delete transport.resolve
  delete transport.connectTo
}

function follow(_: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): void {
  if (transport.follow !== true) notes.take('follow')
  transport.follow = true
}

function protocol(wanted: 'http1' | 'http2', transport: Partial<TransportSpec>, notes: ImportNotes): void {
  transport.protocol = wanted
  notes.take(wanted)
}

function timeout(flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): void {
  const seconds = /^\d{1,5}(\.\d{1,3})?$/.test(flag.value) ? Number(flag.value) : 0
  if (seconds < 0.001 || seconds > 600) return notes.skip(flag.written, 'value', { value: flag.value.slice(0, 40) })
  transport.timeout = `${seconds}s`
  notes.take('timeout', { timeout: transport.timeout })
}

/** Without a scheme and a port, curl assumes an HTTP proxy on port 1080. */
function proxy(flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): void {
  if (/^socks/i.test(flag.value)) return notes.skip(flag.written, 'socks')
  const url = /^https?:\/\//i.test(flag.value) ? flag.value : `http://${flag.value}`
  if (flag.value === '' || !URL.canParse(url))
    return notes.skip(flag.written, 'value', { value: flag.value.slice(0, 40) })
  transport.proxy = /:\d+\/?$/.test(url) ? url : `${url.replace(/\/$/, '')}:1080`
}

/**
 * A leading `+` lets the entry expire in curl, which is ignored here. `-host:port` removes an entry and is not
 * supported.
 */
function resolve(flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): void {
  const parsed = parseResolve(flag.value)
  if (!parsed.ok || flag.value.startsWith('-'))
    return notes.skip(`${flag.written} ${flag.value}`, 'value', { value: flag.value.slice(0, 40) })
  transport.resolve = [...(transport.resolve ?? []), formatResolve(parsed.rule)]
  notes.take('resolve', { rule: formatResolve(parsed.rule) })
}

function connectTo(flag: CurlFlag, transport: Partial<TransportSpec>, notes: ImportNotes): void {
  const parsed = parseConnectTo(flag.value)
  if (!parsed.ok) return notes.skip(`${flag.written} ${flag.value}`, 'value', { value: flag.value.slice(0, 40) })
  transport.connectTo = [...(transport.connectTo ?? []), formatConnectTo(parsed.rule)]
  notes.take('connect-to', { rule: formatConnectTo(parsed.rule) })
}
