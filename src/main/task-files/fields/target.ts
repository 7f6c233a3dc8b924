import { AppError, type Problem } from '../../../shared/errors.ts'
import { english } from '../../../shared/messages/message.ts'
import { protocolOf, SCHEMES } from '../../../shared/task/protocol.ts'
import { isStage } from '../../../shared/task/workload/steps.ts'
import { readTargetUrl } from '../../../shared/task/request/target-url.ts'
import { isRecord } from '../../../shared/records.ts'
import { mapParts, type Fields, type RawTask } from '../sources/task-source.ts'

/**
 * `--target URL`: runs the same task against another server. Only requests to the task's main host move; those to other
 * hosts, such as an identity provider, are unchanged. If the task uses `{{env.TARGET}}`, only those URLs move.
 */

/** A host in lower case, and its port. The port is '' if it is the scheme's default. */
export interface Place {
  host: string
  port: string
}

const URL_PARTS = /^([a-z][a-z0-9+.-]*):\/\/([^/?#]*)([^]*)$/i
const USUAL_PORTS: Readonly<Record<string, string>> = { http: '80', ws: '80', https: '443', wss: '443', grpcs: '443' }
const IN_TASK = "Write the server as a variable in the task, e.g. url: '{{env.TARGET}}/orders'."

/** Parses the value of `--target`. Throws AppError `bad-input`. */
export function parseTarget(written: string): URL {
  const read = readTargetUrl(written)
  if (!read.ok) throw new AppError('bad-input', `--target: ${english(read.message)}`, { hint: read.hint })
  const url = new URL(read.url)
  if (url.search === '') return url
  throw new AppError('bad-input', '--target: a server URL cannot have a query.', { hint: `Remove ${url.search}` })
}

/** Formats a server as users write it, without a trailing slash: `https://preview-12.example`. */
export function serverText(server: URL): string {
  return server.href.replace(/\/$/, '')
}

/**
 * Replaces variables in hosts by their values, because the host must be known before the run. Variables without a value
 * stay, and are reported when the task is checked.
 */
export function fillHosts(task: RawTask, target: URL | null): RawTask {
  const valuesOf = (name: string): Fields => (isRecord(task[name]) ? task[name] : {})
  const values: Record<string, Fields> = {
    env: { ...process.env, ...valuesOf('env'), ...(target === null ? {} : { TARGET: serverText(target) }) },
    vars: valuesOf('vars'),
  }
  return mapUrls(task, (url) => {
    const host = hostPart(url)
    const filled = host.replace(/\{\{\s*(env|vars)\.([A-Za-z_]\w*)\s*\}\}/g, (variable, kind: string, name: string) => {
      const value = values[kind]?.[name]
      return typeof value === 'string' && value !== '' ? value : variable
    })
    const rest = url.slice(host.length)
    return `${rest.startsWith('/') && filled !== host ? filled.replace(/\/+$/, '') : filled}${rest}`
  })
}

/** Whether the task uses `{{env.TARGET}}` as a server. */
export function namesTarget(task: Fields): boolean {
  return requestUrls(task).some((url) => /\{\{\s*env\.TARGET\s*\}\}/.test(hostPart(url)))
}

/** The beginning of a URL, up to its path. It may contain variables. */
function hostPart(url: string): string {
  return /^(?:[a-z][a-z0-9+.-]*:\/\/)?(?:\{\{[^{}]*\}\}|[^/?#{])*/i.exec(url)?.[0] ?? ''
}

/**
 * Points the requests of a valid task at the other server. Also returns a sentence that says what was changed. Throws
 * AppError `bad-input` if the task's main host is ambiguous.
 */
export function moveTask(task: Fields, to: URL): { task: Fields; moved: string } {
  const places = requestUrls(task).map(placeOf)
  // The setup and the teardown do not count here, because they often go to another server, such as a login.
  const from = usualPlace(requestUrls(task, (step) => !isStage(step)).map(placeOf))
  const others = [...new Set(places.map(({ host }) => host))].filter((host) => host !== from.host)
  const problems: Problem[] = []
  const moved = mapUrls(
    task,
    (url) => {
      if (to.pathname !== '/' && isSame(placeOf(url), from) && ['grpc', 'tcp'].includes(protocolOf(url)))
        problems.push({ path: '--target', message: `${url} cannot be moved below the path ${to.pathname}.` })
      return movedUrl(url, from, to)
    },
    (headers) => movedHeaders(headers, from, to),
  )
  if (problems.length > 0) throw new AppError('bad-input', 'Nothing was sent.', { problems: problems.slice(0, 1) })
  const count = places.filter(({ host }) => host === from.host).length
  return { task: moved, moved: movedText(`${count} ${count === 1 ? 'request' : 'requests'}`, from, to, others) }
}

/** Returns the host that most requests go to. Throws AppError `bad-input` if there is a tie. */
function usualPlace(places: readonly Place[]): Place {
  const counts = new Map<string, number>()
  for (const { host } of places) counts.set(host, (counts.get(host) ?? 0) + 1)
  const [[first = '', max = 0] = [], [second = '', next = 0] = []] = [...counts].sort(([, a], [, b]) => b - a)
  if (max === next)
    throw new AppError(
      'bad-input',
      `--target: it is not clear which requests to move: as many go to ${first} as to ${second}.`,
      { hint: IN_TASK },
    )
  return places.find(({ host }) => host === first)!
}

export function movedText(what: string, from: Place, to: URL, others: readonly string[]): string {
  const rest = others.length === 0 ? '' : ` Requests to ${others.join(', ')} are not moved.`
  const before = `${from.host}${from.port && `:${from.port}`}`
  return `Target: ${what} ${before === to.host ? 'sent' : `moved from ${before}`} to ${serverText(to)}.${rest}`
}

/**
 * Moves a URL to the server `to`. If its port differs from that of `from`, it is another service and keeps its port.
 */
export function movedUrl(url: string, from: Place, to: URL): string {
  const [, scheme = '', , rest = ''] = URL_PARTS.exec(url) ?? []
  const { host, port } = placeOf(url)
  if (host !== from.host) return url
  if (port !== from.port) return `${scheme}://${to.hostname}${port && `:${port}`}${rest}`
  const isSecure = to.protocol === 'https:'
  const protocol = protocolOf(url)
  const needsPort = protocol === 'grpc' || protocol === 'tcp'
  const newPort = to.port || (needsPort ? (isSecure ? '443' : '80') : '')
  const base = to.pathname.replace(/\/+$/, '')
  return `${SCHEMES[protocol][isSecure ? 1 : 0]}://${to.hostname}${newPort && `:${newPort}`}${base}${rest}`
}

/** Rewrites Host, Origin and Referer, because servers compare these headers with their own address. */
function movedHeaders(headers: Fields, from: Place, to: URL): Fields {
  const valueOf = (name: string, value: unknown): unknown => {
    if (typeof value !== 'string') return value
    if (/^host$/i.test(name)) return isSame(placeOf(`http://${value}`), from) ? to.host : value
    if (/^origin$/i.test(name)) return movedUrl(value, from, new URL(to.origin))
    return /^referer$/i.test(name) ? movedUrl(value, from, to) : value
  }
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, valueOf(name, value)]))
}

export function placeOf(url: string): Place {
  const [, scheme = '', authority = ''] = URL_PARTS.exec(url) ?? []
  const [, host = '', port = ''] = /^(.*?)(?::(\d+))?$/.exec(authority) ?? []
  return { host: host.toLowerCase(), port: port === USUAL_PORTS[scheme.toLowerCase()] ? '' : port }
}

function isSame(one: Place, other: Place): boolean {
  return one.host === other.host && one.port === other.port
}

/** Returns the URLs of a task's requests. Steps for which `counts` returns false are left out. */
function requestUrls(task: Fields, counts: (step: Fields) => boolean = () => true): string[] {
  const { request, steps, scenarios } = task
  if (isRecord(scenarios))
    return Object.values(scenarios).flatMap((one) => (isRecord(one) ? requestUrls(one, counts) : []))
  const requests = Array.isArray(steps)
    ? steps.map((step) => (isRecord(step) && counts(step) ? step['request'] : null))
    : [request]
  return requests.flatMap((one) => (isRecord(one) && typeof one['url'] === 'string' ? one['url'] : []))
}

/** Applies a change to the URLs of a task's requests, and to its OAuth 2.0 token URL. */
function mapUrls(
  task: Fields,
  change: (url: string) => string,
  changeHeaders: (headers: Fields) => Fields = (headers) => headers,
): Fields {
  const changed = (request: unknown): unknown => {
    if (!isRecord(request) || typeof request['url'] !== 'string') return request
    const { url, headers } = request
    return { ...request, url: change(url), ...(isRecord(headers) ? { headers: changeHeaders(headers) } : {}) }
  }
  return mapParts(task, (part) => {
    const { request, auth } = part
    return {
      ...part,
      ...(request === undefined ? {} : { request: changed(request) }),
      ...(isRecord(auth) && typeof auth['tokenUrl'] === 'string'
        ? { auth: { ...auth, tokenUrl: change(auth['tokenUrl']) } }
        : {}),
    }
  })
}
