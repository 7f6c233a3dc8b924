import { expect, test } from 'vitest'
import { goalOf } from '../../../../../src/shared/overview/overview.ts'
import { overviewText } from '../../../../../src/shared/locales/overview.ts'
import { runText } from '../../../../../src/shared/locales/run.ts'
import { wordsIn } from '../../../../../src/shared/locales/words.ts'
import { runUsers, step } from '../../../../support/simulated-users.ts'

async function figuresOf(...task: Parameters<typeof runUsers>) {
  const { aggregate, samples } = await runUsers(...task)
  while (aggregate.nextSecond < samples.length) aggregate.closeSecond(aggregate.nextSecond)
  aggregate.end(1000 * samples.length)
  return aggregate.figures
}

test.each([{}, { warmup: '3s' }])('each step of a visit with a pause has the rate of the visits (%j)', async (more) => {
  const names = ['login', 'pay', 'shop']
  const figures = await figuresOf({
    load: { rate: 4, duration: '10s', ...more },
    steps: [step('login', { thinkTime: '2s' }), step('pay')],
    flow: [{ transaction: 'shop', do: ['login', 'pay'] }],
    thresholds: names.flatMap((name) => [`${name}: requests >= 3.9/s`, `${name}: succeeded >= 3.9/s`]),
  })
  expect(figures.rates()).toMatchObject({ achievedRate: 4, requestRate: 8 })
  expect(figures.steps().map(({ perSecond }) => perSecond)).toEqual([4, 4, 4])
  expect(figures.thresholds().map(({ value }) => value)).toEqual([4, 4, 4, 4, 4, 4])
})

test('a step that fails before its request is no failed request, but lets no threshold on errors pass', async () => {
  const figures = await figuresOf({
    load: { rate: 10, duration: '1s' },
    steps: [
      step('login', { extract: { token: '$.token' }, onFailure: 'continue' }),
      step('pay', {}, '&token={{step.token}}'),
    ],
    thresholds: ['http_req_failed: rate<0.1', 'pay: errors<10%', 'errors<10%'],
  })
  expect(figures.totals()).toMatchObject({ failed: 10, endedRequests: { requests: 10, failed: 10 } })
  expect(figures.sent().requests).toBe(10)
  expect(figures.steps()[1]).toMatchObject({ requests: 10, failed: 10, unsent: 10 })
  expect(figures.thresholds().map(({ ok }) => ok)).toEqual([false, false, false])
  const words = wordsIn('en', { ...runText, ...overviewText })
  expect(goalOf(figures.thresholds()[0]!, false, words).value).toBe('1 with unsent steps')
})
