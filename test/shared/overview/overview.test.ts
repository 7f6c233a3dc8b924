import { describe, expect, test } from 'vitest'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { comparisonText } from '../../../src/shared/locales/comparison.ts'
import '../../../src/shared/locales/load-chinese.ts'
import { overviewText } from '../../../src/shared/locales/overview.ts'
import { runText } from '../../../src/shared/locales/run.ts'
import { targetText } from '../../../src/shared/locales/target.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { factsOfSummary } from '../../../src/shared/overview/run-facts.ts'
import { factsOfView } from '../../../src/shared/overview/facts.ts'
import { loadOfSummary, reachedLoad } from '../../../src/shared/overview/reached-load.ts'
import { goalOf, overviewOf } from '../../../src/shared/overview/overview.ts'
import { viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { syntheticSummary } from '../../main/report/report-run.ts'
import { spec } from '../samples.ts'
import { ScenarioRun, steady } from '../scenario-run.ts'

const wording = (language) => ({
  words: wordsIn(language, { ...runText, ...targetText, ...comparisonText, ...overviewText }),
  sentence: (message, text) => translate(language, message, text),
})
const overview = (summary, baseline = null, language = 'en') =>
  overviewOf(factsOfSummary(summary, loadOfSummary(summary, null)), baseline, wording(language))
const twoRates = (ms, thresholds = []) =>
  new ScenarioRun(
    {
      browse: { load: { rate: 100, duration: '20s' }, each: steady(100, 50) },
      buy: { load: { rate: 50, duration: '20s' }, each: steady(50, ms) },
    },
    thresholds,
  ).until(20)

const single = syntheticSummary(60, { events: [] })
const step = (name, p95, more = {}) => ({
  ...single.steps[0],
  name,
  requests: 100,
  failed: 0,
  perSecond: 2,
  responseTime: { ...single.responseTime, p95 },
  ...more,
})
const goal = (expression, value, ok, unit = 'ms') => ({ expression, value, unit, ok, failingSinceMs: null })
const ending = (outcome, cause) => ({ ending: { outcome, cause, warnings: [] } })
const shop = {
  ...single,
  ...ending('failed', 'threshold-failed'),
  run: { ...single.run, model: 'closed', users: 70 },
  rate: { target: null, achieved: 2 },
  points: [],
  thresholds: [goal('errors<5%', 1, true, '%'), goal('p95<1s', 5810, false)],
  steps: [
    step('home', 10),
    step('form', 150, { within: 'Save' }),
    step('post', 2400, { within: 'Save' }),
    step('query', 300, { within: 'Search' }),
    step('Save', 2600, { transaction: true }),
    step('Search', 300, { transaction: true }),
  ],
}
const ramp = {
  curve: { unit: 'users', levels: [{ load: 70 }], knee: null },
  findings: [],
  held: { load: 35, missed: { expression: 'p95<1s', load: 36 }, notJudged: [] },
}

describe('the verdict', () => {
  test.each([
    [[], '150 req/s for 20 s, without errors; no thresholds were set.'],
    [['p95<1s', 'errors<1%'], 'The thresholds were met at 150 req/s.'],
    [
      ['buy: p95<100ms'],
      'A threshold was missed at 150 req/s: “buy” took 400 ms (p95), the threshold is under 100 ms.',
    ],
  ])('of a rate with the goals %j names the load', (thresholds, sentence) => {
    expect(overview(twoRates(400, thresholds).end()).verdict).toBe(sentence)
  })

  test('of a ramp says up to how many users the thresholds held', () => {
    expect(overview({ ...shop, diagnosis: ramp }).verdict).toBe(
      'The thresholds held up to 35 of 70 users; over the whole run, the response time (p95) was 5.81 s, the threshold is under 1 s.',
    )
    expect(overview({ ...shop, diagnosis: ramp }, null, 'zh-CN').verdict).toBe(
      '负载不超过 35（峰值 70 个用户）时达标；整个运行中，响应时间（p95）为 5.81 s，要求低于 1 s。',
    )
    expect(overview({ ...shop, ...ending('passed', 'thresholds-met'), diagnosis: ramp }).verdict).toBe(
      'The thresholds were met overall, but held only up to 35 of 70 users.',
    )
  })

  test('does not claim a rate that was not reached', () => {
    const short = { ...single, ...ending('passed', 'thresholds-met'), rate: { target: 200, achieved: 120 }, points: [] }
    expect(overview(short).verdict).toContain('met at 120 of the planned 200 req/s.')
  })

  test('of an untrustworthy run is its cause', () => {
    const sentence = { key: 'verdict.overload', params: { n: 9 } }
    expect(overview({ ...shop, ...ending('not-trustworthy', 'load-differs'), sentence })).toMatchObject({
      outcome: { label: 'Not trustworthy' },
      verdict: '9 more iterations were sent than planned.',
    })
  })

  test('of a live run names the current load', () => {
    const run = twoRates(400, ['p95<1s'])
    const ended = viewOfEnded(run.run, run.end())
    const live = { ...ended, run: run.run, elapsedMs: 5000 }
    expect(overviewOf(factsOfView(live), null, wording('en'))).toMatchObject({
      outcome: null,
      verdict: 'The thresholds are met so far, now at 150 req/s.',
    })
  })

  test('of a run after its planned end names what it waits for, instead of a load', () => {
    const run = twoRates(400, ['p95<1s'])
    const late = { ...viewOfEnded(run.run, run.end()), run: run.run, plannedMs: 60_000, elapsedMs: 68_000 }
    const steps = [{ name: 'a', request: run.run.spec.request }]
    const withSteps = { ...late, run: { ...run.run, spec: { ...run.run.spec, steps } } }
    expect([late, withSteps].map((view) => overviewOf(factsOfView(view), null, wording('en')).verdict)).toEqual([
      'Waiting for the last responses. The thresholds are met so far.',
      'Waiting for the last visits. The thresholds are met so far.',
    ])
  })
})

test('a ramp that is stopped has reached only a part of its users', () => {
  const task = spec({ stages: [{ duration: '100s', users: 70 }] })
  const stop = { atMs: 50_000, kind: 'stop-requested', detail: {} }
  expect(reachedLoad(task, { events: [], elapsedMs: 103_000 }).users).toEqual({ amount: 70, varies: true })
  expect(reachedLoad(task, { events: [stop], elapsedMs: 53_000 }).users).toEqual({ amount: 35, varies: true })
})

test('screen and report say the same', () => {
  const run = twoRates(400, ['p95<100ms'])
  const summary = run.end()
  const ofReport = overviewOf(factsOfSummary(summary, loadOfSummary(summary, run.run.spec)), null, wording('en'))
  expect(overviewOf(factsOfView(viewOfEnded(run.run, summary)), null, wording('en'))).toEqual(ofReport)
})

test('a test of users speaks of users and transactions', () => {
  const figures = overview(shop).figures.map(({ label, value }) => `${label} ${value}`)
  expect(figures).toEqual(['Users 70', 'Transactions 200', 'Response time, p95 40.2 ms', 'Failed requests 0%'])
})

describe('the slowest parts', () => {
  const names = (summary) => overview(summary).slowest.rows.map(({ name }) => name)

  test('are transactions, and the steps outside of them', () => {
    expect(names(shop)).toEqual(['Save', 'Search', 'home'])
    expect(names(single)).toEqual([])
  })

  test('include fast ones that fail, and count those that have no room', () => {
    const steps = (failing) => Array.from({ length: 9 }, (_, i) => step(`s${i}`, 900 - i, { failed: +(i >= failing) }))
    expect(names({ ...shop, steps: steps(8) })).toEqual(['s0', 's1', 's2', 's3', 's8'])
    expect(overview({ ...shop, steps: steps(3) }).slowest.more).toBe('4 more, 2 of them with errors')
  })
})

describe('the change since the baseline', () => {
  const compared = (...runs) => compareRuns(runs.map((run) => ({ summary: run.end(), spec: null })))
  const texts = ({ change }) => change.changes.map(({ text }) => text)

  test('names the part that has changed, not the whole run', () => {
    const baseline = compared(twoRates(100), twoRates(400))
    expect(texts(overview(twoRates(400).end(), baseline))).toEqual(['buy: 100 ms → 400 ms'])
  })

  const slowerStep = (name, before, now, more = {}) => ({
    step: name,
    metrics: [{ metric: 'p95', unit: 'ms', figures: [{ value: before }, { value: now, verdict: 'worse' }] }],
    ...more,
  })
  const slowerSave = (run, ...others) => {
    const steps = [...others, slowerStep('Save', 300, 2600, { transaction: true })]
    return texts(overview(run, { runs: [], verdict: 'worse', metrics: [], steps }))
  }

  test('names a transaction, with the step that accounts for most of its change', () => {
    expect(
      slowerSave(shop, slowerStep('home', 5, 2000), slowerStep('form', 100, 200), slowerStep('post', 200, 2400)),
    ).toEqual(['Save: 300 ms → 2.60 s, mostly in post', 'home: 5.00 ms → 2.00 s'])
  })

  test('names no step if the change is spread', () => {
    expect(slowerSave(shop, slowerStep('form', 100, 1200), slowerStep('post', 200, 1300))).toEqual([
      'Save: 300 ms → 2.60 s',
    ])
  })

  test('finds that step in a loop of an inner transaction', () => {
    const steps = [
      step('poll', 250, { within: 'Wait', requests: 1000 }),
      step('Wait', 2500, { transaction: true, within: 'Save' }),
      step('Save', 2600, { transaction: true }),
    ]
    expect(slowerSave({ ...shop, steps }, slowerStep('poll', 20, 250))[0]).toBe('Save: 300 ms → 2.60 s, mostly in poll')
  })

  test('names other timings once, and the length of visits last', () => {
    const slower = (metric, before, now) => ({
      metric,
      unit: 'ms',
      figures: [{ value: before }, { value: now, verdict: 'worse' }],
    })
    const metrics = [
      slower('iteration.p95', 9000, 12_000),
      slower('firstText.p50', 100, 200),
      slower('firstText.p95', 300, 900),
    ]
    expect(texts(overview(single, { runs: [], verdict: 'worse', metrics }))).toEqual([
      'First token (TTFT) p95: 300 ms → 900 ms',
      'Visit length p95: 9.00 s → 12.0 s',
    ])
  })

  test('says why there is none', () => {
    const other = new ScenarioRun({ browse: { load: { rate: 10, duration: '20s' }, each: steady(10, 50) } }).until(20)
    const { changes, note } = overview(twoRates(100).end(), compared(other, twoRates(100))).change
    expect(changes).toEqual([])
    expect(note).toContain('10 req/s and 150 req/s')
  })
})

describe('details', () => {
  const problem = { node: 'a', kind: 'loop-lag', atMs: 0, untilMs: 1000, detail: '' }

  test('of the generator matter only if it may have changed the result', () => {
    const of = (health) => overview({ ...shop, health })
    expect(of({ ok: true, problems: [] })).toMatchObject({
      generator: { state: 'kept-up' },
      matters: { generator: false },
    })
    expect(of({ ok: true, problems: [problem] })).toMatchObject({
      generator: { state: 'brief' },
      matters: { generator: false },
    })
    expect(of({ ok: false, problems: [problem] })).toMatchObject({
      generator: { state: 'late' },
      matters: { generator: true },
    })
  })

  test('of the service time matter if requests waited to be sent', () => {
    expect(overview(shop).matters.serviceTime).toBe(false)
    expect(overview({ ...shop, serviceTime: { ...shop.serviceTime, p99: 20 } }).matters.serviceTime).toBe(true)
  })
})

test.each([
  ['Save: p95<2s', 2840, 478, 'ms', '478 ms to 2.84 s'],
  ['rate>=95%', 90, 99, '%', '90% to 99.0%'],
])(
  'the bound of %s without the delay of the generator is one end of a range',
  (expression, value, bound, unit, range) => {
    const result = { expression, value, withoutDelay: bound, unit, ok: false, failingSinceMs: null }
    expect(goalOf(result, false, wording('en').words).doubt).toBe(
      `uncertain: the generator was late, so the true figure is anywhere from ${range}`,
    )
  },
)

test.each(['en', 'zh-CN'])('a stored warning that this release does not give keeps its text in %s', (language) => {
  const gone = { kind: 'gone', text: 'It was odd.', messages: { text: { key: 'warning.gone', params: {} } } }
  const ending = { outcome: 'passed-with-warnings', cause: 'thresholds-met', warnings: [gone] }
  expect(overview({ ...single, ending }, null, language).notes).toEqual([{ text: 'It was odd.', isWarning: true }])
})
