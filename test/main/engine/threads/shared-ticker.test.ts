import { expect, test } from 'vitest'
import { SharedTicker } from '../../../../src/main/engine/threads/shared-ticker.ts'

function threeRuns() {
  const ticker = { precise: true, at: 0, arm: (at) => (ticker.at = at), onTick() {} }
  const shared = new SharedTicker(ticker, () => ticker.at)
  const woken = []
  const runs = [30, 10, 25].map((gap) => {
    const run = shared.join()
    run.onTick = () => {
      woken.push(`${gap} at ${ticker.at}`)
      run.arm(ticker.at + gap)
    }
    run.arm(gap)
    return run
  })
  return { ticker, runs, woken }
}

test('a shared ticker wakes each run at its own instants, until it is closed', () => {
  const { ticker, runs, woken } = threeRuns()
  for (let i = 0; i < 4; i++) ticker.onTick()
  runs[1].close()
  for (let i = 0; i < 2; i++) ticker.onTick()
  expect(woken).toEqual(['10 at 10', '10 at 20', '25 at 25', '30 at 30', '10 at 30', '25 at 50'])
})

test('all runs wake up when the ticker has ended, so that they can set timers', () => {
  const { ticker, runs, woken } = threeRuns()
  ticker.precise = false
  ticker.onTick()
  expect([woken.length, runs[0].precise]).toEqual([3, false])
})
