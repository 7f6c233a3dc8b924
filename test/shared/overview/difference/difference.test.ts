import { describe, expect, test } from 'vitest'
import { upgradeSummary } from '../../../../src/shared/upgrade/run.ts'
import { compareRuns } from '../../../../src/shared/compare/compare.ts'
import '../../../../src/shared/locales/load-chinese.ts'
import { translate } from '../../../../src/shared/locales/translate.ts'
import { barText } from '../../../../src/shared/overview/difference/blocks.ts'
import { differencesOf, type Difference } from '../../../../src/shared/overview/difference/difference.ts'
import { withResults } from '../../../../src/shared/overview/difference/results.ts'
import { differenceWords } from '../../../../src/shared/overview/difference/wording.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { RELEASES } from '../../../released/samples.ts'
import { runOfSteps, stepsOf } from '../../compare/simulated-steps.ts'

interface Visit {
  /** The time of each transaction, ms. Each has one step. */
  times: Record<string, number>
  /** For example `{ 'Save: p95': 2000 }`. */
  limits?: Record<string, number>
  failing?: string
  perSecond?: number
  spread?: number
}

/** A run of 20 users. Without `spread`, all responses of a step take the same time. */
function visit({ times, limits = {}, failing, perSecond = 2, spread = 0 }: Visit): Summary {
  const steps = Object.entries(times).flatMap(([name, medianMs]) => {
    const [step] = stepsOf(1, { name, medianMs, perSecond, spread, swing: 0, errors: name === failing ? 1 : 0 })
    return [
      { ...step!, name: `GET ${name}` },
      { ...step!, transaction: true as const },
    ]
  })
  const run = runOfSteps(steps, 1)
  const thresholds = Object.entries(limits).map(([figure, limit]) => {
    const [name, stat] = figure.split(': ')
    const value = run.steps.find((step) => step.name === name)?.responseTime[stat!] ?? null
    return { expression: `${figure}<${limit}ms`, value, unit: 'ms', ok: value < limit, failingSinceMs: null }
  })
  const isMet = thresholds.every(({ ok }) => ok)
  const [outcome, cause] =
    thresholds.length === 0
      ? ['no-thresholds', 'no-thresholds']
      : isMet
        ? ['passed', 'thresholds-met']
        : ['failed', 'threshold-failed']
  return {
    ...run,
    run: { ...run.run, model: 'closed', users: 20 },
    rate: { ...run.rate, target: null },
    steps: run.steps.map((step) => (step.transaction ? step : { ...step, within: step.name.slice(4) })),
    thresholds,
    errors: failing ? [{ kind: 'timeout', status: 0, message: 'timeout', count: 40, firstAtMs: 0, samples: [] }] : [],
    ending: { outcome, cause, warnings: [] },
  } as Summary
}

function differences(summaries: Summary[], language = 'en' as const): Difference[] {
  const runs = summaries.map((summary) => ({ summary, spec: null }))
  const wording = { words: differenceWords(language), sentence: (one, text) => translate(language, one, text) }
  return differencesOf(withResults(compareRuns(runs), runs), wording)
}

/** What a reader sees, as lines of text. */
function seen(...summaries: Summary[]) {
  const [{ headline, bars, thresholds, lists, more }] = differences(summaries) as [Difference]
  return {
    ...headline,
    outcomes: `${headline.before.label} → ${headline.after.label} ${headline.context}`,
    bars: bars.map((bar) => `${bar.name} (${bar.figure}): ${barText(bar)}`),
    more,
    thresholds: thresholds.map((one) =>
      `${one.mark} ${one.label}: ${one.before} → ${one.after}, ${one.stateText} ${one.note}`.trim(),
    ),
    lists: Object.fromEntries(lists.map(({ label, text }) => [label, text])),
  }
}

const limits = { 'Save: p95': 2000, 'Search: p95': 1000 }
const FAST = visit({ times: { Open: 100, Search: 260, Save: 570 }, limits })
const SLOW = visit({ times: { Open: 100, Search: 820, Save: 2640 }, limits })

