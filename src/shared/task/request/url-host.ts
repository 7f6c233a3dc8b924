import { isSecureUrl } from '../protocol.ts'

/** Removes the brackets around an IPv6 address: `[::1]` becomes `::1`. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '')
}

/** Host name or address of a URL, without brackets. */
export function urlHost(url: URL): string {
  return withoutBrackets(url.hostname)
}

/** Host and port of an http or https URL. */
export function endpointOf(url: URL): { host: string; port: number } {
  return { host: urlHost(url), port: url.port === '' ? (url.protocol === 'https:' ? 443 : 80) : Number(url.port) }
}

export interface Server {
  /** It uses TLS. */
  secure: boolean
  /** Without brackets. */
  host: string
  port: number
}

/** The server of a URL of any protocol. */
export function serverOf(url: URL): Server {
  const secure = isSecureUrl(url.href)
  return { secure, host: urlHost(url), port: Number(url.port) || (secure || url.protocol === 'grpc:' ? 443 : 80) }
}

/** The beginning of a URL, up to its path. It can have variables. */
export function hostPart(url: string): string {
  return /^(?:(?:[a-z][a-z0-9+.-]*|\{\{[^{}]*\}\}):\/\/)?(?:\{\{[^{}]*\}\}|[^/?#{])*/i.exec(url)?.[0] ?? ''
}
