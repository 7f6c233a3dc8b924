import { writtenHeaderName } from '../../../shared/task/request/header-name.ts'
import type { AuthSpec, RequestSpec, StepSpec } from '../../../shared/task/task.ts'
import { encodeUrlText, percentEncoded } from './foreign.ts'
import type { ImportNotes } from './notes.ts'
import { encoded, templateOf, type Part } from './template-parts.ts'

/**
 * Combines the authentication of several requests. If all use the same, it becomes a setting of the task; otherwise
 * each request gets a header. Some kinds cannot be written as a header: OAuth 2.0, because its token must be fetched
 * first, those of {@link isComputed}, and Basic with a generated value, which `{{base64 …}}` does not accept. The
 * first of these becomes the setting of the task, and the other requests replace it with their own.
 */
export class FoundAuth {
  /** The authentication to set on the task as a whole, if any. */
  readonly ofTask: { auth?: AuthSpec }
  /** Undefined: the request uses the authentication of the task. */
  readonly #ofRequests: readonly (AuthSpec | null | undefined)[]
  readonly #translate: (text: string) => string
  readonly #resolve: (text: string) => string
  readonly #notes: ImportNotes

  /**
   * @param translate replaces the file's variables with task variables.
   * @param resolve replaces the file's variables with their values, where known. Omit both if the file has no
   * variables.
   */
  constructor(
    auths: readonly (AuthSpec | null)[],
    notes: ImportNotes,
    translate = (text: string): string => text,
    resolve = (text: string): string => text,
  ) {
    this.#translate = translate
    this.#resolve = resolve
    this.#notes = notes
    const kinds = new Map(auths.flatMap((auth) => (auth === null ? [] : [[JSON.stringify(auth), auth] as const])))
    const [first] = kinds.values()
    const clients = [...kinds.values()].filter(({ type }) => type === 'oauth2')
    const only = clients[0] ?? [...kinds.values()].find((auth) => this.#onlyOfTask(auth))
    const common = only ?? (kinds.size === 1 && first !== undefined && !auths.includes(null) ? first : undefined)
    noteClients(clients, notes)
    if (first !== undefined)
      notes.take('auth-kind', { kind: [...new Set([...kinds.values()].map(({ type }) => type))].join(', ') })
    this.ofTask = common === undefined ? {} : { auth: this.#translated(common) }
    this.#ofRequests = auths.map((auth) =>
      auth?.type === 'oauth2' || JSON.stringify(auth) === JSON.stringify(common) ? undefined : auth,
    )
  }

  /** The fields of the step that sends a request with its authentication. */
  authorized(request: RequestSpec, index: number): Pick<StepSpec, 'request' | 'auth'> {
    const auth = this.#ofRequests[index]
    const common = this.ofTask.auth
    if (common === undefined) return { request: this.#withCredentials(request, auth ?? null) }
    if (auth === undefined) return { request: withoutHeaderOf(common, request, this.#notes) }
    return auth !== null && this.#onlyOfTask(auth)
      ? { request, auth: this.#translated(auth) }
      : { request: this.#withCredentials(request, auth), auth: 'none' }
  }

  /** A header that the request already has is kept. */
  #withCredentials(request: RequestSpec, auth: AuthSpec | null): RequestSpec {
    switch (auth?.type) {
      case undefined:
      case 'oauth2':
      case 'aws':
      case 'digest':
      case 'ntlm':
        return request
      case 'bearer':
        return withHeader(request, 'Authorization', `Bearer ${this.#translate(auth.token)}`)
      case 'basic':
        return withHeader(request, 'Authorization', this.#basicHeader(auth)!)
      case 'api-key':
        if (auth.in === 'header') return withHeader(request, this.#resolve(auth.name), this.#translate(auth.value))
        return withParameter(request, this.#resolve(auth.name), this.#translate(auth.value))
    }
  }

  #onlyOfTask(auth: AuthSpec): boolean {
    return auth.type === 'oauth2' || isComputed(auth) || (auth.type === 'basic' && this.#basicHeader(auth) === null)
  }

  #basicHeader({ username, password }: Extract<AuthSpec, { type: 'basic' }>): string | null {
    return basicHeader(this.#translate(`${username}:${password}`))
  }

  #translated(auth: AuthSpec): AuthSpec {
    const closed = new Set(['type', 'in', 'credentialsIn', 'name'])
    return Object.fromEntries(
      Object.entries(auth).map(([key, value]) => [
        key,
        closed.has(key)
          ? value
          : key === 'tokenUrl'
            ? this.#resolve(value as string)
            : this.#translate(value as string),
      ]),
    ) as AuthSpec
  }
}

/** Whether the header is computed when a request is sent, so that only `auth` can express it. */
export function isComputed({ type }: AuthSpec): boolean {
  return type === 'aws' || type === 'digest' || type === 'ntlm'
}

/** The Authorization header for `user:password`, which may contain variables. Null if one is a generated value. */
export function basicHeader(text: string): string | null {
  const parts = text
    .split(/\{\{\s*((?:'[^']*'|"[^"]*"|[^{}'"])*?)\s*\}\}/)
    .flatMap((piece, i): Part[] =>
      i % 2 === 1 ? [/^['"]/.test(piece) ? piece.slice(1, -1) : { variable: piece }] : piece === '' ? [] : [piece],
    )
  const isGenerated = parts.some((part) => typeof part === 'object' && !/^\w+\.[\w.-]+$/.test(part.variable))
  return isGenerated ? null : `Basic ${templateOf([encoded(parts, 'base64')])}`
}

/** The header that an authentication sets, in lower case; null if none. */
function headerOf(auth: AuthSpec): string | null {
  if (auth.type !== 'api-key') return 'authorization'
  return auth.in === 'query' ? null : auth.name.toLowerCase()
}

export function hasHeader({ headers }: RequestSpec, name: string): boolean {
  return writtenHeaderName(headers, name) !== undefined
}

function withHeader(request: RequestSpec, name: string, value: string): RequestSpec {
  return hasHeader(request, name) || name === ''
    ? request
    : { ...request, headers: { ...request.headers, [name]: value } }
}

/** Sets a query parameter, and replaces those with the same name. @param value may contain variables of the task. */
export function withParameter(request: RequestSpec, name: string, value: string): RequestSpec {
  const [, path = '', query = ''] = /^([^?]*)\??([^]*)$/.exec(request.url) ?? []
  const key = percentEncoded(name)
  const others = query.split('&').filter((pair) => pair !== '' && pair.split('=')[0] !== key)
  const encodedValue = value
    .split(/(\{\{(?:'[^']*'|[^{}'])*\}\})/)
    .map((piece, index) => (index % 2 === 0 ? encodeUrlText(piece).replace(/[&#]/g, encodeURIComponent) : piece))
    .join('')
  return { ...request, url: `${path}?${[...others, `${key}=${encodedValue}`].join('&')}` }
}

/** Removes the header that an authentication sets from a request, and reports that. */
export function withoutHeaderOf(auth: AuthSpec, request: RequestSpec, notes: ImportNotes): RequestSpec {
  const header = headerOf(auth)
  const own = header === null ? undefined : writtenHeaderName(request.headers, header)
  if (own === undefined) return request
  notes.skip(`${request.method} ${request.url.replace(/\?.*$/s, '')}: ${own}`, 'overridden')
  return { ...request, headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => name !== own)) }
}

/** Reports OAuth 2.0 logins that differ. It is a gap if requests would be sent as another client. */
export function noteClients(auths: readonly AuthSpec[], notes: ImportNotes): void {
  const clients = auths.filter((auth) => auth.type === 'oauth2')
  const differ = (key: (client: (typeof clients)[number]) => string): boolean => new Set(clients.map(key)).size > 1
  if (!differ((one) => JSON.stringify(one))) return
  const gap = differ(({ tokenUrl, clientId }) => `${tokenUrl} ${clientId}`) ? 'write' : undefined
  notes.skip({ what: 'oauth2', gap }, 'auth-for-all')
}
