import { latency } from '../format.ts'
import type { RunTotals } from '../results/run.ts'
import type { OverviewWords } from '../locales/overview.ts'
import type { Words } from '../locales/words.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import type { Cause } from '../results/ending.ts'
import { isPauseEvent } from '../results/pauses.ts'
import { causeOfLoad } from '../results/outcome.ts'
import type { Summary } from '../results/summary.ts'
import type { RunFacts } from './run-facts.ts'

/** A wait before sending matters from this length and this share of the response time. */
const WAIT = { ms: 5, share: 0.1 }
const OF_GENERATOR: ReadonlySet<Cause | undefined> = new Set(['generator-cpu', 'generator-late', 'delayed-figures'])
const OF_NODES: ReadonlySet<Cause | undefined> = new Set(['load-differs', 'counts-differ', 'aborted'])

/** The only statement about the load generators. It also explains the stripes in charts. */
export interface GeneratorStatement {
  /** `brief`: late for moments, without an effect on the verdict. `unknown`: nothing was sent, or load was lost. */
  state: 'kept-up' | 'brief' | 'late' | 'paused' | 'unknown'
  /** Empty if the state is unknown. */
  text: string
}

/** Which details explain something about this run. The others stay folded. */
export interface Matters {
  serviceTime: boolean
  lag: boolean
  generator: boolean
}

export function generatorOf(facts: RunFacts, words: OverviewWords): GeneratorStatement {
  const state = generatorState(facts)
  const isLiveDelay = state === 'brief' && 'live' in facts.state
  return { state, text: state === 'unknown' ? '' : words(`result.generator.${isLiveDelay ? 'moments' : state}`) }
}

function generatorState(facts: RunFacts): GeneratorStatement['state'] {
  const { health, events, totals } = facts
  const cause = causeOf(facts)
  if (health?.problems.some(({ paused }) => paused) ?? events.some(isPauseEvent)) return 'paused'
  if (health?.ok === false || OF_GENERATOR.has(cause)) return 'late'
  if (totals.started === 0 || OF_NODES.has(cause)) return 'unknown'
  const wasLate = (health?.problems.length ?? 0) > 0 || events.some(({ kind }) => kind === 'generator-problem')
  return wasLate ? 'brief' : 'kept-up'
}

export function mattersOf(facts: RunFacts): Matters {
  const { totals } = facts
  const limited = facts.thresholds.map(({ expression }) => parseThreshold(expression))
  const hasGoal = (metric: string): boolean => limited.some((one) => one.ok && one.threshold.metric === metric)
  const hasLostLoad = facts.events.some(({ kind }) => ['node-lost', 'gap', 'deficit'].includes(kind))
  return {
    serviceTime: hasGoal('service') || hasWaited(totals),
    lag: hasGoal('lag') || isLong(totals.lagP99 ?? 0, totals),
    generator: ['late', 'paused'].includes(generatorState(facts)) || OF_NODES.has(causeOf(facts)) || hasLostLoad,
  }
}

export function waitingText({ totals }: RunFacts, words: OverviewWords): string {
  return hasWaited(totals)
    ? words('result.waiting', { response: latency(totals.p99), service: latency(totals.serviceP99) })
    : ''
}

/** Explains a long schedule lag that is mostly not the generator's. Otherwise empty, as in results that do not tell. */
export function ownLagText(
  { scheduleLag, generatorDelay }: Pick<Summary, 'scheduleLag' | 'generatorDelay'>,
  words: Words<'result.ownLag'>,
): string {
  // Delays below 1 ms are not counted.
  const [lagMs, ownMs] = [scheduleLag.p99 ?? 0, Math.max(1, generatorDelay?.p99 ?? Infinity)]
  return lagMs >= WAIT.ms && ownMs < lagMs / 2 ? words('result.ownLag', { own: latency(ownMs) }) : ''
}

function hasWaited(totals: RunTotals): boolean {
  return totals.p99 !== null && totals.serviceP99 !== null && isLong(totals.p99 - totals.serviceP99, totals)
}

function isLong(waitMs: number, { p99 }: RunTotals): boolean {
  return waitMs >= WAIT.ms && waitMs >= WAIT.share * (p99 ?? 0)
}

function causeOf({ state }: RunFacts): Cause | undefined {
  return 'live' in state ? state.live.cause : causeOfLoad(state.ended)
}