test('says what got worse, by how much, and whether it still holds', () => {
  expect(seen(FAST, SLOW)).toMatchObject({
    tone: 'bad',
    outcomes: 'Passed → Failed with 20 users in both runs',
    sentence: '“Save” got slower: 570 ms → 2.64 s, 4.6 × as long (p95). It no longer meets its threshold of 2 s.',
    detail: 'Also worse: “Search”.',
    notes: [],
    bars: ['Save (p95): 570 ms → 2.64 s, 4.6 × as long', 'Search (p95): 260 ms → 820 ms, 3.2 × as long'],
    thresholds: [
      '✕ Save: p95 < 2 s: 570 ms → 2.64 s, no longer met',
      '✓ Search: p95 < 1 s: 260 ms → 820 ms, still met',
    ],
    lists: { Unchanged: 'Open' },
  })
  const [save] = differences([FAST, SLOW])[0]!.bars
  expect([...save!.shares, save!.limit!.share].map((share) => Math.round(share * 2640))).toEqual([570, 2640, 2000])
  expect(differences([FAST, SLOW], 'zh-CN')[0]!.headline.sentence).toBe(
    '“Save”变慢了：570 ms → 2.64 s，耗时为原来的 4.6 倍（p95）。已超出 2 s 的通过标准。',
  )
})

test('is green only if the later run is fine', () => {
  expect(seen(SLOW, FAST)).toMatchObject({
    tone: 'ok',
    sentence: '“Save” got faster: 2.64 s → 570 ms, 78% shorter (p95). All thresholds are now met.',
  })
  expect(seen(FAST, FAST)).toMatchObject({
    tone: 'ok',
    sentence: 'Nothing changed by more than the usual noise. All thresholds are still met.',
    bars: expect.arrayContaining(['Save (p95): 570 ms → 570 ms, no clear change']),
  })
  expect(seen(FAST, visit({ times: { Open: 100, Search: 130, Save: 855 }, limits }))).toMatchObject({
    tone: 'warn',
    sentence: '“Save” got slower: 570 ms → 855 ms, 50% longer (p95). All thresholds are still met.',
    detail: 'Better: “Search”.',
  })
  expect(seen(SLOW, SLOW)).toMatchObject({ tone: 'bad', sentence: expect.stringContaining('is not met: Save: p95') })
})

describe('a threshold that is no longer checked as it was', () => {
  const times = { Open: 100, Search: 820, Save: 2640 }

  test('is no improvement if it was removed', () => {
    expect(seen(SLOW, visit({ times, limits: { 'Search: p95': 1000 } }))).toMatchObject({
      tone: 'warn',
      sentence: 'Nothing changed by more than the usual noise. A threshold was removed: Save: p95 < 2 s.',
      thresholds: ['▲ Save: p95 < 2 s: 2.64 s → 2.64 s, removed It would not be met.', expect.any(String)],
    })
  })

  test('is no improvement if it was loosened', () => {
    expect(seen(SLOW, visit({ times, limits: { ...limits, 'Save: p95': 5000 } }))).toMatchObject({
      tone: 'warn',
      sentence: expect.stringContaining('met only because it was loosened: Save: p95 < 5 s.'),
      thresholds: ['▲ Save: p95 < 5 s: 2.64 s → 2.64 s, loosened The limit was 2 s.', expect.any(String)],
    })
  })

  test('is no improvement if it has nothing to measure', () => {
    expect(seen(SLOW, visit({ times: { Open: 100, Search: 820 }, limits }))).toMatchObject({
      tone: 'warn',
      thresholds: ['▲ Save: p95 < 2 s: 2.64 s → –, not measured', expect.any(String)],
      lists: { Gone: 'Save' },
    })
  })

  test('shows the earlier value if it is new', () => {
    expect(seen(visit({ times }), SLOW).thresholds[0]).toBe('✕ Save: p95 < 2 s: 2.64 s → 2.64 s, new, not met')
  })
})

