import { formatDuration } from '../duration.ts'
import { count, elapsed, percent, rate, rateNumber, periodOf } from '../format.ts'
import type { OverviewWords, Wording } from '../locales/overview.ts'
import { parseThreshold } from '../task/thresholds/threshold-parser.ts'
import { EACH_TRANSACTION } from '../task/thresholds/threshold.ts'
import { isShortOfTarget, shareOfTarget } from '../results/counting/figures/iterations.ts'
import { CAUSES } from '../results/ending.ts'
import { failedShare } from '../results/failed-requests.ts'
import type { RunTotals } from '../results/run.ts'
import type { JudgedThreshold } from '../results/counting/figures/evidence.ts'
import { type EndedRun } from '../results/outcome.ts'
import { partName, shownResult } from '../results/counting/figures/threshold-value.ts'
import { curveLoadText } from '../results/views/knee-text.ts'
import { judgedLabel, thresholdLimitText, thresholdValue } from '../results/views/labels.ts'
import type { BaselineChange } from './change.ts'
import type { RunFacts } from './run-facts.ts'
import { reachedText, usersText } from './load.ts'

const BOUNDS = { '<': 'under', '<=': 'atMost', '>': 'over', '>=': 'atLeast', '!=': 'not' } as const

/** Whether the run held, and at what load. If something else decided its ending, that cause. */
export function verdictSentence(facts: RunFacts, change: BaselineChange | null, wording: Wording): string {
  const { state, sentence } = facts
  const { words } = wording
  if ('live' in state) return liveSentence(facts, words) ?? wording.sentence(sentence)
  const own = endedSentence(facts, state.ended, change, words)
  if (own !== null) return own
  // Stored sentences begin with the outcome, because they are also shown on their own.
  const label = words(`outcome.${CAUSES[state.ended.ending.cause]}`)
  const stored = wording.sentence(sentence)
  const rest = stored.replace(new RegExp(`^${label}(: |：)`, 'i'), '')
  return rest === stored ? stored : rest.replace(/^(?:the|at|other|delays) /, capitalised)
}

function liveSentence(facts: RunFacts, words: OverviewWords): string | null {
  const { cause, tone, awaited } = 'live' in facts.state ? facts.state.live : {}
  const at = atLoad(facts, words)
  if (at === '' || !facts.isAnswered) return null
  const kind =
    cause === 'thresholds-met' && tone === 'ok'
      ? 'met'
      : cause === 'no-thresholds' && tone === 'plain'
        ? 'noGoals'
        : null
  if (kind === null) return null
  return awaited
    ? words(`result.ending.${kind}`, { waiting: words(`result.awaited.${awaited}`) })
    : words(`result.live.${kind}`, { at })
}

function endedSentence(
  facts: RunFacts,
  run: EndedRun,
  change: BaselineChange | null,
  words: OverviewWords,
): string | null {
  const at = atLoad(facts, words)
  if (at === '' || !facts.isAnswered) return null
  const { cause } = run.ending
  const [worst] = change?.changes ?? []
  if (cause === 'worse-than-baseline' && worst?.tone === 'bad') return words('result.worse', { at, change: worst.text })
  if (cause === 'no-thresholds') return withoutGoals(facts, words)
  if (cause === 'threshold-failed') return missedGoals(facts, at, words)
  if (cause !== 'thresholds-met') return null
  const held = heldPart(facts, words)
  if (held !== null) return words('result.metOverall', { held })
  return words(facts.thresholds.length === 1 ? 'result.met.one' : 'result.met', { at })
}

function missedGoals(facts: RunFacts, at: string, words: OverviewWords): string | null {
  const missed = facts.thresholds.filter(({ ok, value }) => !ok && value !== null)
  const first = facts.diagnosis?.held?.missed
  const goal =
    missed.find((one) => one.expression === first?.expression && one.scenario === first.scenario) ?? missed[0]
  if (goal === undefined) return null
  const [miss, { window }] = [missText(goal, words), goal]
  const why = window
    ? words('result.miss.window', { from: elapsed(window.fromMs), to: elapsed(window.toMs), why: miss })
    : miss
  const held = heldPart(facts, words)
  if (held !== null) return words('result.held', { held, why })
  const n = facts.thresholds.filter(({ ok }) => !ok).length
  return n === 1 ? words('result.missed.one', { at, why }) : words('result.missed', { count: n, at, why })
}

