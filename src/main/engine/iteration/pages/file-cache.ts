import { headerValues } from '../../transport/common/response-head.ts'
import type { PageFile } from './page-files.ts'

/** When a cache holds this many files, the oldest is removed to make room. */
const MAX_FILES = 1000
/** Without an explicit lifetime, browsers keep a file for this part of its age (RFC 9111 §4.2.2). */
const PART_OF_AGE = 0.1

/** A file that was loaded before. */
export interface CachedFile {
  /** ms since 1970. Until then, the file need not be requested. */
  freshUntil: number
  /** Headers that ask whether the file has changed. */
  conditions: [name: string, value: string][]
  /** The files that this file loads, such as imported style sheets. */
  files: readonly PageFile[]
}

/** The cached files of a virtual user or of an iteration. Their contents are not stored. */
export class FileCache {
  readonly #files = new Map<string, CachedFile>()

  find(url: string): CachedFile | undefined {
    return this.#files.get(url)
  }

  clear(): void {
    this.#files.clear()
  }

  /** Caches a file if its response headers allow it. @param head as received, one character per byte. */
  store(url: string, head: string, files: readonly PageFile[], nowMs = Date.now()): void {
    this.#files.delete(url)
    const field = fieldsOf(head)
    if (/\bno-store\b/i.test(field('cache-control')) || field('vary').includes('*')) return
    const [etag, changed] = [field('etag'), field('last-modified')]
    const conditions: CachedFile['conditions'] = [
      ...(etag === '' ? [] : [['If-None-Match', etag] as [string, string]]),
      ...(changed === '' ? [] : [['If-Modified-Since', changed] as [string, string]]),
    ]
    const freshUntil = nowMs + lifetimeOf(field, nowMs)
    if (conditions.length === 0 && freshUntil <= nowMs) return
    if (this.#files.size >= MAX_FILES) this.#files.delete(this.#files.keys().next().value!)
    this.#files.set(url, { freshUntil, conditions, files })
  }

  /** The server has answered that a file has not changed. */
  confirm(url: string, head: string, nowMs = Date.now()): void {
    const file = this.#files.get(url)
    if (file !== undefined) file.freshUntil = nowMs + lifetimeOf(fieldsOf(head), nowMs)
  }
}

type Field = (name: string) => string

function fieldsOf(head: string): Field {
  return (name) => headerValues(head, name).join(', ')
}

/** How long a file is fresh, ms. */
function lifetimeOf(field: Field, nowMs: number): number {
  const rules = field('cache-control').toLowerCase()
  if (/\bno-cache\b/.test(rules)) return 0
  const [, seconds] = /\bmax-age="?(\d+)/.exec(rules) ?? []
  if (seconds !== undefined) return (Number(seconds) - Number(field('age') || 0)) * 1000
  const sentAt = Date.parse(field('date')) || nowMs
  const expires = field('expires')
  // An invalid date, such as 0, means that the file has expired.
  if (expires !== '') return (Date.parse(expires) || 0) - sentAt
  const changedAt = Date.parse(field('last-modified'))
  return Number.isNaN(changedAt) ? 0 : (sentAt - changedAt) * PART_OF_AGE
}
