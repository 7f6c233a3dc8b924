import { describe, expect, test } from 'vitest'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { translate } from '../../../src/shared/locales/translate.ts'
import { storedRun, upgradeRun, upgradeSummary } from '../../../src/shared/upgrade/run.ts'
import { RELEASES, samplesOf } from '../../released/samples.ts'

const exported = (release) => samplesOf(release).sampleJson('flow.stampede')
const asStored = (value) => JSON.parse(JSON.stringify(value))

describe.each(RELEASES)('release $release', ({ release, sampleJson }) => {
  test('each listed run gets its ending and its time', () => {
    for (const { ending, headline } of sampleJson('history.json').map(upgradeRun))
      expect([ending?.outcome, headline.time.percentile]).toEqual([expect.any(String), expect.any(Number)])
  })

  test('a converted run is stored and read again unchanged', () => {
    const run = upgradeRun(exported(release).run)
    const summary = upgradeSummary(exported(release).summary, run.spec)
    expect(upgradeRun(asStored(storedRun(run)))).toEqual(run)
    expect(upgradeSummary(asStored(summary), run.spec)).toEqual(summary)
  })
})

test('results of 0.5.0 need no conversion', () => {
  const { run, summary } = exported('3575751')
  expect([upgradeRun(run), upgradeSummary(summary, run.spec)]).toEqual([run, summary])
})

test('a result of 0.5.0 that has missed several thresholds keeps its sentence', () => {
  const params = { name: 'p95', value: '400 ms', expression: 'p95<300ms', n: 1 }
  expect(translate('en', { key: 'verdict.failed.more', params })).toBe(
    'p95 was 400 ms, the threshold is p95<300ms; 1 more failed.',
  )
})

test('a result of 0.5.0 that was stopped during its ramp has the users that it had reached', () => {
  const { scenarios: _, ...summary } = exported('3575751').summary
  const run = {
    ...summary.run,
    users: 100,
    durationMs: 31_000,
    plan: [
      [0, 0],
      [100_000, 100],
    ],
  }
  const events = [{ atMs: 30_000, kind: 'stop-requested', detail: {} }]
  expect(upgradeSummary({ ...summary, run, events }, null).run.users).toBe(30)
})

test('a result of the first build gets the rates of its requests and steps, and the plan of its task', () => {
  const { run, summary } = exported('00ce4e2')
  expect(summary).toMatchObject({ requests: { perSecond: 40 }, steps: [{}, {}] })
  const { requests, steps, run: described } = upgradeSummary(summary, run.spec)
  expect([requests.perSecond, steps.map(({ perSecond }) => perSecond)]).toEqual([80, [40, 40]])
  expect(described.plan.map(([, rate]) => rate)).toEqual([40, 40])
  expect(upgradeSummary(summary, null).run.plan).toBeUndefined()
})

test('a step of 0.2.0 gets the transaction that it is in from its task', () => {
  const { run, summary } = exported('f02daeb')
  const { steps } = upgradeSummary(summary, run.spec).scenarios.find(({ name }) => name === 'buy')
  const inner = steps.flatMap(({ name, within }) => (within === undefined ? [] : `${within}/${name}`))
  expect(inner).toEqual(['checkout/item', 'checkout/pay'])
})

test('the times of whole iterations are not compared with those of requests', () => {
  const { summary } = exported('00ce4e2')
  const later = { ...summary, generatorDelay: { p50: 0, p90: 0, p95: 0, p99: 0 } }
  const runs = [summary, later].map((one) => ({ summary: upgradeSummary(one, null), spec: null }))
  expect(compareRuns(runs).warnings).toContainEqual(expect.objectContaining({ key: 'compare.iterations' }))
})

test('a run of 0.1.0 is listed with its p99, its users and its rate of single requests', () => {
  const runs = samplesOf('00ce4e2').sampleJson('history.json')
  const closed = runs.find(({ headline }) => headline.targetRate === null)
  const { p99, achievedRate } = closed.headline
  expect(upgradeRun(closed).headline).toMatchObject({
    time: { percentile: 99, ms: p99 },
    users: closed.spec.load.connections,
    requestRate: achievedRate,
  })
})

test('the warning in a sentence of 0.1.0 is listed', () => {
  const { run, summary } = exported('c9ef0b4')
  expect(upgradeRun(run).ending).toMatchObject({
    outcome: 'passed-with-warnings',
    warnings: [{ kind: 'other', text: summary.reason }],
  })
})
