import { count, latency, percent, rate, rateNumber, rateShort, periodOf, unitPer } from '../format.ts'
import type { OverviewWords } from '../locales/overview.ts'
import { failedShare } from '../results/failed-requests.ts'
import type { RunFacts } from './run-facts.ts'
import { isBelowTarget } from './verdict.ts'

export interface KeyFigure {
  key:
    | 'users'
    | 'held'
    | 'transactions'
    | 'rate'
    | 'time'
    | 'errors'
    | 'firstText'
    | 'textGap'
    | 'speed'
    | 'tokens'
    | 'goodput'
  label: string
  value: string
  /** What the value means, or what to compare it with. May be empty. */
  note: string
  tone?: 'warn' | 'bad'
}

/** The load, the response time and the errors: in users and transactions for a test of users, otherwise as a rate. */
export function keyFigures(facts: RunFacts, words: OverviewWords): KeyFigure[] {
  const { users } = facts.load
  const time: KeyFigure = {
    key: 'time',
    label: words('result.time'),
    value: latency(facts.shown.p95),
    note: words('result.p95'),
  }
  if (users === null) return [targetRate(facts, words), ...connections(facts, words), time, errors(facts, words)]
  const note = users.varies ? words('result.peak') : ''
  return [
    { key: 'users', label: words('result.usersLabel'), value: count(users.amount), note },
    ...connections(facts, words),
    workOfUsers(facts, words),
    time,
    errors(facts, words),
  ]
}

/** What the tester of a language model asks first. Empty for other runs. Goodput and single gaps are those of the whole run. */
export function answerFigures({ shown: { answers }, totals }: RunFacts, words: OverviewWords): KeyFigure[] {
  if (answers === undefined) return []
  const { firstTextP50, firstTextP95, tokenGapP50, speedP50, tokenRate, promptTokenRate } = answers
  const { goodput, shownPer } = totals
  const tokens = (value: number | null): string => `${rateNumber(value)} ${words('answers.unit')}`
  const named = (name: 'firstText' | 'textGap' | 'speed', stat: string): string =>
    words('answers.withStat', { name: words(`answers.${name}`), stat })
  // Results of earlier releases have a speed, but no rate.
  const hasUsage = tokenRate !== null || speedP50 !== null
  const textGap = totals.answers?.textGapP50 ?? null
  const figures: (KeyFigure | false)[] = [
    {
      key: 'firstText',
      label: named('firstText', 'p95'),
      value: latency(firstTextP95),
      note: words('answers.median', { value: latency(firstTextP50) }),
    },
    hasUsage && {
      key: 'speed',
      label: named('speed', 'p50'),
      value: tokens(speedP50),
      note: tokenGapP50 === null ? '' : words('answers.gapNote', { gap: latency(tokenGapP50) }),
    },
    !hasUsage &&
      textGap !== null && {
        key: 'textGap',
        label: named('textGap', 'p50'),
        value: latency(textGap),
        note: words('answers.noUsage'),
      },
    tokenRate !== null && {
      key: 'tokens',
      label: words('answers.tokenRate'),
      value: tokens(tokenRate),
      note: promptTokenRate === null ? '' : words('answers.ofPrompts', { rate: tokens(promptTokenRate) }),
    },
    goodput !== undefined && {
      key: 'goodput',
      label: words('goodput.title'),
      value: rate(goodput.perSecond, unitPer('req/s', shownPer)),
      note: words('goodput.share', { share: percent(goodput.share) }),
    },
  ]
  return figures.filter((figure) => figure !== false)
}

/** The held connections: now during a run, otherwise at their peak. The losses are always those of the whole run. */
function connections({ shown, totals }: RunFacts, words: OverviewWords): KeyFigure[] {
  if (shown.held === undefined) return []
  const { open, mostOpen, messagesPerSecond } = shown.held
  const lost = Math.max(shown.held.lost, totals.held?.lost ?? 0)
  return [
    {
      key: 'held',
      label: words(mostOpen === undefined ? 'result.openNow' : 'result.mostOpen'),
      value: count(mostOpen ?? open),
      note: words('result.heldNote', { lost: count(lost), rate: rateShort(messagesPerSecond) }),
      ...(lost > 0 && { tone: 'bad' }),
    },
  ]
}

function targetRate({ shown, unit, load }: RunFacts, words: OverviewWords): KeyFigure {
  const target = shown.targetRate ?? load.rate?.amount ?? null
  const notes = [
    target !== null && words('result.planned', { rate: rate(target, unit) }),
    shown.requestRate !== undefined && rate(shown.requestRate),
  ]
  return {
    key: 'rate',
    label: words(load.rate?.varies === true ? 'result.meanRate' : 'result.rate'),
    value: rate(shown.completed === 0 && shown.achievedRate === 0 ? null : shown.achievedRate, unit),
    note: notes.filter(Boolean).join(' · '),
    ...(isBelowTarget(shown) && { tone: 'warn' }),
  }
}

function workOfUsers({ shown, unit, steps }: RunFacts, words: OverviewWords): KeyFigure {
  const transactions = steps.filter(({ transaction }) => transaction)
  const requests = shown.requestRate === undefined ? rate(shown.achievedRate, unit) : rate(shown.requestRate)
  const iterations = shown.requestRate === undefined ? '' : rate(shown.achievedRate, unit)
  if (transactions.length === 0) return { key: 'rate', label: words('result.rate'), value: requests, note: iterations }
  const sum = (of: 'count' | 'rate'): number => transactions.reduce((all, row) => all + (row[of] ?? 0), 0)
  return {
    key: 'transactions',
    label: words('result.transactions'),
    value: count(sum('count')),
    note: `${rate(sum('rate'), `/${periodOf(unit)}`)} · ${requests}`,
  }
}

/** Failed requests. An iteration can also fail without one, by a check of a script, so its share is named too. */
function errors({ shown }: RunFacts, words: OverviewWords): KeyFigure {
  const { failed, completed, errorRate, endedRequests = { requests: completed, failed } } = shown
  const hasSteps = shown.endedRequests !== undefined
  const notes = [
    words('result.ofRequests', { failed: count(endedRequests.failed), count: count(endedRequests.requests) }),
    hasSteps && failed > 0 && words('result.ofIterations', { share: percent(errorRate) }),
    shown.dropped > 0 && words('tile.dropped', { count: count(shown.dropped) }),
  ]
  return {
    key: 'errors',
    label: words(hasSteps ? 'tile.failedRequests' : 'tile.errors'),
    value: percent(failedShare(endedRequests)),
    note: notes.filter(Boolean).join(' · '),
    ...(failed + endedRequests.failed > 0 && { tone: 'bad' }),
  }
}
