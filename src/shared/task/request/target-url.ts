import { msg } from '../../messages/en/request.ts'
import type { Text } from '../../messages/message.ts'
import { SCHEMES } from '../protocol.ts'
import { show } from '../../suggest.ts'

/**
 * Result of reading the URL of a target. A valid one has an allowed scheme (by default http or https), a host, no
 * credentials, and no characters that could end the request line early.
 */
export type TargetUrl = { ok: true; url: string; fragment: string } | { ok: false; message: Text; hint: Text }

const MAX_LENGTH = 65_536
const TASK_SCHEMES = Object.values(SCHEMES).flat()
const EXAMPLE = msg('url.example')
/** Schemes written without slashes. Any other text before a colon is a host, followed by its port. */
const SLASHLESS = /^(mailto|javascript|vbscript|data|file|about|blob|tel|urn|chrome|view-source):/i

/**
 * Reads a URL as people type it. Without a scheme it adds https://, or http:// for this machine and private networks.
 * Otherwise the text is kept unchanged (including international domain names and IPv6), except that the fragment is
 * removed because it is never sent.
 */
export function readTargetUrl(written: string, schemes: readonly string[] = ['http', 'https']): TargetUrl {
  const text = written.replace(/^ +| +$/g, '')
  const unsafe = text === '' ? refuse(msg('url.empty'), EXAMPLE) : unsafeText(text)
  if (unsafe !== null) return unsafe
  const full = withScheme(text, schemes)
  if (typeof full !== 'string') return full
  const authority = /^[a-z]+:\/\/([^/?#]*)/i.exec(full)?.[1] ?? ''
  const wrong = authorityProblem(authority, full) ?? pathProblem(full) ?? methodProblem(full)
  if (wrong !== null) return wrong
  if (!URL.canParse(full)) return refuse(msg('url.hostInvalid', { host: show(authority) }), EXAMPLE)
  const hash = full.indexOf('#')
  return { ok: true, url: hash === -1 ? full : full.slice(0, hash), fragment: hash === -1 ? '' : full.slice(hash) }
}

/** Like {@link readTargetUrl}, but accepts every scheme that a task supports. */
export function readTaskUrl(written: string): TargetUrl {
  return readTargetUrl(written, TASK_SCHEMES)
}

/**
 * Whether a host is this machine, in a private network, or a name without a dot. Such hosts rarely use TLS.
 * This only chooses the scheme. `allowed-hosts.ts` decides which hosts may receive load.
 * @param host without brackets.
 */
function defaultsToHttp(host: string): boolean {
  const name = host.toLowerCase()
  if (name.includes(':')) return name === '::1' || /^f[cd]|^fe[89ab]/.test(name)
  if (/^\d+\.\d+\.\d+\.\d+$/.test(name)) return /^(0|10|127|169\.254|192\.168|172\.(1[6-9]|2\d|3[01]))\./.test(name)
  return !name.includes('.') || /\.(localhost|local|internal|test|lan|home\.arpa)$/.test(name)
}

function unsafeText(text: string): TargetUrl | null {
  if (text.length > MAX_LENGTH) return refuse(msg('url.tooLong', { most: MAX_LENGTH }), msg('url.useBody'))
  const control = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/.exec(text)
  if (control !== null)
    return refuse(
      msg('url.controlCharacter', { code: codePoint(control[0]), position: control.index + 1 }),
      msg('url.removeLineBreak'),
    )
  const space = /\s/.exec(text)
  if (space !== null) return refuse(msg('url.space', { position: space.index + 1 }), msg('url.escapeSpace'))
  if (!text.isWellFormed()) return refuse(msg('url.surrogate'), msg('url.pasteAgain'))
  const backslash = /^[^?#]*?\\/.exec(text)
  return backslash === null
    ? null
    : refuse(msg('url.backslash', { position: backslash[0].length }), msg('url.useSlash'))
}

/** Returns the complete URL, or the problem with its scheme. */
function withScheme(text: string, schemes: readonly string[]): string | TargetUrl {
  const scheme = /^([a-z][a-z0-9+.-]*):\/\//i.exec(text)
  const rest = text.replace(/^[a-z][a-z0-9+.-]*:\/{0,2}/i, '')
  if (scheme !== null) {
    const name = (scheme[1] ?? '').toLowerCase()
    if (schemes.includes(name)) return text
    return refuse(
      msg('url.schemeUnsupported', { scheme: name }),
      msg('url.useScheme', {
        schemes: listOf(schemes),
        scheme: /[ps]s$/.test(name) ? 'https' : 'http',
        rest: short(rest),
      }),
    )
  }
  if (/^https?:/i.test(text))
    return refuse(
      msg('url.slashesMissing'),
      msg('url.didYouMean', { scheme: text.startsWith('https') ? 'https' : 'http', rest: short(rest) }),
    )
  if (SLASHLESS.test(text))
    return refuse(
      msg('url.unsupported', { url: text.slice(0, text.indexOf(':') + 1) }),
      msg('url.useSchemeExample', { schemes: listOf(schemes), example: EXAMPLE }),
    )
  const bare = text.startsWith('//') ? text.slice(2) : text
  return `${defaultsToHttp(hostOf(bare)) ? 'http' : 'https'}://${bare}`
}

function authorityProblem(authority: string, url: string): TargetUrl | null {
  if (authority.includes('@')) return refuse(msg('url.login'), msg('url.useAuthorization'))
  const port = /:([^:\]]*)$/.exec(authority)?.[1]
  if (hostOf(authority) === '') return refuse(msg('url.hostMissing', { url: show(url) }), EXAMPLE)
  if (port === undefined) return null
  const schemes = /^[a-z]+:\/\/(?:https?|wss?|grpcs?|tcp|tls):\/\//i.exec(url)?.[0]
  if (schemes !== undefined) return refuse(msg('url.schemeTwice', { schemes }), msg('url.schemeInVariable'))
  if (!/^\d+$/.test(port)) return refuse(msg('url.portInvalid', { port: show(port) }), msg('url.portExample'))
  return Number(port) >= 1 && Number(port) <= 65_535
    ? null
    : refuse(msg('url.portTooHigh', { port }), msg('url.portExample'))
}

const GRPC_EXAMPLE = msg('grpc.urlExample')

/** The path of a gRPC URL must name a method; nothing may follow it. */
function methodProblem(url: string): TargetUrl | null {
  const [, scheme = '', authority = '', rest = ''] = /^(grpcs?):\/\/([^/?#]*)([^#]*)/i.exec(url) ?? []
  if (scheme === '') return null
  const disguised = disguiseProblem(authority)
  if (disguised !== null) return disguised
  if (scheme.toLowerCase() === 'grpc' && !/:\d+$/.test(authority)) return refuse(msg('grpc.portMissing'), GRPC_EXAMPLE)
  return /^\/[a-z_][\w.]*\/[a-z_]\w*$/i.test(rest)
    ? null
    : refuse(
        msg('grpc.methodMissing', { path: rest === '' || rest === '/' ? msg('url.url') : short(rest) }),
        GRPC_EXAMPLE,
      )
}

/**
 * For tcp, tls and grpc schemes, `URL` does not normalize the host. So IPv4 addresses in unusual notation (hexadecimal,
 * octal, one number) are refused here.
 */
function disguiseProblem(authority: string): TargetUrl | null {
  const host = URL.parse(`http://${authority}`)?.hostname ?? ''
  const disguised = /^[\d.]+$/.test(host) && host !== hostOf(authority)
  return disguised
    ? refuse(
        msg('url.addressHidden', { host: show(hostOf(authority)), address: host }),
        msg('hint.writePlain', { text: host }),
      )
    : null
}

/** A TCP URL consists of a host and a port only. */
function pathProblem(url: string): TargetUrl | null {
  const [, authority = '', rest = ''] = /^(?:tcp|tls):\/\/([^/?#]*)([^#]*)/i.exec(url) ?? []
  if (authority === '') return null
  const disguised = disguiseProblem(authority)
  if (disguised !== null) return disguised
  if (!/:\d+$/.test(authority))
    return refuse(msg('tcp.portMissing'), msg('tcp.portExample', { scheme: url.slice(0, 6), host: authority }))
  return rest === '' || rest === '/' ? null : refuse(msg('tcp.path', { path: short(rest) }), msg('tcp.pathToSend'))
}

/** For example `a://, b:// or c://`. */
function listOf(schemes: readonly string[]): Text {
  const names = schemes.map((name) => `${name}://`)
  return names.length < 2
    ? names.join('')
    : msg('value.or', { first: names.slice(0, -1).join(', '), last: names.at(-1) ?? '' })
}

function hostOf(text: string): string {
  const authority = /^[^/?#]*/.exec(text)?.[0] ?? ''
  return /^\[([^\]]*)\]/.exec(authority)?.[1] ?? authority.replace(/:[^:]*$/, '')
}

function codePoint(character: string): string {
  return `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

function short(text: string): string {
  return text.length > 80 ? `${text.slice(0, 79)}…` : text
}

function refuse(message: Text, hint: Text): TargetUrl {
  return { ok: false, message, hint }
}
