/** Requests that followed redirects, and ended at the same place. */
export interface Redirect {
  /** The name of the step, or of the request of a script. Empty in a task with one request. */
  step: string
  /** Such as `/orders/{id}?tab=…`, with the server if it is another one. Empty for the sum of all rarer places. */
  to: string
  count: number
}

/** A target can redirect each request to a place of its own. */
const MAX_PLACES_PER_STEP = 5
const SHOWN = 8

/** Adds up equal redirects. The most frequent come first. */
export function mergeRedirects(earlier: readonly Redirect[], later: readonly Redirect[]): Redirect[] {
  const steps = new Map<string, Map<string, number>>()
  // Among equal counts the later one is kept, so that a place which appears late in the run can still gather its count.
  for (const { step, to, count } of [...later, ...earlier]) {
    const places = steps.get(step) ?? new Map<string, number>()
    steps.set(step, places.set(to, (places.get(to) ?? 0) + count))
  }
  const merged = [...steps].flatMap(([step, places]) => {
    const all = Array.from(places, ([to, count]) => ({ step, to, count })).sort(byCount)
    const kept = all.filter(({ to }) => to !== '').slice(0, MAX_PLACES_PER_STEP)
    const count = redirectedRequests(all) - redirectedRequests(kept)
    return count === 0 ? kept : [...kept, { step, to: '', count }]
  })
  return merged.sort(byCount)
}

/** For a short summary: the most frequent, and the sum of the others. */
export function firstRedirects(redirects: readonly Redirect[]): readonly Redirect[] {
  const count = redirectedRequests(redirects.slice(SHOWN))
  return count === 0 ? redirects : [...redirects.slice(0, SHOWN), { step: '', to: '', count }]
}

export function redirectedRequests(redirects: readonly Redirect[]): number {
  return redirects.reduce((sum, { count }) => sum + count, 0)
}

/** Such as `Log in → /login?error`. */
export function redirectText({ step, to }: Redirect): string {
  return `${step} → ${to || '…'}`.trimStart()
}

function byCount(a: Redirect, b: Redirect): number {
  return b.count - a.count
}
