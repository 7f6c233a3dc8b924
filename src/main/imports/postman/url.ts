import { unescape } from 'node:querystring'
import { PROCESS_ENV } from '../../../shared/task/bruno-plan.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import type { AuthSpec } from '../../../shared/task/task.ts'
import { accounted } from '../common/accounting.ts'
import { list, record, text } from '../common/foreign.ts'
import type { ImportNotes } from '../common/notes.ts'
import { variableNamesIn, type DeclaredVariables, type RequestTexts } from './declared.ts'
import { secretPathName } from './secret-path.ts'

/**
 * Converts the URL of a Postman request, which is a text or an object with its parts. Variables may occur anywhere,
 * also in the host.
 */

const NOWHERE = 'http://127.0.0.1:8080'

export interface PostmanUrl {
  url: string
  path: string
  /** The path and the URL with their secret part, only to be compared with `--select`. */
  unshown: string[]
  /** The user and password before the host. They may contain variables of the collection. */
  login: AuthSpec | null
  /** The beginning up to the end of the host: as in the collection, and as in `url`. */
  front: { text: string; url: string }
  /** The scheme and host in the collection, if they are known. */
  origin: string | null
}

/** @param server base URL that replaces the one in the collection. */
export function postmanUrl(
  value: unknown,
  variables: RequestTexts,
  declared: DeclaredVariables,
  server: string | undefined,
  notes: ImportNotes,
): PostmanUrl {
  const whole = trimmedUrl((typeof value === 'string' ? value : fromParts(value)).replace(/#.*$/s, ''))
  const resolvedLogin = loginIn(variables.resolved(whole))
  // Prefers the text as it is written, so that a secret variable stays a variable.
  const login = resolvedLogin === null ? null : (loginIn(whole) ?? resolvedLogin)
  // Notes quote this text, so it must not contain the password.
  const written = login === null ? whole : whole.replace(/^([^/?]*:\/\/)?[^/?]*@/, '$1')
  const { front, origin, inside, behind } = split(written, variables)
  const secret = secretPathName({ front, inside, behind }, declared)
  const inUrl = (part: string): string =>
    secret === null ? variables.inUrl(part) : hiddenPath(part, secret, variables)
  const filled = (part: string): string => withPathVariables(part, record(value)['variable'])
  const head = secret === null ? '' : filled(inside)
  const path = inUrl(head) + variables.inUrl(filled(inside + behind).slice(head.length))
  const later = origin === null ? variables.laterServer(front) : null
  const host = (server ?? origin ?? later ?? unknownHost(written, variables.resolved(front), notes)).replace(/\/+$/, '')
  const url = host + path
  const pathOf = (one: string): string => URL.parse((host + one).replace(/\{\{[^{}]*\}\}/g, '0'))?.pathname ?? one
  const open = secret === null ? null : pathOf(filled(inside + behind))
  return {
    url,
    path: pathOf(path),
    unshown: open === null ? [] : [open, host.replace(/(?<=\/\/[^/]*)\/.*/s, '') + open],
    login,
    front: { text: front, url: host + inUrl(inside) },
    origin,
  }
}

/** Resolves the address of a login, whose path a task cannot take from a variable. Reports a secret in it. */
export function resolvedAddress(
  written: string,
  variables: RequestTexts,
  { declared, notes }: { declared: DeclaredVariables; notes: ImportNotes },
): string {
  const parts = split(written, variables)
  const name = secretPathName(parts, declared)
  // A whole address in a variable such as `tokenUrl` only has the name of a secret.
  if (name !== null && (parts.behind !== '' || !isSecretVariable(name)))
    notes.skip(`tokenUrl: {{${name}}}`, 'secret-shown')
  return variables.resolved(written)
}

/** The path and each parameter get a variable of their own, so each is masked also where it appears alone. */
function hiddenPath(inside: string, name: string, variables: RequestTexts): string {
  return inside.replace(/\{\{[^{}]*\}\}|(?!^\/)(?:(?!\{\{[^{}]*\}\})[^?&;])+/g, (piece, at: number) =>
    /^\{\{[^{}]*\}\}$/.test(piece)
      ? variables.inUrl(piece)
      : variables.hidden(`${name}_${inside.slice(0, at).includes('?') ? 'QUERY' : 'PATH'}`, piece),
  )
}

export function isEmptyUrl(value: unknown): boolean {
  return (typeof value === 'string' ? value : fromParts(value)).trim() === ''
}

/** The password before the host; empty if there is none. */
export function writtenPassword(value: unknown): string {
  const login = loginIn(typeof value === 'string' ? value : fromParts(value))
  return login?.type === 'basic' ? login.password : ''
}

/** Postman sends the white space at the end of a path or a query. */
function trimmedUrl(url: string): string {
  return /[/?]/.test(url.replace('://', '')) ? url.trimStart() : url.trim()
}

function loginIn(url: string): AuthSpec | null {
  const [, user = '', password = ''] = /^([^/?:]*)(?::([^/?]*))?@/.exec(url.replace(/^[^/?]*:\/\//, '')) ?? []
  return user === '' ? null : { type: 'basic', username: unescape(user), password: unescape(password) }
}

/** Prefers the parts to the complete text, because only they show which parameters are disabled. */
function fromParts(value: unknown): string {
  const { raw, protocol, auth, host, port, path, query } = record(value)
  const hostText = Array.isArray(host) ? host.map((label) => text(label) ?? '').join('.') : text(host)
  if (hostText === undefined || hostText === '') {
    accounted(host, path, query)
    return text(raw) ?? ''
  }
  const segments = Array.isArray(path)
    ? path.map((segment) => text(segment) ?? text(record(segment)['value']) ?? '').join('/')
    : (text(path) ?? '').replace(/^\//, '')
  const pairs = list(query)
    .map(record)
    .filter(({ disabled }) => disabled !== true)
    .map(({ key, value: content }) => {
      const encodedKey = encodedInQuery(key, /[&#=]/g)
      return content === null || content === undefined
        ? encodedKey
        : `${encodedKey}=${encodedInQuery(content, /[&#]/g)}`
    })
  const scheme = text(protocol) === undefined || /:\/\//.test(hostText) ? '' : `${text(protocol)}://`
  const { user, password } = record(auth)
  const login = text(user) ? `${text(user)}:${text(password) ?? ''}@` : ''
  return `${scheme}${login}${hostText}${text(port) === undefined || port === '' ? '' : `:${text(port)}`}${segments === '' && path !== '/' ? '' : `/${segments}`}${pairs.length === 0 ? '' : `?${pairs.join('&')}`}`
}

/** Encodes the characters that would end a name or a value in a query, except in the names of variables. */
function encodedInQuery(written: unknown, separators: RegExp): string {
  return (text(written) ?? '')
    .split(/(\{\{[^{}]*\}\})/)
    .map((piece, index) => (index % 2 === 0 ? piece.replace(separators, encodeURIComponent) : piece))
    .join('')
}

/**
 * Splits off scheme and host and resolves their variables, because a task allows none there. `origin` is null if a value
 * is unknown. `inside` is the part of the path that comes from these variables.
 */
function split(
  written: string,
  variables: RequestTexts,
): Record<'front' | 'inside' | 'behind', string> & { origin: string | null } {
  const [, front = '', behind = ''] =
    /^((?:(?:[a-z][a-z0-9+.-]*|\{\{[^{}]*\}\}):\/\/)?(?:\{\{[^{}]*\}\}|[^/?{])*)([^]*)$/i.exec(written) ?? []
  const known = variables.resolved(front)
  const whole = /^[a-z][a-z0-9+.-]*:\/\//i.test(known) ? known : `http://${known}`
  const [, base = '', inside = ''] = /^([^/]*\/\/[^/?]*)([^]*)$/.exec(whole) ?? []
  const isKnown = !base.includes('{{') && URL.canParse(base)
  return {
    front,
    origin: isKnown ? base.replace(/\/\/[^@/]*@/, '//') : null,
    inside,
    behind: inside === '' && base.includes('{{') ? behind.replace(/^(?![/?]|$)/, '/') : behind,
  }
}

function unknownHost(written: string, resolved: string, notes: ImportNotes): string {
  const what = written.replace(/\?.*/s, '')
  // No environment of the collection can give these.
  const ofMachine = variableNamesIn(resolved).find((name) => name.startsWith(PROCESS_ENV))
  if (ofMachine !== undefined)
    notes.skip(what, 'host-value', { server: NOWHERE, name: ofMachine.slice(PROCESS_ENV.length) })
  else notes.skip(what, written.includes('{{') ? 'unknown-host' : 'no-host', { server: NOWHERE })
  return NOWHERE
}

/** Replaces `:id` in a path by the given value. Without one it stays, as in Postman: an invented id could be that of a real record. */
function withPathVariables(rest: string, given: unknown): string {
  const values = new Map(
    list(given)
      .map(record)
      .map(({ key, id, value }) => [text(key) ?? text(id) ?? '', text(value) ?? '']),
  )
  const [, path = '', query = ''] = /^([^?]*)([^]*)$/.exec(rest) ?? []
  const filled = path.split('/').map((segment) => {
    // The variable's name is the whole segment, or else ends at a character such as a dot.
    const whole = values.get(segment.slice(1))
    if (segment.startsWith(':') && whole) return whole
    const [, name = '', ending = ''] = /^:([\w-]+)(.*)$/s.exec(segment) ?? []
    return name !== '' && values.get(name) ? values.get(name) + ending : segment
  })
  return `${filled.join('/')}${query}`
}
