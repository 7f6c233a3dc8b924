import { count, latency, rate } from '../format.ts'
import { unitOfSummary } from '../results/counting/figures/iterations.ts'
import { msg } from '../messages/en/results.ts'
import type { Message } from '../messages/message.ts'
import { firstDelayedPercentile } from '../results/counting/figures/without-delay.ts'
import type { Summary } from '../results/summary.ts'
import { sum } from '../sum.ts'
import { protocolOf, type Protocol } from '../task/protocol.ts'
import { variantName } from '../task/load/load-variant.ts'
import { differentServers, mayBeSameServers, serversOfSummary } from './run-servers.ts'

/** Target rates or numbers of virtual users that differ by more than this share count as different loads. */
const SAME_LOAD = 0.05

/** Mean lengths of answers that differ by more than this factor are named. */
const SAME_LENGTH = 1.1

/** What is known of a run before it starts. */
export interface Plan {
  run: Pick<Summary['run'], 'method' | 'target' | 'firstStep' | 'model' | 'users' | 'plan'>
  rate: Pick<Summary['rate'], 'target'>
  scenarios?: readonly Pick<Plan, 'run'>[] | undefined
}

interface WithScenarios {
  scenarios?: readonly { name: string }[] | undefined
}

/** Reports runs whose scenarios differ, because their overall figures cannot be compared. */
export function otherScenarios([base, ...others]: readonly WithScenarios[]): Message[] {
  const namesOf = ({ scenarios = [] }: WithScenarios): string =>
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
  const remarks: Message[] = []
  if (base === undefined) return { obstacles: [], remarks }
  const obstacles = otherPlans(base, others)
  const differs = (pick: (summary: Summary) => unknown): Summary | undefined =>
    others.find((other) => pick(other) !== pick(base))
  const kind = differs(({ run }) => run.profile)
  if (kind !== undefined)
    obstacles.push(msg('compare.profiles', { one: variantName(base.run), other: variantName(kind.run) }))
  const whole = summaries.find(({ timesIterations }) => timesIterations)
  if (whole !== undefined && differs(({ timesIterations }) => timesIterations) !== undefined)
    obstacles.push(msg('compare.iterations', { run: whole.run.id.slice(-8) }))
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
  remarks.push(...otherServers(base, others), ...otherLengths(summaries))
  const short = summaries.filter(({ points }) => points.length < 10)
  if (short.length > 0)
    remarks.push(msg('compare.short', { seconds: count(Math.min(...short.map(({ points }) => points.length))) }))
  return { obstacles, remarks }
}

/** Finds differences in the target and in the amount of load. */
export function otherPlans(base: Summary, others: readonly Plan[]): Message[] {
  const obstacles: Message[] = []
  // A run with scenarios only names the target of the first. So targets are compared per scenario instead.
  const place = base.scenarios === undefined ? others.find((other) => !isSameTarget(base, other)) : undefined
  if (place !== undefined) obstacles.push(msg('compare.targets', { one: endpointOf(base), other: endpointOf(place) }))
  if (others.some(({ run }) => run.model !== base.run.model)) obstacles.push(msg('compare.models'))
  const rates = others.find((other) => !isSameLoad(base.rate.target, other.rate.target))
  if (rates !== undefined) {
    const [one, other] = [base, rates].map((plan) => rate(plan.rate.target, unitOfSummary(base)))
    obstacles.push(msg('compare.rates', { one: one!, other: other! }))
  }
  const users = others.find((other) => !haveSameUsers(base, other))
  if (users !== undefined)
    obstacles.push(msg('compare.users', { one: count(base.run.users!), other: count(users.run.users!) }))
  return obstacles
}

/** A run with few iterations needs fewer users than it plans. So its planned number counts as the same, too. */
function haveSameUsers(one: Plan, other: Plan): boolean {
  const planned = ({ run, scenarios = [{ run }] }: Plan): number =>
    sum(
      scenarios.map(({ run: { model, plan = [] } }) => (model === 'open' ? 0 : Math.max(0, ...plan.map(([, n]) => n)))),
    )
  const [users, others] = [one.run.users ?? null, other.run.users ?? null]
  return isSameLoad(users, others) || planned(one) === others || planned(other) === users
}

/** Why no new run can be compared with this one. */
export function obstaclesOfBase({ run, ledger, timesIterations }: Summary): Message[] {
  if (ledger.completed === 0) return [msg('compare.nothing', { run: run.id.slice(-8) })]
  return timesIterations ? [msg('compare.iterations', { run: run.id.slice(-8) })] : []
}

/** Shorter answers end sooner, so response times can stay the same while a language model gets slower. */
function otherLengths(summaries: readonly Summary[]): Message[] {
  const [one, ...others] = summaries.map(answerTokens)
  const other = others.find((n) => n !== null && one != null && Math.max(n / one, one / n) > SAME_LENGTH)
  return other == null
    ? []
    : [msg('compare.lengths', { one: count(Math.round(one!)), other: count(Math.round(other)) })]
}

/** The mean length of the answers of a language model; null unless they report their tokens. */
export function answerTokens({ stream }: Pick<Summary, 'stream'>): number | null {
  return stream?.answerLength?.mean || (stream?.tokens && stream.answers ? stream.tokens / stream.answers : null)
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
function isSameTarget({ run: one }: Plan, { run: other }: Plan): boolean {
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
function endpointOf({ run: { method, target } }: Plan): string {
  return `${method} ${target.split(/[?#]/)[0] ?? target}`
}
