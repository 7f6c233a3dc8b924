import type { RequestSpec } from '../../../shared/task/task.ts'
import { IMPORT_LIMITS } from '../../../shared/input-limits.ts'
import { parseJson } from '../../../shared/json-text.ts'

/**
 * Reads documents of other programs, whose structure is not guaranteed. A value of an unexpected type counts as
 * missing.
 */

export type Foreign = Readonly<Record<string, unknown>>

/** The object, or an empty one. */
export function record(value: unknown): Foreign {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Foreign) : {}
}

/** The list, or an empty one. */
export function list(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : []
}

/** Text as it is; numbers and booleans as text; otherwise undefined. */
export function text(value: unknown): string | undefined {
  if (typeof value === 'string') return value
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : undefined
}

/** Converts any value to text. Objects and lists become JSON; null and undefined become an empty string. */
export function writtenOf(value: unknown): string {
  return text(value) ?? (value === undefined || value === null ? '' : JSON.stringify(value))
}

/** An own property, never an inherited one. */
export function member(value: unknown, name: string): unknown {
  const object = record(value)
  return Object.hasOwn(object, name) ? object[name] : undefined
}

/** False beyond the limits of an import, so that such a body stays a text. */
export function isJson(written: string): boolean {
  try {
    parseJson(written, IMPORT_LIMITS)
    return true
  } catch {
    return false
  }
}

export function number(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isFinite(value) ? value : undefined
}

/** Moves a URL to another server: keeps path and query after the given base URL. */
export function moveUrl(url: string, server: string | undefined): string {
  return server === undefined
    ? url
    : `${server.replace(/\/+$/, '')}${url.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/?#]*/i, '')}`
}

/**
 * Moves a request to another server. Servers compare `Origin` and `Referer` with their own address, so these move too.
 */
export function moveRequest<T extends Pick<RequestSpec, 'url' | 'headers'>>(request: T, server: string | undefined): T {
  if (server === undefined) return request
  const originOf = (url: string): string => URL.parse(url)?.origin ?? url
  const headers = Object.entries(request.headers).map(([name, value]) => {
    if (typeof value !== 'string' || originOf(value) !== originOf(request.url)) return [name, value] as const
    return [
      name,
      /^origin$/i.test(name) ? originOf(server) : /^referer$/i.test(name) ? moveUrl(value, server) : value,
    ] as const
  })
  return { ...request, url: moveUrl(request.url, server), headers: Object.fromEntries(headers) }
}

/** Encodes a part of a URL. A lone surrogate, which would make `encodeURIComponent` throw, becomes U+FFFD. */
export function percentEncoded(text: string): string {
  return encodeURIComponent(text.toWellFormed())
}

/**
 * Encodes characters that are not allowed in a URL. Percent signs stay, because they belong to text that is already
 * encoded.
 */
export function encodeUrlText(written: string): string {
  return written.toWellFormed().replace(/[\s"<>\\^`|\u0000-\u001f\u007f]/g, (sign) => encodeURIComponent(sign))
}
