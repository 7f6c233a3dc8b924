import { count, latency, rate } from '../format.ts'
import { unitOfSummary } from '../results/counting/iterations.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import { firstDelayedPercentile } from '../results/counting/without-delay.ts'
import type { Summary } from '../results/summary.ts'
import { protocolOf, type Protocol } from '../task/protocol.ts'
import { variantName } from '../task/load/load-variant.ts'
import { differentServers, mayBeSameServers, serversOfSummary } from './run-servers.ts'

/** Target rates or numbers of virtual users that differ by more than this share count as different loads. */
const SAME_LOAD = 0.05

/** Reports runs whose scenarios differ, because their overall figures cannot be compared. */
export function otherScenarios([base, ...others]: readonly Summary[]): Message[] {
  const namesOf = ({ scenarios = [] }: Summary): string =>
    scenarios
      .map(({ name }) => name)
      .sort()
      .join(', ') || '–'
  const other = base === undefined ? undefined : others.find((run) => namesOf(run) !== namesOf(base))
  return base === undefined || other === undefined
    ? []
    : [msg('compare.scenarios', { one: namesOf(base), other: namesOf(other) })]
}

/**
 * Finds differences that make a comparison invalid (`obstacles`), and other facts that the reader should know
 * (`remarks`).
 */
export function findObstacles(summaries: readonly Summary[]): { obstacles: Message[]; remarks: Message[] } {
  const [base, ...others] = summaries
  const obstacles: Message[] = []
  const remarks: Message[] = []
  if (base === undefined) return { obstacles, remarks }
  const differs = (pick: (summary: Summary) => unknown): Summary | undefined =>
    others.find((other) => pick(other) !== pick(base))
  // A run with scenarios only names the target of the first. So targets are compared per scenario instead.
  const place = base.scenarios === undefined ? others.find((other) => !isSameTarget(base, other)) : undefined
  if (place !== undefined) obstacles.push(msg('compare.targets', { one: endpointOf(base), other: endpointOf(place) }))
  if (differs(({ run }) => run.model) !== undefined) obstacles.push(msg('compare.models'))
  const kind = differs(({ run }) => run.profile)
  if (kind !== undefined)
    obstacles.push(msg('compare.profiles', { one: variantName(base.run), other: variantName(kind.run) }))
  const whole = summaries.find(({ timesIterations }) => timesIterations)
  if (whole !== undefined && differs(({ timesIterations }) => timesIterations) !== undefined)
    obstacles.push(msg('compare.iterations', { run: whole.run.id.slice(-8) }))
  const rates = others.find((other) => !isSameLoad(base.rate.target, other.rate.target))
  if (rates !== undefined && base.rate.target !== null && rates.rate.target !== null)
    obstacles.push(
      msg('compare.rates', {
        one: rate(base.rate.target, unitOfSummary(base)),
        other: rate(rates.rate.target, unitOfSummary(rates)),
      }),
    )
  const users = others.find((other) => !isSameLoad(base.run.users ?? null, other.run.users ?? null))
  if (users !== undefined)
    obstacles.push(msg('compare.users', { one: count(base.run.users!), other: count(users.run.users!) }))
  const silent = summaries.find(({ ledger }) => ledger.completed === 0)
  if (silent !== undefined) obstacles.push(msg('compare.nothing', { run: silent.run.id.slice(-8) }))
  for (const { verdict, run } of summaries)
    if (verdict === 'not-trustworthy') remarks.push(msg('compare.untrusted', { run: run.id.slice(-8) }))
  for (const { verdict, run, health, responseTime, generatorDelay } of summaries) {
    const moved =
      health.ok || verdict === 'not-trustworthy' || generatorDelay === undefined
        ? null
        : firstDelayedPercentile(responseTime, generatorDelay)
    if (moved !== null)
      remarks.push(
        msg('compare.delayed', { run: run.id.slice(-8), name: moved, delay: latency(generatorDelay![moved]) }),
      )
  }
  const elsewhere = differs(({ run }) => run.environment)
  if (elsewhere !== undefined)
    remarks.push(
      msg('compare.environments', { one: base.run.environment ?? '–', other: elsewhere.run.environment ?? '–' }),
    )
  remarks.push(...otherServers(base, others))
  const short = summaries.filter(({ points }) => points.length < 10)
  if (short.length > 0)
    remarks.push(msg('compare.short', { seconds: count(Math.min(...short.map(({ points }) => points.length))) }))
  return { obstacles, remarks }
}

function otherServers(base: Summary, others: readonly Summary[]): Message[] {
  const one = serversOfSummary(base)
  const other = others.map(serversOfSummary).find((servers) => !mayBeSameServers(one, servers))
  return other === undefined
    ? []
    : [msg('compare.servers', { one: differentServers(one, other), other: differentServers(other, one) })]
}

export function isSameLoad(one: number | null, other: number | null): boolean {
  if (one === null || other === null) return true
  return Math.abs(one - other) <= SAME_LOAD * Math.max(one, other)
}

/** If only one run has set its first step apart from its target, that step can be the target of the other. */
function isSameTarget({ run: one }: Summary, { run: other }: Summary): boolean {
  const mayDiffer = one.firstStep === undefined || other.firstStep === undefined
  return isSameRequest(one, other) || (mayDiffer && isSameRequest(one.firstStep ?? one, other.firstStep ?? other))
}

type Endpoint = Pick<Summary['run'], 'method' | 'target'>

/**
 * Whether method and path are the same. The host may differ, and then one of the paths may have a prefix:
 * `/pr-12/orders` matches `/orders`.
 */
function isSameRequest(one: Endpoint, other: Endpoint): boolean {
  const [a, b] = [addressOf(one.target), addressOf(other.target)]
  const isBelow = a.host !== b.host && (a.path.endsWith(b.path) || b.path.endsWith(a.path))
  return one.method === other.method && a.protocol === b.protocol && (a.path === b.path || isBelow)
}

/** Splits a URL and drops the query, which may differ in every request. For a script, `target` is its file path. */
function addressOf(target: string): { protocol: Protocol; host: string; path: string } {
  const [, host = '', path = ''] = /^(?:[a-z][a-z0-9+.-]*:\/\/([^/?#]*))?([^?#]*)/i.exec(target) ?? []
  return { protocol: protocolOf(target), host, path: path === '' ? '/' : path }
}

/** Method and URL without the query, for messages. */
function endpointOf({ run: { method, target } }: Summary): string {
  return `${method} ${target.split(/[?#]/)[0] ?? target}`
}
