import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import type { Second } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { write } from '../../../src/shared/messages/message.ts'
import { findings as chinese } from '../../../src/shared/messages/zh-CN/findings.ts'
import { KNEE, queueing, ramp, rulesOf, type Signals } from './timelines.ts'

const POOL: Signals = { 'pool.waiting': [0, 85], 'pool.used': [3, 10], 'pool.size': 10 }
const WORKERS: Signals = { 'workers.busy': [3, 8], 'workers.size': 8 }

describe('the rules', () => {
  it.each<[string, string, Signals]>([
    ['one-core', 'a process that levels off at one core', { 'process.cpu': [0.4, 0.99], ...POOL }],
    ['one-core', 'a lagging thread that shares its core', { 'process.cpu': [0.3, 0.6], 'runtime.loop_lag': [10, 200] }],
    ['event-loop', 'a lagging thread that is idle', { 'process.cpu': 0.1, 'runtime.loop_lag': [10, 200], ...POOL }],
    ['cpu-limit', 'throttling', { 'process.throttled': [0, 0.8], 'process.cpu': [0.4, 1] }],
    ['cpu-limit', 'a used-up quota', { 'process.cpu': [0.2, 0.5], 'process.cpu_limit': 0.5 }],
    ['host-cpu', 'a host that fills up', { 'host.cpu': [0.4, 0.99], ...WORKERS }],
    ['host-cpu disk', 'two full resources', { 'host.cpu': [0.4, 0.99], 'host.disk': [0.4, 1] }],
    ['memory', 'garbage collection that takes the CPU', { 'runtime.gc': [0.01, 0.6], 'host.cpu': [0.4, 1] }],
    ['memory', 'swapping that takes the disk', { 'host.swapping': [0, 900], 'host.disk': [0, 1] }],
    ['memory', 'a full container', { 'process.memory': [5e8, 1e9], 'process.memory_limit': 1e9 }],
    ['open-files', 'used-up descriptors', { 'process.files': [30, 64], 'process.files_limit': 64 }],
    ['locks', 'locks that fill the pool', { 'db.lock_waits': [0, 9], 'db.query_time': [12, 120], ...POOL }],
    ['locks', 'one locked row', { 'db.lock_waits': [0, 1], 'db.active': [1, 11], 'db.query_time': [12, 210] }],
    ['database', 'slow queries that fill the pool', { 'db.query_time': [12, 120], ...POOL }],
    ['database', 'queries that pile up', { 'db.active': [2, 130] }],
    ['connection-limit', 'a full database', { 'db.connections': [5, 17], 'db.connections_limit': 20 }],
    ['pool', 'a pool that holds up the workers', { ...POOL, ...WORKERS }],
    ['pool', 'a full pool on a host that was always busy', { ...POOL, 'host.cpu': [0.95, 1] }],
    ['pool', 'a full pool and a rare lock', { ...POOL, 'db.lock_waits': [0, 1], 'db.active': [3, 10] }],
    ['pool', 'a long wait for connections', { 'pool.wait_time': [0, 900] }],
    ['workers', 'too few workers', WORKERS],
    ['proxy', 'the limit of a proxy', { 'proxy.waiting': [0, 85], 'proxy.used': [3, 8], 'proxy.size': 8 }],
    ['place', 'a proxy whose servers got slow', { 'proxy.waiting': [0, 85], 'proxy.used': [3, 50], 'proxy.size': 50 }],
    ['queue', 'a queue', { 'queue.length': [0, 70] }],
    ['downstream', 'calls that hold up the workers', { 'downstream.time': [20, 300], ...WORKERS }],
    ['place', 'workers that something else holds up', { 'workers.busy': [3, 100], 'workers.size': 100 }],
    ['place', 'a pool that something else holds up', { ...POOL, 'pool.used': [3, 50], 'pool.size': 50 }],
    ['unknown', 'a process that passes one core', { 'process.cpu': (i) => (i - 4) / 18 }],
    ['unknown', 'queries that add little', { 'db.query_time': [2, 12] }],
    ['unknown', 'a monitor that stops answering', { 'process.cpu': [0.5, null] }],
  ])('find %s for %s', (rules, _, signals) => {
    expect(rulesOf(ramp(queueing, signals)).join(' ')).toBe(rules)
  })

  it.each([
    [0.5, ''],
    [0.99, ' Its KV cache was full.'],
  ])('name the queue of a language model whose cache is at %s', (cache, ending) => {
    const signals: Signals = { 'model.waiting': [0, 85], 'model.running': [3, 8], 'model.cache': [0.2, cache] }
    expect(diagnose(ramp(queueing, signals)).findings[0]?.text.split('req/s. ').at(-1)).toBe(
      `Requests wait in the queue of the model "shop", about 85 at a time. It worked on at most 8 at once.${ending}`,
    )
  })

  it('give their figures in both languages', () => {
    const [finding] = diagnose(ramp(queueing, { ...POOL, 'db.query_time': 12 })).findings
    expect(finding).toMatchObject({ series: [0, 1, 2, 3], fromMs: 14_000, toMs: 30_000 })
    expect(finding?.text).toBe(
      'Response times rise from 140 req/s (p50 from ≈ 50 ms to ≈ 1.5 s). The target handled 140 req/s. All connections of the pool "shop" (10) were in use and up to 85 requests waited, while queries stayed at 12.0 ms.',
    )
    expect(write(chinese, finding!.sentence)).toContain('连接池“shop”的 10 个连接全部被占用，最多有 85 个请求在等待')
  })

  it('name the queue in front of a cause', () => {
    expect(diagnose(ramp(queueing, { ...POOL, 'db.query_time': [12, 120] })).findings[0]?.text).toContain(
      'Requests wait for a connection of the pool "shop", about 85 at a time. The database queries of "shop" took 120 ms',
    )
  })

  it('do not call a pool too small if its database is not monitored', () => {
    expect(diagnose(ramp(queueing, POOL)).findings[0]?.text).toContain(
      'depends on the database, which is not monitored',
    )
  })

  it('rule nothing out with a monitor that is read too rarely', () => {
    const timeline = ramp(queueing, { 'pool.waiting': 0 })
    expect(diagnose(timeline).findings[0]?.text).toContain('Ruled out, as far as monitored: connection pools')
    expect(diagnose({ ...timeline, intervalsMs: { shop: 15_000 } }).findings[0]?.text).not.toContain('Ruled out')
  })

  it('name a monitor that is silent during stalls', () => {
    const isStalled = (i: number): boolean => i % 10 >= 5 && i % 10 < 8
    const timeline = ramp((i) => ({ load: 50, ...(isStalled(i) && { p50: 3000, monitored: [] }) }), {
      'process.cpu': 0.1,
    })
    expect(diagnose(timeline).findings).toMatchObject([
      { rule: 'place', text: expect.stringContaining('"shop" did not') },
    ])
  })

  it.each<[string, Signals, string[]]>([
    ['a whole core', { 'process.cpu': 0.99 }, ['one-core']],
    ['workers that have no queue of their own', { 'workers.busy': 8, 'workers.size': 8 }, ['workers']],
    ['a full pool without a queue', { 'pool.used': 50, 'pool.size': 50, 'pool.waiting': 0 }, []],
    ['a busy host', { 'host.cpu': 1 }, []],
  ])('judge %s under users who do nothing but wait', (_, signals, rules) => {
    const timeline = ramp(() => ({ load: 50, completed: 100, p50: 500 }), signals)
    expect(rulesOf({ ...timeline, unit: 'users' })).toEqual(rules)
  })

  it('name an outage, but not failures that have nothing to explain them', () => {
    const failing = (statuses: Record<string, number>): string[] =>
      rulesOf(ramp((i) => ({ load: 20, ...(i >= 10 && i < 16 && { failed: 20, statuses }) })))
    expect(failing({})).toEqual(['outage'])
    expect(failing({ 401: 20 })).toEqual([])
  })

  it('take refusals for an effect if another cause came first', () => {
    const refusing = { failed: 40, statuses: { 200: 100, 503: 40 } }
    const late = (i: number): Partial<Second> => ({ ...queueing(i), ...(i > 20 && refusing) })
    expect(rulesOf(ramp((i) => i >= KNEE && refusing))).toEqual(['refusals'])
    expect(rulesOf(ramp(late, POOL))).toEqual(['pool'])
    expect(rulesOf(ramp(late))).toEqual(['refusals'])
  })

  it('name the part of Server-Timing that grew, and not the total', () => {
    const timeline = ramp((i) => ({
      ...queueing(i),
      timing: i < KNEE ? { total: 45, db: 5, tax: 30 } : { total: 950, db: 5, tax: 900 },
    }))
    expect(diagnose(timeline).findings[0]?.text).toContain('"tax" took 900 ms, up from 30.0 ms')
  })

  it('say that a cause may be among series that were left out', () => {
    const timeline = { ...ramp(queueing, { 'host.cpu': 0.1 }), partlyWatched: ['shop'] }
    expect(diagnose(timeline).findings[0]?.text).toContain('Not all series of the monitor shop could be searched.')
  })

  it('say what is ruled out and what to watch if the cause is unknown', () => {
    const timeline = ramp(queueing, {
      'host.cpu': 0.95,
      'pool.waiting': 0,
      'server.time': 45,
      'process.cpu': [0.1, null],
    })
    expect(diagnose(timeline).findings[0]?.text).toContain(
      'measured only 45.0 ms, so requests wait before it handles them. Ruled out, as far as monitored: connection pools. Not ruled out: host CPU. Monitor next: process CPU,',
    )
  })
})

