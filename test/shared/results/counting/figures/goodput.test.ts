import { expect, test } from 'vitest'
import { parseThreshold } from '../../../../../src/shared/task/thresholds/threshold-parser.ts'
import { serve } from '../../../../support/answering-server.ts'
import { runFlow } from '../../../../support/flow-run.ts'
import { runUsers, step } from '../../../../support/simulated-users.ts'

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
