import { expect, test } from 'vitest'
import type { RunEvent } from '../../../src/shared/results/summary.ts'
import { plannedTotal, withRate, type LoadProfile } from '../../../src/shared/task/load/load.ts'
import { resultOf, startRun, untilRunIs } from '../../support/cluster-runs.ts'
import { startCountingTarget } from '../../support/counting-target.ts'
import { expectBalanced, namesIn } from '../../support/run-expectations.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

/** The number of requests of a rate that begins after `fromMs`, with all changes made during the run. */
function plannedOf(rate: number, fromMs: number, untilMs: number, events: readonly RunEvent[]): number {
  const start: LoadProfile = {
    startRate: 0,
    pieces: [
      { durationMs: fromMs, target: 0 },
      { durationMs: 0, target: rate },
      { durationMs: untilMs - fromMs, target: rate },
    ],
  }
  const changes = events.filter(({ kind }) => kind === 'rate-changed')
  return plannedTotal(
    changes.reduce((profile, { atMs, detail }) => withRate(profile, atMs, Number(detail['to'])), start),
  )
}

/**
 * Requests that the killed worker had sent in its last seconds, but not reported, reach the target and are counted as
 * lost.
 */
const UNREPORTED_SECONDS = 2

test.concurrent('the target receives the planned requests of each scenario while their rates change and a worker is killed', () =>
  withCluster(async ({ cluster }) => {
    const target = await startCountingTarget()
    try {
      const serve = await cluster.serve('console', { args: ['--strategy', 'even'] })
      const [, , victim] = await Promise.all(['one', 'two', 'three'].map((name) => cluster.worker(name)))
      await cluster.joined(serve, 'console', 'one', 'two', 'three')
      const { taskId, runId } = await startRun(serve, {
        name: 'shop',
        scenarios: {
          browse: { load: { rate: 120, duration: '24s' }, request: { url: `${target.url}/?browse` } },
          buy: { load: { rate: 40, duration: '20s', startAfter: '2s' }, request: { url: `${target.url}/?buy` } },
        },
      })
      await untilRunIs(4000, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 80, scenario: 'buy' })
      await untilRunIs(7000, serve, runId)
      await victim!.kill()
      await untilRunIs(14_000, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 100 })
      const summary = await resultOf(serve, runId)

      expectBalanced(summary)
      expect(namesIn(summary.events, 'node-lost')).toEqual(['three'])
      expect(summary.scenarios?.map(({ name, imbalance }) => [name, imbalance])).toEqual([
        ['browse', null],
        ['buy', null],
      ])
      for (const { name, ledger, events } of summary.scenarios ?? []) {
        const changes = events.filter(({ kind }) => kind === 'rate-changed').map(({ detail }) => detail['to'])
        expect(changes).toEqual(name === 'buy' ? [80, 40] : [60])
        const received = await target.count(name)
        const planned = name === 'buy' ? plannedOf(40, 2000, 22_000, events) : plannedOf(120, 0, 24_000, events)
        expect(ledger).toMatchObject({ planned, started: planned - ledger.lost, dropped: 0, failed: 0 })
        expect(received).toBeGreaterThanOrEqual(ledger.started)
        expect(received - ledger.started).toBeLessThanOrEqual(UNREPORTED_SECONDS * 30 + 1)
        expect(ledger.lost).toBeGreaterThan(0)
      }
      const [browse, buy] = summary.scenarios!
      expect(summary.ledger.planned).toBe(browse!.ledger.planned + buy!.ledger.planned)
      expect(await target.count()).toBe((await target.count('browse')) + (await target.count('buy')))
    } finally {
      await target.stop()
    }
  }))

test.concurrent('the next master continues a run of which one scenario has ended, with exact counts of both', () =>
  withCluster(async ({ cluster }) => {
    const target = await startCountingTarget()
    try {
      const master = await cluster.worker('master', { priority: 9, args: ['--may-lead'] })
      await until('the first master', async () => (await cluster.master())?.name === 'master')
      const serve = await cluster.serve('console', { priority: 1 })
      await cluster.joined(serve, 'master', 'console')
      const { taskId, runId } = await startRun(serve, {
        name: 'shop',
        scenarios: {
          browse: { load: { rate: 100, duration: '25s' }, request: { url: `${target.url}/?browse` } },
          buy: { load: { rate: 50, duration: '3s' }, request: { url: `${target.url}/?buy` } },
        },
      })
      await untilRunIs(6000, serve, runId)
      await master.kill()
      await cluster.masterOtherThan('master')
      await untilRunIs(16_000, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 60 })
      const summary = await resultOf(serve, runId)

      expectBalanced(summary)
      const [browse, buy] = summary.scenarios!
      expect(browse!.ledger.planned).toBe(plannedOf(100, 0, 25_000, browse!.events))
      expect(browse!.events.find(({ kind }) => kind === 'rate-changed')?.detail).toEqual({ from: 100, to: 60 })
      expect(buy!.ledger).toMatchObject({ planned: 150, completed: 150, lost: 0 })
      expect(await target.count('buy')).toBe(150)
      expect((await serve.call('run.list', {})).map(({ id, status }) => [id, status])).toEqual([[runId, 'finished']])
    } finally {
      await target.stop()
    }
  }))