describe('growth under constant load', () => {
  const LEAK: Signals = { 'process.memory': (i) => 1e8 + 2e5 * i }

  it.each<[string, Signals, string[]]>([
    ['leaks', { ...LEAK, 'process.files': (i) => 30 + i }, ['memory-growth', 'files-growth']],
    ['a leak under a sawtooth', { 'runtime.heap': (i) => 2e5 * i + 1e7 * (i % 20) }, ['memory-growth']],
    ['a sawtooth', { 'runtime.heap': (i) => 1e8 + 1e7 * (i % 20) }, []],
    ['a slow sawtooth', { 'process.memory': (i) => 1e8 + 1e6 * (i % 250) }, []],
    ['a heap that was never collected', { 'runtime.heap': (i) => 1e6 * i }, []],
    ['a cache that fills', { 'process.memory': (i) => 1e9 * (1 - Math.exp(-i / 300)) }, []],
    ['one jump', { 'process.memory': (i) => (i < 400 ? 1e8 : 5e8) }, []],
  ])('is judged for %s', (_, signals, rules) => {
    expect(rulesOf(ramp(() => ({ load: 100 }), signals, 600))).toEqual(rules)
  })

  it('is not reported for a short run, a ramp or a backlog', () => {
    expect(rulesOf(ramp(() => ({ load: 100 }), LEAK, 250))).toEqual([])
    expect(rulesOf(ramp(() => false, LEAK, 600))).toEqual([])
    expect(rulesOf(ramp((i) => ({ load: 100, inFlight: i }), LEAK, 600))).toEqual([])
  })
})
