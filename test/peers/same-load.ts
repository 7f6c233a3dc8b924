// Compares what two tools have sent: requests and pauses per user, connections, and the course of the load.
import assert from 'node:assert/strict'
import type { Recorded } from './recording-server.ts'

export interface Comparing {
  /** What tells the users apart. The tools may number them differently. By default the connection. */
  userOf?: (request: Recorded) => unknown
  /** What must be equal in two requests. */
  describe?: (request: Recorded) => string
  /** How much a pause may differ. Moments in the course of the load may differ by a tenth of the time on top. */
  toleranceMs?: number
}

/** The fields of a form are sorted, because k6 does that. */
export function describeRequest({ method, url, headers, body }: Recorded): string {
  return [method, url, headers.authorization, headers.cookie, body.split('&').sort().join('&')]
    .filter(Boolean)
    .join(' ')
}

export const connectionsIn = (requests: Recorded[]): number =>
  new Set(requests.map(({ connection }) => connection)).size

/** Users who send the same are in the order of their first requests. */
export function usersIn(requests: Recorded[], comparing: Comparing = {}): Array<{ sent: string[]; pauses: number[] }> {
  const { userOf = ({ connection }) => connection, describe = describeRequest } = comparing
  return [...Map.groupBy(requests, userOf).values()]
    .map((own) => ({
      sent: own.map(describe),
      pauses: own.slice(1).map(({ at }, index) => Math.round(at - own[index].answeredAt)),
    }))
    .sort((a, b) => a.sent.join('\n').localeCompare(b.sent.join('\n')))
}

/** Throws at the first difference. Returns the size of the load in words. */
export function assertSameLoad(ours: Recorded[], theirs: Recorded[], comparing: Comparing = {}): string {
  const { toleranceMs = 250 } = comparing
  assert(theirs.length > 0, 'The other tool has sent nothing.')
  const [users, expected] = [usersIn(ours, comparing), usersIn(theirs, comparing)]
  assert.deepEqual(
    { users: users.map(({ sent }) => sent), connections: connectionsIn(ours) },
    { users: expected.map(({ sent }) => sent), connections: connectionsIn(theirs) },
  )
  for (const [user, { sent, pauses }] of expected.entries()) {
    for (const [index, pause] of pauses.entries()) {
      const own = users[user].pauses[index]
      assert(
        Math.abs(own - pause) <= toleranceMs,
        `The pause after ${sent[index]} is ${own} ms instead of ${pause} ms.`,
      )
    }
  }
  for (const [index, { at }] of theirs.entries()) {
    const [own, due] = [Math.round(ours[index].at - ours[0].at), Math.round(at - theirs[0].at)]
    assert(
      Math.abs(own - due) <= toleranceMs + due / 10,
      `Request ${index + 1} comes at ${own} ms instead of ${due} ms.`,
    )
  }
  return `${theirs.length} requests, ${expected.length} users, ${connectionsIn(theirs)} connections`
}
