import { expect, test } from 'vitest'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { judgesErrors } from '../../../../../src/shared/results/verdict/warnings.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { parseThreshold } from '../../../../../src/shared/task/thresholds/threshold-parser.ts'
import { serve } from '../../../../support/answering-server.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { runUsers, step } from '../../../../support/simulated-users.ts'
import { sample, spec, times, type Counts } from '../../../samples.ts'

async function figuresOf(...task: Parameters<typeof runUsers>) {
  const { aggregate, samples } = await runUsers(...task)
  while (aggregate.nextSecond < samples.length) aggregate.closeSecond(aggregate.nextSecond)
  aggregate.end(1000 * samples.length)
  return aggregate.figures
}

test('counts the requests that pass their checks, also if their iteration goes on', async () => {
  const figures = await figuresOf(
    {
      load: { rate: 4, duration: '10s' },
      steps: [step('list', { checks: ['$.ok == true'], onFailure: 'continue' }), step('pay')],
      flow: [{ transaction: 'shop', do: ['list', 'pay'] }],
      thresholds: ['goodput > 80%', 'goodput >= 7/s', 'goodput > 7/s', 'list: goodput > 80%', 'list: goodput >= 3/s'],
    },
    ({ n }) => ({ body: JSON.stringify({ ok: n % 4 !== 0 }) }),
  )
  expect(figures.goodput()).toEqual({ goodput: { requests: 70, share: 0.875, perSecond: 7 } })
  expect(figures.steps()[0]!.goodput).toEqual({ requests: 30, share: 0.75, perSecond: 3 })
  expect(figures.thresholds().map(({ value, ok }) => [value, ok])).toEqual([
    [87.5, true],
    [7, true],
    [7, false],
    [75, false],
    [3, true],
  ])
})

/** Ten equal seconds of a single request at 10/s. */
function ofRequest(counts: Counts, thresholds: string[] = []) {
  const load = { rate: 10, duration: '10s' }
  const aggregate = new RunAggregate(spec(load, thresholds), compileLoad(load))
  for (let second = 0; second < 10; second++) {
    aggregate.add('a', sample(second, counts))
    aggregate.closeSecond(second)
  }
  aggregate.end(10_000)
  return aggregate.figures
}

test('counts responses whose requests were sent before a level of a search began', () => {
  const figures = ofRequest({ response: times(10, 1000), requests: 8 })
  expect(figures.goodput().goodput).toEqual({ requests: 100, share: 1, perSecond: 10 })
})

test('with refused connections, thresholds on requests and goodput have the rate that is shown', () => {
  const errors = [{ kind: 'refused', status: 0, message: 'refused', count: 4 }] as const
  const counts = { response: times(10, 1000), requests: 6, errors: [...errors] }
  const figures = ofRequest(counts, ['requests >= 6/s', 'goodput >= 6/s', 'goodput >= 60%'])
  expect(figures.rates().achievedRate).toBe(6)
  expect(figures.thresholds().map(({ value }) => value)).toEqual([6, 6, 60])
})

test('a few bad requests do not hide the warning of many failed iterations', () => {
  const judges = (value: number) => judgesErrors({ expression: 'goodput>80%', value, ok: value > 80 })
  expect([99.9, 85, 70].map(judges)).toEqual([false, true, true])
})

test('needs a unit, because a share without one would pass as a count', () => {
  expect(parseThreshold('goodput > 0.95')).toMatchObject({ ok: false, problem: { hint: expect.stringContaining('%') } })
})

test('has the rate of all requests if none fails, also while users finish their last visits', async () => {
  const figures = await figuresOf({
    load: { users: 3, duration: '5s' },
    steps: [step('list', { thinkTime: '4s' }), step('pay')],
    thresholds: ['goodput >= 1/s', 'requests >= 1/s'],
  })
  const [good, all] = figures.thresholds().map(({ value }) => value)
  expect([good, figures.goodput().goodput?.perSecond]).toEqual([all, figures.rates().requestRate])
})

test('judges only the last attempt of a request, and a step that could not be sent is bad', async () => {
  let refuses = false
  const figures = await figuresOf(
    {
      load: { users: 1, iterations: 2 },
      steps: [
        step('list', { retry: { status: [429] } }),
        step('login', { extract: { token: '$.token' }, onFailure: 'continue' }),
        step('pay', {}, '&token={{step.token}}'),
      ],
    },
    (seen) => (seen.step === 'list' && (refuses = !refuses) ? { status: 429 } : {}),
  )
  expect(figures.steps().map(({ goodput }) => goodput?.share)).toEqual([1, 0, 0])
  expect(figures.goodput().goodput).toMatchObject({ requests: 2, share: 2 / 6 })
})

test('in a script, a failed check counts once against its response, or else against the latest request', async () => {
  const { url } = await serve()
  const code = `import http from 'k6/http'
    import { check } from 'k6'
    export default () => {
      const [a, b, c] = http.batch(['${url}a', '${url}b', '${url}c'])
      for (const one of [a, b]) check(one, { first: () => false, second: () => false })
      check(c, { third: () => true })
      check(http.get('${url}d').status, { created: (status) => status === 201 })
    }`
  const { aggregate } = await runFlow({
    load: { connections: 1, requests: 2 },
    script: { file: 'a.js', modules: { 'a.js': code } },
  })
  const shares = aggregate.steps().map(({ name, failed, goodput }) => `${name} ${failed} ${goodput?.share}`)
  expect(shares.sort()).toEqual(['GET /a 0 0', 'GET /b 0 0', 'GET /c 0 1', 'GET /d 0 0'])
  expect(aggregate.goodput().goodput).toMatchObject({ requests: 2, share: 0.25 })
})
