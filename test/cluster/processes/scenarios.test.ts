import { expect, test } from 'vitest'
import { resultOf, startRun, stopRun, untilEvent, untilRateIs, untilSentBy } from '../../support/cluster-runs.ts'
import { startCountingTarget } from '../../support/counting-target.ts'
import { expectBalanced, namesIn } from '../../support/run-expectations.ts'
import { until } from '../../support/until.ts'
import { withCluster } from '../../support/with-cluster.ts'

// How many requests each scenario plans and loses is checked in `../exact-load.test.ts`.

test.concurrent('the target receives the counted requests of each scenario while their rates change and a worker is killed', () =>
  withCluster(async ({ cluster }) => {
    const target = await startCountingTarget()
    try {
      const serve = await cluster.serve('console', { args: ['--strategy', 'even'] })
      const [, , victim] = await Promise.all(['one', 'two', 'three'].map((name) => cluster.worker(name)))
      await cluster.joined(serve, 'console', 'one', 'two', 'three')
      const { taskId, runId } = await startRun(serve, {
        name: 'shop',
        scenarios: {
          browse: { load: { rate: 120, duration: '10m' }, request: { url: `${target.url}/?browse` } },
          buy: { load: { rate: 40, duration: '10m', startAfter: '2s' }, request: { url: `${target.url}/?buy` } },
        },
      })
      await untilRateIs(160, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 80, scenario: 'buy' })
      await untilRateIs(200, serve, runId)
      await untilSentBy(['console', 'one', 'two', 'three'], serve, runId)
      await victim!.kill()
      await untilEvent(serve, runId, 'shares-moved', 'three')
      await untilRateIs(200, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 100 })
      await untilRateIs(100, serve, runId)
      const summary = await stopRun(serve, { taskId, runId })

      expectBalanced(summary)
      expect(namesIn(summary.events, 'node-lost')).toContain('three')
      expect(summary.scenarios?.map(({ name, imbalance }) => [name, imbalance])).toEqual([
        ['browse', null],
        ['buy', null],
      ])
      for (const { name, ledger, events } of summary.scenarios ?? []) {
        const changes = events.filter(({ kind }) => kind === 'rate-changed').map(({ detail }) => detail['to'])
        expect(changes).toEqual(name === 'buy' ? [80, 40] : [60])
        const received = await target.count(name)
        expect(ledger).toMatchObject({ planned: ledger.started + ledger.dropped + ledger.lost, failed: 0 })
        expect(received).toBeGreaterThanOrEqual(ledger.started)
        expect(received).toBeLessThanOrEqual(ledger.started + ledger.lost)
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
      await cluster.untilMaster('master')
      const serve = await cluster.serve('console', { priority: 1 })
      await cluster.joined(serve, 'master', 'console')
      const { taskId, runId } = await startRun(serve, {
        name: 'shop',
        scenarios: {
          browse: { load: { rate: 100, duration: '10m' }, request: { url: `${target.url}/?browse` } },
          buy: { load: { rate: 50, duration: '3s' }, request: { url: `${target.url}/?buy` } },
        },
      })
      await until('the end of buy', async () =>
        (await serve.call('run.get', { id: runId })).scenarios?.some(
          ({ name, verdict }) => name === 'buy' && verdict != null,
        ),
      )
      await master.kill()
      await cluster.masterOtherThan('master')
      await untilRateIs(100, serve, runId)
      await serve.call('task.setRate', { id: taskId, rate: 60 })
      await untilRateIs(60, serve, runId)
      const summary = await stopRun(serve, { taskId, runId })

      expectBalanced(summary)
      const [browse, buy] = summary.scenarios!
      expect(await target.count('browse')).toBeGreaterThanOrEqual(browse!.ledger.started)
      expect(await target.count('browse')).toBeLessThanOrEqual(browse!.ledger.started + browse!.ledger.lost)
      expect(browse!.events.find(({ kind }) => kind === 'rate-changed')?.detail).toEqual({ from: 100, to: 60 })
      expect(buy!.ledger).toMatchObject({ planned: 150, completed: await target.count('buy') })
      expect((await serve.call('run.list', {})).map(({ id, status }) => [id, status])).toEqual([[runId, 'finished']])
    } finally {
      await target.stop()
    }
  }))

test.concurrent('a scenario whose port comes from a data file begins on all nodes when the other has ended', () =>
  withCluster(async ({ cluster }) => {
    const target = await startCountingTarget()
    try {
      const serve = await cluster.serve('console', { args: ['--strategy', 'even'] })
      await cluster.worker('one')
      await cluster.joined(serve, 'console', 'one')
      const { runId } = await startRun(serve, {
        name: 'shop',
        data: { shops: { csv: 'shops.csv', content: `port\n${new URL(target.url).port}\n` } },
        scenarios: {
          create: {
            load: { users: 4, iterationsPerUser: 3 },
            steps: [{ request: { url: `${target.url}/?create` }, thinkTime: '500ms' }],
          },
          read: {
            load: { rate: 20, duration: '2s', after: 'create' },
            request: { url: 'http://127.0.0.1:{{shops.port}}/?read' },
          },
        },
      })
      const summary = await resultOf(serve, runId)
      expectBalanced(summary)
      const [create, read] = summary.scenarios!
      const started = read!.events.find(({ kind }) => kind === 'scenario-started')!
      expect(started.atMs).toBeGreaterThanOrEqual(create!.run.durationMs)
      expect([await target.count('create'), await target.count('read')]).toEqual([12, read!.ledger.started])
      expect([read!.ledger.planned, summary.nodes.length]).toEqual([40, 2])
    } finally {
      await target.stop()
    }
  }))
