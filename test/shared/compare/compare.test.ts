import { expect, test } from 'vitest'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { archivedSpec } from '../../../src/shared/task/secrets/mask-spec.ts'
import { specOf } from '../../contract/fixtures.ts'
import { syntheticSummary } from '../../main/report/report-run.ts'

const run = syntheticSummary(60)
const against = (changes: Partial<Summary>): ReturnType<typeof compareRuns> =>
  compareRuns([run, { ...run, ...changes }].map((summary) => ({ summary, spec: specOf() })))

test('runs with another target, load model or rate are not comparable, and their metrics are not judged', () => {
  const other = (changes: Partial<Summary['run']>): Partial<Summary> => ({ run: { ...run.run, ...changes } })
  for (const [changes, key] of [
    [other({ target: 'https://other.test/' }), 'compare.targets'],
    [other({ method: 'GET' }), 'compare.targets'],
    [other({ model: 'closed' }), 'compare.models'],
    [{ rate: { target: 5000, achieved: 5000 } }, 'compare.rates'],
  ] as const) {
    const { comparable, verdict, warnings, metrics } = against({
      ...changes,
      responseTime: { ...run.responseTime, p99: 500 },
    })
    expect({ comparable, verdict }).toEqual({ comparable: false, verdict: 'not-comparable' })
    expect(warnings[0]?.key).toBe(key)
    expect(metrics.every(({ figures }) => figures.every((figure) => figure.verdict === 'not-judged'))).toBe(true)
  }
})

test('response times of requests are not compared with those of whole iterations', () => {
  const whole = { timesIterations: true } as const
  const compared = (...changes: Partial<Summary>[]): ReturnType<typeof compareRuns> =>
    compareRuns(changes.map((change) => ({ summary: { ...run, ...change }, spec: null })))
  expect(compared(whole, {}).warnings).toMatchObject([{ key: 'compare.iterations' }])
  expect(compared(whole, whole).comparable).toBe(true)
})

test('runs are comparable if only the query differs or the rate is 3 % lower', () => {
  expect(
    against({ run: { ...run.run, target: `${run.run.target}&page=2` }, rate: { target: 10_000, achieved: 9_950 } })
      .comparable,
  ).toBe(true)
})

test('runs of the same request on different servers are comparable, even with a path prefix', () => {
  const { target } = run.run
  const on = (url: string): boolean => against({ run: { ...run.run, target: url } }).comparable
  expect(on(target.replace(/^https:..[^/]+/, 'http://127.0.0.1:8081'))).toBe(true)
  expect(on(target.replace(/^https:..[^/]+/, 'https://previews.test/pr-12'))).toBe(true)
  expect(on(target.replace('/v1/', '/v2/'))).toBe(false)
  expect(on(target.replace('https:', 'wss:'))).toBe(false)
})

test('a change that the load generator may have caused is neither better nor worse', () => {
  const delays = (p99: number): Summary['generatorDelay'] => ({ p50: 0, p90: 0, p95: 0, p99 })
  const p99Of = (...runs: Partial<Summary>[]): string | undefined =>
    compareRuns(runs.map((changes) => ({ summary: { ...run, ...changes }, spec: null }))).metrics.find(
      ({ metric }) => metric === 'p99',
    )?.figures[1]?.verdict
  const slow = { responseTime: { ...run.responseTime, p99: 224 } }
  expect(p99Of({}, { ...slow, generatorDelay: delays(10) })).toBe('worse')
  expect(p99Of({}, { ...slow, generatorDelay: delays(112) })).toBe('not-judged')
  expect(p99Of({ ...slow, generatorDelay: delays(10) }, {})).toBe('better')
  expect(p99Of({ ...slow, generatorDelay: delays(112) }, {})).toBe('not-judged')
})

test('a passed run with a late generator is compared, with a warning about the possible delay', () => {
  expect(
    against({ health: { ok: false, problems: [] }, generatorDelay: { p50: 0, p90: 0, p95: 0, p99: 900 } }),
  ).toMatchObject({
    comparable: true,
    warnings: [{ key: 'compare.delayed', params: { name: 'p99', delay: '900 ms' } }],
  })
})

test('a run that is not trustworthy is compared, with a warning', () => {
  expect(against({ verdict: 'not-trustworthy' })).toMatchObject({
    comparable: true,
    warnings: [{ key: 'compare.untrusted' }],
  })
})

test('different settings are listed by their path', () => {
  const specs = [
    specOf({ request: { method: 'GET', url: 'http://h/', headers: { a: '1' } } }),
    specOf({ name: 'other', request: { method: 'GET', url: 'http://h/', headers: { a: '2' }, body: 'x' } }),
  ]
  expect(compareRuns(specs.map((spec) => ({ summary: run, spec }))).differences).toEqual([
    { path: 'request.headers.a', values: ['1', '2'] },
    { path: 'request.body', values: [null, 'x'] },
  ])
})

test('a secret that was removed from an archived run is not listed as a difference', () => {
  const spec = specOf({
    request: { method: 'GET', url: 'http://h?token=abc', headers: { Authorization: 'Bearer abc' } },
  })
  expect(compareRuns([spec, archivedSpec(spec)].map((one) => ({ summary: run, spec: one }))).differences).toEqual([])
})

test('runs with different numbers of virtual users are not comparable', () => {
  const compared = (...counts: (number | undefined)[]) =>
    compareRuns(
      counts.map((users) => ({ summary: { ...run, run: { ...run.run, model: 'closed', users } }, spec: null })),
    )
  expect(compared(4, 2)).toMatchObject({ comparable: false, warnings: [{ key: 'compare.users' }] })
  expect([compared(100, 102).comparable, compared(undefined, 2).comparable]).toEqual([true, true])
})

test('a run that has needed only one of its ten users is comparable with one that names all ten', () => {
  const plan = [
    [0, 10],
    [1000, 10],
  ]
  const runs = [10, 1].map((users) => ({
    summary: { ...run, run: { ...run.run, model: 'closed', users, plan } },
    spec: null,
  }))
  expect(compareRuns(runs).comparable).toBe(true)
})