/** For example `35 of 70 users`. Null unless the goals held at first, and were missed from some load on. */
function heldPart({ diagnosis, load }: RunFacts, words: OverviewWords): string | null {
  const { held, curve } = diagnosis ?? {}
  if (curve === undefined || held?.load == null || held.missed === null) return null
  const isUsers = curve.unit === 'users'
  const peak = Math.max(held.missed.load, (isUsers ? load.users : load.rate)?.amount ?? 0)
  return words('result.part', {
    part: isUsers ? count(held.load) : rateNumber(held.load, curve.shownPer),
    whole: isUsers ? usersText(peak, words) : curveLoadText(peak, curve, words),
  })
}

/** What was measured, and what the goal is. */
function missText(goal: JudgedThreshold, words: OverviewWords): string {
  const parsed = parseThreshold(goal.expression)
  const plain = words('result.miss.other', { goal: judgedLabel(goal, words), value: thresholdValue(goal) })
  if (!parsed.ok || parsed.threshold.status !== undefined) return plain
  const { threshold } = parsed
  const step = threshold.step === EACH_TRANSACTION ? goal.worst && partName(goal.worst) : threshold.step
  const name = step ?? goal.scenario
  const limit = words(`result.${BOUNDS[threshold.operator]}`, { limit: thresholdLimitText(threshold) })
  const value = shownResult(goal)
  if (threshold.metric === 'response' && goal.unit === 'ms') {
    const stat = typeof threshold.stat === 'number' ? `p${threshold.stat}` : words(`metric.${threshold.stat}`)
    return words(name === undefined ? 'result.miss.time' : 'result.miss.timeOf', {
      name: name ?? '',
      stat,
      value,
      limit,
    })
  }
  if (threshold.metric !== 'errors') return plain
  const shares =
    goal.failedRequests === undefined
      ? value
      : words('result.bothShares', { iterations: value, requests: percent(goal.failedRequests / 100) })
  return words(name === undefined ? 'result.miss.errors' : 'result.miss.errorsOf', {
    name: name ?? '',
    value: shares,
    limit,
  })
}

function withoutGoals(facts: RunFacts, words: OverviewWords): string {
  const { events, elapsedMs, totals } = facts
  const stop = events.find(({ kind, detail }) => kind === 'stop-requested' && detail['scenario'] === undefined)
  const [load, errors] = [achievedLoad(facts, words), errorsText(totals, words)]
  if (stop !== undefined) return words('result.stopped', { time: elapsed(elapsedMs), at: atLoad(facts, words), errors })
  const time = formatDuration(elapsedMs < 1000 ? elapsedMs : Math.round(elapsedMs / 1000) * 1000)
  return capitalised(words('result.noGoals', { load, time: time.replace(/\d(?=[a-z])|[a-z](?=\d)/g, '$& '), errors }))
}

function errorsText({ failed, errorRate, endedRequests }: RunTotals, words: OverviewWords): string {
  if (failed + (endedRequests?.failed ?? 0) === 0) return words('result.noErrors')
  if (endedRequests === undefined) return words('result.failedRequests', { share: percent(errorRate) })
  const shares = { iterations: percent(errorRate ?? 0), requests: percent(failedShare(endedRequests) ?? 0) }
  return words('result.failedBoth', { shares: words('result.bothShares', shares) })
}

/** For example `with 70 users` or `at 200 req/s`. Empty if the load is not known. */
function atLoad(facts: RunFacts, words: OverviewWords): string {
  const load = achievedLoad(facts, words)
  return load === '' ? '' : words(facts.load.users === null ? 'result.at' : 'result.with', { load })
}

/** A target rate that was not reached is not the load that the run has tested. */
function achievedLoad({ load, unit, totals, state }: RunFacts, words: OverviewWords): string {
  if ('live' in state || load.users !== null || !isBelowTarget(totals)) return reachedText(load, unit, words)
  return words(load.rate?.varies === true ? 'result.short.mean' : 'result.short', {
    achieved: rateNumber(totals.achievedRate, periodOf(unit)),
    target: rate(totals.targetRate, unit),
  })
}

/** Whether the achieved rate is short of the target by more than rounding explains. */
export function isBelowTarget(totals: RunTotals): boolean {
  const share = shareOfTarget({ achieved: totals.achievedRate, target: totals.targetRate }, totals.planned)
  return share !== null && isShortOfTarget(totals)
}

function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
