import { AppError } from '../../../../src/shared/errors.ts'
import { english } from '../../../../src/shared/messages/message.ts'
import { expect, test } from 'vitest'
import { delayBefore, Outage } from '../../../../src/main/backend/redis/backend.ts'

function createOutage(quietMs: number): { outage: Outage; messages: string[]; at(ms: number): void } {
  let now = 0
  const messages: string[] = []
  return {
    outage: new Outage('redis://a:1', (text) => messages.push(english(text)), { quietMs, now: () => now }),
    messages,
    at: (ms) => (now = ms),
  }
}

test('an outage is reported at its start, when its reason changes, once a minute, and at its end', () => {
  const { outage, messages, at } = createOutage(0)
  for (let ms = 0; ms <= 130_000; ms += 5000) {
    at(ms)
    outage.failed(
      new AppError('internal', ms < 10_000 ? 'It refuses.' : 'The password is wrong.', { hint: 'Correct it.' }),
    )
  }
  at(131_000)
  outage.over()
  outage.over()
  expect(messages).toEqual([
    'Waiting for Redis. It refuses. Correct it.',
    'Still waiting for Redis after 10s. The password is wrong. Correct it.',
    'Still waiting for Redis after 1m10s. The password is wrong. Correct it.',
    'Still waiting for Redis after 2m10s. The password is wrong. Correct it.',
    'Redis at redis://a:1 can be reached again after 2m11s.',
  ])
})

test('a short outage is reported only when it is over, and not at all if it lasted less than a second', () => {
  const { outage, messages, at } = createOutage(5000)
  outage.failed(new AppError('internal', 'It is gone.'))
  at(500)
  outage.over()
  outage.failed(new AppError('internal', 'It is gone.'))
  at(4500)
  outage.failed(new AppError('internal', 'It is gone.'))
  outage.over()
  expect(messages).toEqual(['Redis at redis://a:1 can be reached again after 4s.'])
})

test('the delay between attempts doubles up to 15 s, and up to half of it is random', () => {
  expect([1, 2, 3, 6, 99].map((attempt) => [delayBefore(attempt, () => 0), delayBefore(attempt, () => 1)])).toEqual([
    [250, 500],
    [500, 1000],
    [1000, 2000],
    [7500, 15_000],
    [7500, 15_000],
  ])
})
