import { findHeader } from '../../../shared/task/request/header-name.ts'
import { contentOf, type HarEntry } from './har-entries.ts'

/** Finds out which requests of a recording the page has sent at once, and which had to wait for others. */

/** A request, with what is known about it beyond its entry. */
export interface Call {
  entry: HarEntry
  /** Whether it sends something that must be stored before other requests look for it, such as a new title. */
  saves?: boolean
  /** Whether it sends a value from the response to an earlier call. */
  needs?(earlier: Call): boolean
}

/** Recorders note the end of a response a little late, so the request that it causes can seem to overlap it, ms. */
const LATE_END_MS = 20

/**
 * Splits calls into rounds that follow each other. The calls of a round overlapped, and do not need each other.
 * A round lasts as long as its slowest call, so slow calls are put together first. This can change the order of calls
 * that overlapped.
 * @param calls in the order in which they began.
 */
export function roundsOf<T extends Call>(calls: readonly T[]): T[][] {
  // For each call, the bits of all calls that it must follow, directly or through others.
  const before: bigint[] = []
  const follows = (i: number, k: number): boolean => ((before[i]! >> BigInt(k)) & 1n) === 1n
  for (const [i, call] of calls.entries()) {
    before.push(0n)
    for (let k = i - 1; k >= 0; k--)
      if (!follows(i, k) && mustFollow(call, calls[k]!)) before[i]! |= before[k]! | (1n << BigInt(k))
  }
  const split = (rest: readonly number[]): number[][] => {
    if (rest.length === 0) return []
    const round: number[] = []
    for (const i of rest.toSorted((one, other) => calls[other]!.entry.durationMs - calls[one]!.entry.durationMs))
      if (round.every((k) => !follows(i, k) && !follows(k, i))) round.push(i)
    return [
      ...split(rest.filter((i) => round.some((k) => follows(k, i)))),
      round.toSorted((one, other) => one - other),
      ...split(rest.filter((i) => round.some((k) => follows(i, k)))),
    ]
  }
  return split([...calls.keys()]).map((round) => round.map((i) => calls[i]!))
}

/** The time from the end of each round to the start of the next, ms. It is 0 after the last one, or if it is unknown. */
export function gapsBetween(rounds: readonly (readonly HarEntry[])[]): number[] {
  const starts = rounds.map((round) => Math.min(...round.map(({ startMs }) => startMs ?? Infinity)))
  let end = -Infinity
  return rounds.map((round, i) => {
    for (const { startMs, durationMs } of round) end = Math.max(end, (startMs ?? -Infinity) + durationMs)
    const isKnown = Number.isFinite(end) && Number.isFinite(starts[i + 1])
    return isKnown ? Math.max(0, Math.min(...starts.slice(i + 1)) - end) : 0
  })
}

/** Whether a request began while an earlier one was still waiting for its response. */
export function beganDuring({ startMs }: HarEntry, earlier: HarEntry): boolean {
  if (startMs === null || earlier.startMs === null) return false
  return startMs < earlier.startMs + earlier.durationMs - Math.min(LATE_END_MS, earlier.durationMs / 2)
}

function mustFollow(call: Call, earlier: Call): boolean {
  return (
    !beganDuring(call.entry, earlier.entry) ||
    call.needs?.(earlier) === true ||
    // The browser acts on a page while it is still arriving.
    isTopPage(earlier.entry) ||
    earlier.entry.location === call.entry.url.href ||
    hasCookieFrom(call.entry, earlier.entry) ||
    mayRace(call, earlier)
  )
}

function isTopPage({ resourceType, answerType, headers }: HarEntry): boolean {
  const purpose = findHeader(headers, 'sec-fetch-dest')
  if (purpose !== undefined) return purpose === 'document'
  return resourceType === 'document' || (resourceType === '' && answerType === 'text/html')
}

/** Many sites renew a cookie with each response. That only matters if a request has sent the new value. */
function hasCookieFrom(entry: HarEntry, earlier: HarEntry): boolean {
  return earlier.newCookies.some((cookie) => cookiesOf(entry).includes(cookie) && !cookiesOf(earlier).includes(cookie))
}

function cookiesOf({ headers }: HarEntry): string[] {
  return headers.flatMap(([name, value]) => (/^cookie$/i.test(name) ? value.split(/;\s*/) : []))
}

/** Whether the result can depend on which of two requests the server handles first. */
function mayRace(one: Call, other: Call): boolean {
  const [path, otherPath] = [one.entry.path, other.entry.path]
  const isNested = path.startsWith(`${otherPath}/`) || otherPath.startsWith(`${path}/`)
  const isRelated = isNested || path === otherPath
  const isAlike = one.entry.method === other.entry.method
  // Such as several uploads, or the deletion of several rows.
  if (isWrite(one) && isWrite(other)) return !isAlike || isRelated
  if (isWrite(one) || isWrite(other)) return true
  // Many APIs also read with POST. But `POST /cart/add` probably changes what `GET /cart` returns.
  return !isAlike && isRelated
}

function isWrite({ entry: { method, status, post }, saves = false }: Call): boolean {
  if (/^(?:GET|HEAD|OPTIONS|PROPFIND|REPORT)$/.test(method)) return false
  if (method !== 'POST' || saves || status === 201 || status === 202) return true
  const body = contentOf(post ?? {}).written ?? ''
  return /"query"\s*:\s*"(?:\s|\\n)*mutation\b/.test(body)
}
