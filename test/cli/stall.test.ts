import { expect, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startTarget } from '../support/scripted-target.ts'

/** Allows 10% below the exact value, but 50% above it, because a busy machine adds its own delays. */
function expectNear(value: number | null, truth: number): void {
  expect(value).toBeGreaterThan(truth * 0.9)
  expect(value).toBeLessThan(truth * 1.5)
}

test('a target that freezes for 2 s every 5 s raises the response time, but hardly the service time', async () => {
  const folder = temporaryFolder()
  const target = await startTarget('stall')
  try {
    const ended = await runCli(['run', target.url, '-r', '50', '-d', '10s', '-c', '5', '--json'], {
      dataDir: folder.path,
    })
    const summary = summaryOf(ended)
    expect(summary.ledger).toMatchObject({ planned: 500, started: 500, completed: 500, dropped: 0, failed: 0 })
    expect(await target.requests()).toBe(500)
    expectNear(summary.responseTime.p95, 1750)
    expectNear(summary.responseTime.p99, 1950)
    expectNear(summary.responseTime.max, 2000)
    expect(summary.serviceTime.p95).toBeLessThan(summary.responseTime.p95! / 4)
  } finally {
    await target.stop()
    folder.remove()
  }
})
