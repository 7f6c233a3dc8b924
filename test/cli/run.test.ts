import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import type { Summary } from '../../src/shared/results/summary.ts'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startNginx } from '../support/nginx.ts'
import { startTarget } from '../support/scripted-target.ts'
import { expectAddsUp } from './ledger.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())

let folders = 0
/** The tests run at the same time, so each has its own data folder. */
function newOptions(): { dataDir: string } {
  return { dataDir: join(folder.path, String(++folders)) }
}

/** Runs against its own nginx. Returns the summary and the number of requests that nginx counted. */
async function counted(args: string[]): Promise<{ summary: Summary; served: number; code: number | null }> {
  const nginx = await startNginx()
  try {
    const ended = await runCli(['run', nginx.url, ...args, '--json'], newOptions())
    return { summary: summaryOf(ended), served: await nginx.requests(), code: ended.code }
  } finally {
    await nginx.stop()
  }
}

describe.concurrent('run against nginx sends exactly the planned requests, and nginx counts the same number', () => {
  test('at a constant rate', async () => {
    const { summary, served, code } = await counted(['-r', '1000', '-d', '4s'])
    expectAddsUp(summary)
    expect(summary.ledger).toMatchObject({ planned: 4000, started: 4000, completed: 4000, failed: 0 })
    expect(summary.requests.sent).toBe(served)
    // If a response arrives after the fourth second, there is one more point, with nothing planned.
    expect(summary.points.slice(0, 4).map((point) => point.planned)).toEqual(Array<number>(4).fill(1000))
    expect(summary.points.slice(4).every((point) => point.planned === 0)).toBe(true)
    expect(code).toBe(0)
  })

  test('with three threads', async () => {
    const { summary, served } = await counted(['-r', '1000', '-d', '3s', '--threads', '3'])
    expectAddsUp(summary)
    expect(summary.ledger.planned).toBe(3000)
    expect(summary.requests.sent).toBe(served)
  })

  test('with stages 0 → 2,000 → 500', async () => {
    const { summary, served } = await counted(['-s', '2s:2000', '-s', '2s:500'])
    expectAddsUp(summary)
    expect(summary.ledger.planned).toBe(2000 + 2500)
    expect(summary.requests.sent).toBe(served)
  })

  test('with Poisson arrivals', async () => {
    const { summary, served } = await counted(['-r', '1000', '-d', '3s', '--arrivals', 'poisson'])
    expectAddsUp(summary)
    expect(summary.ledger.planned).toBe(3000)
    expect(summary.requests.sent).toBe(served)
  })

  test('with a warm-up, which is sent but not part of the result', async () => {
    const { summary, served } = await counted(['-r', '500', '-d', '2s', '--warmup', '1s'])
    expectAddsUp(summary)
    expect(summary.ledger.planned).toBe(1000)
    expect(served).toBe(1500)
  })

  test('with virtual users and a fixed number of iterations', async () => {
    const { summary, served } = await counted(['-c', '7', '-n', '5000'])
    expectAddsUp(summary)
    expect(summary.ledger.completed).toBe(5000)
    expect(served).toBe(5000)
    expect(summary.run.model).toBe('closed')
  })

  test('with the rate changed twice from another terminal', async ({ onTestFinished }) => {
    const nginx = await startNginx()
    onTestFinished(() => nginx.stop())
    const options = newOptions()
    const run = startCli(['run', nginx.url, '-r', '200', '-d', '5m', '--name', 'steered', '--ndjson'], options)
    await run.waitForOutput(/"atMs":1000/)
    for (const rate of [800, 100]) {
      expect((await runCli(['rate', 'steered', String(rate)], options)).code).toBe(0)
      await run.waitForOutput(new RegExp(`"planned":${rate}\\b`))
    }
    run.child.kill('SIGINT')
    const ended = await run.ended
    const summary = JSON.parse(ended.stdout.trim().split('\n').at(-1) ?? '') as Summary
    expectAddsUp(summary)
    expect(summary.events.filter((event) => event.kind === 'rate-changed').map((event) => event.detail['to'])).toEqual([
      800, 100,
    ])
    expect(summary.requests.sent).toBe(await nginx.requests())
  })

  test('with a limit of requests in flight: further iterations are dropped and counted', async ({ expect }) => {
    const target = await startTarget('never')
    try {
      const ended = await runCli(
        ['run', target.url, '-r', '100', '-d', '3s', '--timeout', '1s', '--node-max-in-flight', '5', '--json'],
        newOptions(),
      )
      const summary = summaryOf(ended)
      expectAddsUp(summary)
      expect(Math.max(...summary.points.map(({ inFlight }) => inFlight))).toBeLessThanOrEqual(5)
      expect(summary.ledger.planned).toBe(300)
      expect(summary.ledger.dropped).toBeGreaterThan(250)
      expect(summary.requests.sent).toBeGreaterThan(0)
      await expect.poll(() => target.requests()).toBe(summary.requests.sent)
    } finally {
      await target.stop()
    }
  })
})