test.each([
  { stat: 'p90', figure: 'p90' },
  { stat: 'p50', figure: 'median' },
  { stat: 'max', figure: 'max' },
])('a bar shows the $stat of its threshold', ({ stat, figure }) => {
  const runs = [570, 2640].map((Save) =>
    visit({ times: { Open: 100, Save }, limits: { [`Save: ${stat}`]: 2000 }, spread: 0.1, perSecond: 1 }),
  )
  const [{ bars, thresholds }] = differences(runs) as [Difference]
  expect(bars).toMatchObject([{ name: 'Save', figure, before: thresholds[0]!.before, after: thresholds[0]!.after }])
})

test('names new and gone transactions and new errors, also without thresholds', () => {
  const [before, after] = [{ times: { Open: 100, Read: 200 } }, { times: { Open: 100, View: 200 }, failing: 'Open' }]
  expect(seen(visit(before), visit(after))).toMatchObject({
    tone: 'bad',
    sentence: '“Open” fails more often: 0% → 100%. No thresholds were set.',
    notes: ['The runs do not have the same steps.'],
    lists: { 'New errors': 'timeout (40×)', New: 'View', Gone: 'Read' },
  })
})

test('a transaction that no user has reached is neither gone nor new', () => {
  const whole = visit({ times: { Open: 100, Read: 200 } })
  const cut = { ...whole, steps: whole.steps.map((one) => (one.name.endsWith('Read') ? { ...one, requests: 0 } : one)) }
  expect(seen(whole, cut)).toMatchObject({ notes: [], lists: { 'No longer reached': 'Read' } })
  expect(seen(cut, whole)).toMatchObject({ notes: [], lists: { 'Now reached': 'Read' } })
})

test('does not call unchanged what it cannot tell', () => {
  const rare = [570, 2640].map((Save) => visit({ times: { Save }, perSecond: 0.1 }))
  expect(seen(...rare)).toMatchObject({
    tone: 'warn',
    sentence: expect.stringMatching(/^Cannot tell whether the response times changed/),
    bars: ['Save (p95): 570 ms → 2.64 s, cannot tell'],
    lists: {},
  })
})

test('says that the loads or environments differ, or that a run was stopped or is not trustworthy', () => {
  const more = { ...SLOW, run: { ...SLOW.run, users: 50, environment: 'staging' } }
  expect(seen(FAST, more)).toMatchObject({
    outcomes: 'Passed → Failed with different loads: 20 users → 50 users',
    sentence: expect.stringMatching(/^These runs cannot be compared.* no longer met: Save: p95 < 2 s\.$/),
    notes: [expect.stringContaining('20 and 50'), expect.stringContaining('different environments')],
    bars: expect.arrayContaining(['Save (p95): 570 ms → 2.64 s']),
  })
  const doubtful = {
    ...FAST,
    run: { ...FAST.run, id: 'doubtful' },
    verdict: 'not-trustworthy',
    ending: { outcome: 'not-trustworthy', cause: 'generator-cpu', warnings: [] },
    events: [{ kind: 'stop-requested', atMs: 19_000, detail: {} }],
  } as Summary
  expect(seen(SLOW, doubtful)).toMatchObject({
    tone: 'warn',
    notes: [expect.stringMatching(/^Run B is not trustworthy/), 'Run B was stopped after 00:19.'],
  })
  expect(seen(doubtful, FAST).tone).toBe('warn')
})

test('tells transactions of the same name apart by their scenario', () => {
  const both = (writers: Summary): Summary => ({
    ...FAST,
    thresholds: [],
    points: FAST.points.map((point) => ({ ...point, steps: [point, point] })),
    scenarios: [
      { ...FAST, name: 'Readers' },
      { ...writers, name: 'Writers' },
    ],
  })
  expect(seen(both(FAST), both(SLOW))).toMatchObject({
    sentence: expect.stringMatching(/^“Writers › Save” got slower.* its threshold of 2 s\.$/),
    bars: [expect.stringMatching(/^Writers › Save/), expect.stringMatching(/^Writers › Search/)],
  })
})

