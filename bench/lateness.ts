import type { Logged } from './targets/nginx.ts'

/** How late requests have arrived, in ms and ascending. */
export interface Lateness {
  /** Behind the ramp. Its start is unknown to the server, so the login that came earliest for its place counts as on time. */
  logins: number[]
  /** The logins, and each later request behind the response before it and the pause. */
  all: number[]
}

/**
 * Judges users by the server's log. Each logs in, sends the next request at once, and pauses before each further one.
 * @param rate logins per second
 */
export function latenessOf(log: readonly Logged[], rate: number, pauseMs: number): Lateness {
  const dueAt = new Map<string, number>()
  const offsets: number[] = []
  const later: number[] = []
  for (const { atMs, id, token } of log) {
    if (token === null) {
      offsets.push(atMs - (1000 * offsets.length) / rate)
      dueAt.set(id, atMs)
      continue
    }
    const due = dueAt.get(token)
    if (due === undefined) throw new Error(`A request has the token "${token}", which no login has returned.`)
    later.push(atMs - due)
    dueAt.set(token, atMs + pauseMs)
  }
  const earliest = offsets.reduce((least, offset) => Math.min(least, offset), Infinity)
  const logins = offsets.map((offset) => offset - earliest).sort((a, b) => a - b)
  return { logins, all: [...logins, ...later].sort((a, b) => a - b) }
}

/** @param ascending NaN if it is empty */
export function percentileOf(ascending: readonly number[], percent: number): number {
  return ascending[Math.ceil((ascending.length * percent) / 100) - 1] ?? NaN
}
