import { expect, test } from 'vitest'
import { withoutRepeatedNotices } from '../../../../src/main/node/common/repeated-notices.ts'

test('notices that take turns are passed on once, and again if their problem changes or returns', () => {
  const passed: unknown[] = []
  let now = 0
  const notify = withoutRepeatedNotices(
    ({ text }) => passed.push(text),
    () => now,
  )
  const say = (id: string, text: string): void => notify({ id, level: 'warn', text })
  for (; now < 10_000; now += 1000) {
    say('worker', 'cut off')
    say('master', 'no lease')
  }
  say('master', 'full')
  now += 60_000
  say('worker', 'cut off')
  expect(passed).toEqual(['cut off', 'no lease', 'full', 'cut off'])
})
