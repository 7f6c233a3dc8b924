// What the users of a generated plan have sent, in a form that depends neither on chance nor on which user was faster.
import type { Answer, Recorded } from '../recording-server.ts'
import { connectionsIn } from '../same-load.ts'

export interface Visits {
  /** One line for each request, user by user, then the totals. */
  lines: string[]
  /** The pause before each request. */
  pauses: number[]
}

const SHARED = /\b(S\w+?)_\d+/g
const RANDOM = /\d{9}/g
const UUID = /[\da-f]{8}-[\da-f-]{27}/g
/** Half of the shortest timer. */
const TOLERANCE_MS = 40

const userOf = ({ headers }: Recorded): string => String(headers['x-user'])

/** An answer depends only on what its user has sent before. */
export function answersPerUser(): (request: Recorded) => Answer {
  const counts = new Map<string, number>()
  const next = (key: string): number => counts.set(key, (counts.get(key) ?? 0) + 1).get(key)
  return (request) => {
    const [n, turn] = [next(userOf(request)), next(userOf(request) + request.url)]
    const id = `${userOf(request).replace('-', 'u')}n${n}`
    const body = `token=t${id} small=${n % 3} turn=${turn % 2} item=i${id} ${n % 2 === 1 ? `odd=o${id} item=j${id}` : ''}`
    return { status: request.url.startsWith('/fail') ? 500 : 200, body }
  }
}

export function visitsOf(requests: Recorded[], failed: number): Visits {
  const users = [...Map.groupBy(requests, userOf)].sort(([a], [b]) => a.localeCompare(b))
  // Random values are numbered as they appear, which shows where one is used again.
  const seen: string[] = []
  const numbered = (value: string): string => `#${seen.indexOf(value) + 1 || seen.push(value)}`
  const lines = users.flatMap(([user, own]) => {
    const taken = new Map<string, string>()
    return own.map(({ method, url, headers, body }) => {
      for (const [value, source] of url.matchAll(SHARED)) taken.set(source, value)
      return `${user} ${method} ${url} ${String(headers['x-value'] ?? '')} ${body}`
        .replace(SHARED, (value, source) => (taken.get(source) === value ? `(own ${source})` : value))
        .replace(UUID, numbered)
        .replace(RANDOM, numbered)
    })
  })
  const totals = [
    `shared values: ${requests
      .flatMap(({ url }): string[] => url.match(SHARED) ?? [])
      .sort()
      .join(' ')}`,
    `connections: ${connectionsIn(requests)}, by user ${users.map(([, own]) => connectionsIn(own)).join(' ')}`,
    `failed: ${failed}`,
  ]
  const pauses = users.flatMap(([, own]) => own.map(({ at }, i) => Math.round(at - (own[i - 1]?.answeredAt ?? at))))
  return { lines: [...lines, ...totals], pauses }
}

export function differentLine(ours: Visits, theirs: Visits): string | null {
  const at = theirs.lines.findIndex((line, i) => line !== ours.lines[i])
  return at < 0 ? null : `line ${at + 1} is "${ours.lines[at]}" instead of "${theirs.lines[at]}"`
}

export function differentPause(ours: Visits, theirs: Visits): { text: string; slower: Visits } | null {
  const at = theirs.pauses.findIndex((ms, i) => Math.abs(ms - ours.pauses[i]) > TOLERANCE_MS)
  if (at < 0) return null
  const [own, other] = [ours.pauses[at], theirs.pauses[at]]
  return {
    text: `the pause before "${theirs.lines[at]}" is ${own} ms instead of ${other} ms`,
    slower: own > other ? ours : theirs,
  }
}