test('shows the response time of a single request, and steps if there are no transactions', () => {
  const single = [20, 60].map((medianMs) => runOfSteps(stepsOf(1, { medianMs, spread: 0, swing: 0 }), 1))
  expect(seen(...single).sentence).toMatch(/^The responses got slower: 20.0 ms → 60.0 ms, 3.0 × as long \(p95\)/)
  const many = [20, 60].map((medianMs) => runOfSteps(stepsOf(6, { medianMs, spread: 0, swing: 0 }), 1))
  expect(seen(...many)).toMatchObject({ bars: { length: 4, 0: expect.stringMatching(/^s1 /) }, more: '2 more' })
})

test('compares each later run with the first', () => {
  expect(differences([FAST, FAST, SLOW]).map(({ headline }) => headline)).toMatchObject([
    { pair: 'A → B', tone: 'ok', sentence: expect.stringMatching(/^Nothing changed/) },
    { pair: 'A → C', tone: 'bad', sentence: expect.stringMatching(/^“Save” got slower/) },
  ])
  const more = { ...SLOW, run: { ...SLOW.run, users: 50 } }
  expect(differences([FAST, SLOW, more]).map(({ headline }) => headline.notes)).toEqual([
    [expect.stringMatching(/^Another of the runs/)],
    [expect.stringContaining('20 and 50')],
  ])
})

test('reads the results of all releases, also against each other', () => {
  const all = RELEASES.flatMap(({ summaries, sampleJson }) =>
    summaries.map((name) => upgradeSummary(sampleJson<Summary>(name), null)),
  )
  for (const [i, summary] of all.entries())
    expect(JSON.stringify(differences([all.at(i - 1)!, summary, all.at(i - 1)!]))).not.toMatch(/undefined|NaN|\{\w+\}/)
})

test('names the slowest transaction of a threshold once, unless it is another one now', () => {
  const slowestIn = (step: string, value: number) => ({
    ...visit({ times: { [step]: value } }),
    thresholds: [
      {
        expression: 'each transaction: p95<2s',
        value,
        unit: 'ms',
        ok: true,
        failingSinceMs: null,
        worst: { transaction: step },
      },
    ],
  })
  expect(seen(slowestIn('Save', 500), slowestIn('Save', 900)).thresholds).toEqual([
    '✓ each transaction: p95 < 2 s: 500 ms → 900 ms, still met (Save)',
  ])
  expect(seen(slowestIn('Open', 500), slowestIn('Save', 900)).thresholds[0]).toContain('500 ms (Open) → 900 ms (Save)')
})

test('opens with a missed threshold if the only change is for the better', () => {
  const [before, after] = [900, 100].map((Search) =>
    visit({ times: { Search, Save: 3000 }, limits: { 'Save: p95': 2000 } }),
  )
  expect(seen(before!, after!).sentence).toMatch(/^A threshold is not met: Save: p95 < 2 s\. “Search” got faster/)
  after!.thresholds[0]!.value = null
  expect(seen(before!, after!).thresholds[0]).toMatch(/→ –, still not met \(not measured\)$/)
})

test('shows a login that has become too slow with its limit', () => {
  const loginIn = (value: number): Summary => {
    const run = visit({ times: { Save: 100, login: value } })
    const steps = run.steps.flatMap(({ within, ...step }) =>
      step.name === 'login'
        ? []
        : within === 'login'
          ? { ...step, name: 'login' }
          : { ...step, ...(within && { within }) },
    )
    const expression = 'each transaction: p95<2s'
    const worst = { transaction: 'login' }
    return {
      ...run,
      steps,
      thresholds: [{ expression, value, unit: 'ms', ok: value < 2000, failingSinceMs: null, worst }],
    }
  }
  const [{ bars }] = differences([loginIn(500), loginIn(3000)]) as [Difference]
  expect(bars.find(({ name }) => name.includes('login'))).toMatchObject({ figure: 'p95', limit: expect.anything() })
})
