// What the users of a generated plan have sent, in a form that depends neither on chance nor on which user was faster.
import type { Answer, Recorded } from '../recording-server.ts'
import { connectionsIn } from '../same-load.ts'

/** What a tool says about its run. */
export interface Report {
  failed: number
  failedIterations: number
  /** The pause that it has planned before each request. A whole run of Stampede does not tell. */
  pauses: { user: string; ms: number }[]
}

export interface Visits {
  /** One line for each request, user by user, then the totals. */
  lines: string[]
  /** The pause before each request: as planned, and as the server has seen it. */
  planned: number[]
  measured: number[]
}

const SHARED = /\b(S\w+?)_\d+/g
const RANDOM = /\d{9}/g
const UUID = /[\da-f]{8}-[\da-f-]{27}/g
/** Half of the shortest timer. */
const TOLERANCE_MS = 15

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

export function visitsOf(requests: Recorded[], { failed, failedIterations, pauses }: Report): Visits {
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
    `failed: ${failed} requests, ${failedIterations > 0 ? 'some' : 'no'} iterations`,
  ]
  return {
    lines: [...lines, ...totals],
    planned: users.flatMap(([user]) => pauses.filter((one) => one.user === user).map(({ ms }) => Math.round(ms))),
    measured: users.flatMap(([, own]) =>
      own.map(({ at }, i) => Math.round(at - (own[i - 1]?.answeredAt ?? -Infinity))),
    ),
  }
}

/** A busy machine lengthens pauses. So the planned ones must be equal, and the measured ones must not be shorter. */
export function differencesOf(ours: Visits, theirs: Visits): string[] {
  const lines = theirs.lines.flatMap((line, i) =>
    line === ours.lines[i] ? [] : `line ${i + 1} is "${ours.lines[i]}" instead of "${line}"`,
  )
  const pauses = theirs.planned.flatMap((ms, i) => {
    const found = [ours.planned[i] ?? ms, Math.min(ms, ours.measured[i]), Math.min(ms, theirs.measured[i])]
    const wrong = found.find((one) => Math.abs(one - ms) > TOLERANCE_MS)
    return wrong === undefined ? [] : `the pause before "${theirs.lines[i]}" is ${wrong} ms instead of ${ms} ms`
  })
  return [...lines, ...pauses]
}
