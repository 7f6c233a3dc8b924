import { headerNameProblem, headerValueProblem, isSetByTransport } from '../../../shared/task/request/header-rules.ts'
import type { ImportNotes } from './notes.ts'

/**
 * The headers of an imported request. Headers that only browsers send and those that are set automatically are left out
 * and reported.
 */

const BROWSER_ONLY = ['dnt', 'priority', 'purpose', 'x-client-data', 'upgrade-insecure-requests']
const BROWSER_FAMILIES = ['sec-ch-', 'sec-fetch-', 'sec-gpc', 'sec-purpose']

export class ImportHeaders {
  /** Lower-case name → name in its first spelling, and the values. */
  readonly #headers = new Map<string, { name: string; values: string[] }>()
  /** Given as `Name:`, which makes curl leave the header out. */
  readonly #removed = new Set<string>()
  readonly #notes: ImportNotes

  constructor(notes: ImportNotes) {
    this.#notes = notes
  }

  /** Reads the value of `-H`: `Name: value`, `Name:value`, `Name;` (empty value) or `Name:` (leave it out). */
  addLine(line: string): void {
    const match = /^(:?[^:;]*)(:|;\s*$)([^]*)$/.exec(line)
    const name = (match?.[1] ?? '').trim()
    const value = (match?.[3] ?? '').trim()
    if (match === null || name === '') return this.#notes.skip(line, 'no-header')
    if (match[2] === ':' && value === '') return this.#remove(name)
    this.offer(name, value)
  }

  /** Adds a header, unless only browsers send it or it is set automatically. */
  offer(name: string, value: string): void {
    const family = BROWSER_FAMILIES.find((prefix) => name.toLowerCase().startsWith(prefix))
    if (family !== undefined) return this.#notes.skip(family.endsWith('-') ? `${family}*` : family, 'browser')
    if (BROWSER_ONLY.includes(name.toLowerCase())) return this.#notes.skip(name, 'browser')
    if (name.startsWith(':') || isSetByTransport(name)) return this.#notes.skip(name, 'automatic')
    this.add(name, value)
  }

  /** Like {@link offer}, but an invalid header is reported and left out, so that the request can still be sent. */
  offerIfSound(name: string, value: string): void {
    if (this.#isSound(name, value)) this.offer(name, value)
  }

  /** Like {@link offerIfSound}, but keeps headers that usually only browsers send. */
  addIfSound(name: string, value: string): void {
    if (!this.#isSound(name, value)) return
    if (name.startsWith(':') || isSetByTransport(name)) this.#notes.skip(name, 'automatic')
    else this.add(name, value)
  }

  #isSound(name: string, value: string): boolean {
    const wrong =
      name.startsWith(':') || isSetByTransport(name) ? null : (headerNameProblem(name) ?? headerValueProblem(value))
    if (wrong !== null) this.#notes.skip(name, 'refused', { why: wrong.message })
    return wrong === null
  }

  /** Repeated headers are sent repeatedly; cookies are joined into one header, as required. */
  add(name: string, value: string): void {
    const header = this.#headers.get(name.toLowerCase())
    if (header === undefined) this.#headers.set(name.toLowerCase(), { name, values: [value] })
    else if (name.toLowerCase() === 'cookie') header.values = [`${header.values.join('; ')}; ${value}`]
    else header.values.push(value)
  }

  /** Adds a header, unless the command sets it or leaves it out. */
  addDefault(name: string, value: string): void {
    if (!this.has(name) && !this.#removed.has(name.toLowerCase())) this.add(name, value)
  }

  replace(name: string, value: string): void {
    this.#headers.set(name.toLowerCase(), {
      name: this.#headers.get(name.toLowerCase())?.name ?? name,
      values: [value],
    })
  }

  drop(name: string): void {
    this.#headers.delete(name.toLowerCase())
  }

  has(name: string): boolean {
    return this.#headers.has(name.toLowerCase())
  }

  get(name: string): string {
    return this.#headers.get(name.toLowerCase())?.values.join(', ') ?? ''
  }

  get count(): number {
    return this.#headers.size
  }

  toRecord(): Record<string, string | string[]> {
    const entries = [...this.#headers.values()].map(({ name, values }): [string, string | string[]] => [
      name,
      values.length === 1 ? (values[0] ?? '') : values,
    ])
    return Object.fromEntries(entries)
  }

  #remove(name: string): void {
    this.#removed.add(name.toLowerCase())
    this.#notes.skip(`${name}:`, 'removed')
  }
}

/**
 * Reports the `Upgrade` of an HTTP request in a test, which a task cannot send. A server only acts on it if `Connection`
 * names it, so only then does it decide the verdict.
 */
export function noteUpgrade(
  written: readonly (readonly [name: string, value: string])[],
  url: string,
  request: string,
  notes: ImportNotes,
): void {
  const has = (line: RegExp): boolean => written.some(([name, value]) => line.test(`${name}:${value}`))
  if (/^wss?:/i.test(url) || !has(/^upgrade:/i)) return
  notes.skip({ what: `${request}: Upgrade`, gap: has(/^connection:.*\bupgrade\b/i) ? 'verdict' : undefined }, 'upgrade')
}
