import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createEngine } from '../../../src/main/engine/engine.ts'
import type { EnginePlan, EngineRun } from '../../../src/main/engine/run/plan.ts'
import { steadyNow } from '../../../src/shared/clock.ts'
import type { AppError } from '../../../src/shared/errors.ts'
import { Histogram } from '../../../src/shared/results/histogram.ts'
import { compileLoad, plannedTotal, withRate } from '../../../src/shared/task/load/load.ts'
import type { Sample, Tally } from '../../../src/shared/results/sample.ts'
import type { LoadSpec, TaskSpec, TransportSpec } from '../../../src/shared/task/task.ts'
import { constant } from '../../support/profiles.ts'
import { startCountingTarget } from '../../support/counting-target.ts'
import type { CountingTarget } from '../../support/counting-target.ts'
import { entries, PATIENT } from '../../support/entries.ts'
import { holdRefusingPort } from '../../support/refusing-port.ts'
import { useProxy } from '../../support/http-proxy.ts'

const engine = createEngine(entries)
const proxy = useProxy()

let target: CountingTarget
beforeAll(async () => {
  target = await startCountingTarget()
})
afterAll(() => target.stop())

/** The tests run at the same time. The requests of each run have their own query string, so that they can be counted. */
const queries = new WeakMap<EngineRun, string>()
let plans = 0

function planOf(
  load: LoadSpec,
  options: { path?: string; threads?: number; transport?: Partial<TransportSpec>; checks?: string[] } = {},
): EnginePlan {
  const spec: TaskSpec = {
    schema: 'stampede.task/1',
    name: 'test',
    load,
    request: { method: 'GET', url: `${target.url}${options.path ?? '/'}?plan=${++plans}`, headers: {} },
    checks: options.checks ?? [],
    thresholds: [],
    transport: {
      protocol: 'auto',
      timeout: PATIENT,
      keepAlive: true,
      insecure: false,
      follow: false,
      ...options.transport,
    },
    tags: {},
  }
  return {
    runId: 'run',
    spec,
    load: compileLoad(load),
    share: [{ from: 0, to: 1 }],
    threads: options.threads ?? 1,
    seed: 5,
  }
}

async function prepare(plan: EnginePlan): Promise<EngineRun> {
  const run = await engine.prepare(plan)
  queries.set(run, new URL(plan.spec.request.url).search.slice(1))
  return run
}

async function start(plan: EnginePlan): Promise<EngineRun> {
  const run = await prepare(plan)
  run.begin(steadyNow())
  return run
}

/** Reads all samples, and checks the balances that hold for every run. */
async function finish(
  run: EngineRun,
  onSample: (sample: Sample) => unknown = () => {},
): Promise<{
  samples: Sample[]
  sum: (count: keyof Tally) => number
  histogram: (name: 'response' | 'service' | 'lag') => Histogram
}> {
  const samples: Sample[] = []
  for await (const sample of run.samples()) {
    samples.push(sample)
    await onSample(sample)
  }
  const tallies = samples.flatMap(({ tally, warmup }) => (warmup === null ? [tally] : [tally, warmup]))
  const sum = (count: keyof Tally): number => tallies.reduce((total, tally) => total + Number(tally[count]), 0)
  const histogram = (name: 'response' | 'service' | 'lag'): Histogram => {
    const merged = new Histogram()
    for (const tally of tallies) merged.mergeEncoded(tally[name])
    return merged
  }
  expect(samples.map(({ second }) => second)).toEqual([...samples.keys()])
  expect(samples.map(({ last }) => last)).toEqual(samples.map((_, i) => i === samples.length - 1))
  expect(sum('planned')).toBe(sum('started') + sum('dropped'))
  expect(sum('started')).toBe(sum('completed') + sum('cancelled'))
  return { samples, sum, histogram }
}

/** Returns how many requests of this run the target has received. */
function arrived(run: EngineRun): Promise<number> {
  return target.count(queries.get(run))
}

describe.concurrent('a run counts every request that the server received', () => {
  it.each<[string, LoadSpec, number, number]>([
    ['a constant rate', { rate: 100, duration: '1s' }, 1, 100],
    ['a constant rate on three threads', { rate: 100, duration: '2s' }, 3, 200],
    [
      'stages on three threads',
      {
        stages: [
          { duration: '1s', target: 150 },
          { duration: '1s', target: 50 },
        ],
      },
      3,
      175,
    ],
    ['Poisson arrivals on three threads', { rate: 200, duration: '1s', arrivals: 'poisson' }, 3, 200],
    ['a number of requests', { rate: 200, requests: 133 }, 2, 133],
    ['a warm-up', { rate: 100, duration: '1s', warmup: '1s' }, 1, 200],
    ['virtual users and a number of requests on three threads', { connections: 7, requests: 200 }, 3, 200],
  ])('with %s', async (_name, load, threads, expected) => {
    const run = await start(planOf(load, { threads }))
    const { sum } = await finish(run)
    expect([sum('planned'), sum('completed'), sum('requests'), sum('failed'), await arrived(run)]).toEqual([
      expected,
      expected,
      expected,
      0,
      expected,
    ])
  })

  it('with virtual users and a duration', async () => {
    const run = await start(planOf({ connections: 5, duration: '1s' }))
    const { sum } = await finish(run)
    expect(sum('completed')).toBe(await arrived(run))
  })

  it('when the server closes the connection after each response', async () => {
    const run = await start(planOf({ connections: 5, requests: 100 }, { path: '/close' }))
    const { sum } = await finish(run)
    expect([sum('completed'), sum('failed'), await arrived(run)]).toEqual([100, 0, 100])
  })

  it('through a proxy', async () => {
    const run = await start(planOf({ rate: 100, duration: '1s' }, { transport: { proxy: proxy.url } }))
    const { sum } = await finish(run)
    expect(proxy.seen).toHaveLength(100)
    expect([sum('completed'), sum('failed'), await arrived(run)]).toEqual([100, 0, 100])
  })

  it.each([1, 3])('after two rate changes during the run, on %i threads', async (threads) => {
    const run = await prepare(planOf({ rate: 200, duration: '3s' }, { threads }))
    const first = withRate(constant(200, 3000), 1000, 600)
    const second = withRate(first, 2000, 100)
    run.setProfile(first)
    run.begin(steadyNow())
    const reading = run.samples()[Symbol.asyncIterator]()
    const samples = [(await reading.next()).value as Sample, (await reading.next()).value as Sample]
    run.setProfile(second)
    for (let next = await reading.next(); next.done !== true; next = await reading.next()) samples.push(next.value)
    const planned = samples.map(({ tally }) => tally.planned)
    expect(planned.slice(0, 2)).toEqual([200, 600])
    // Each thread applies the second change slightly late, and keeps the old rate until then.
    expect(planned.reduce((a, b) => a + b)).toBeGreaterThanOrEqual(plannedTotal(second))
    expect(planned.reduce((a, b) => a + b)).toBe(await arrived(run))
  })
})

describe.concurrent('a run', () => {
  it('plans exactly the target rate in each second, including the first', async () => {
    const { samples } = await finish(await start(planOf({ rate: 500, duration: '2s' })))
    expect(samples.slice(0, 2).map(({ tally }) => tally.planned)).toEqual([500, 500])
  })

  it('allows more iterations in progress when its rate is raised', async () => {
    const run = await prepare(planOf({ rate: 1, duration: '1s', connections: 4 }))
    // More arrivals are due at once than the default limit for the initial rate allows.
    run.setProfile(constant(1500, 1000))
    run.begin(steadyNow() - 990, 0)
    const { sum } = await finish(run)
    expect([sum('completed'), sum('dropped')]).toEqual([1500, 0])
  })

  it('reports the warm-up separately', async () => {
    const { samples } = await finish(await start(planOf({ rate: 300, duration: '1s', warmup: '1s' })))
    expect(samples.reduce((sum, { tally }) => sum + tally.planned, 0)).toBe(300)
    expect(samples.reduce((sum, { warmup }) => sum + (warmup?.planned ?? 0), 0)).toBe(300)
  })

  it('executes only its share of the arrivals, and a new share from its start time', async () => {
    const half = await finish(
      await start({ ...planOf({ rate: 1000, duration: '1s' }, { threads: 2 }), share: [{ from: 0.5, to: 1 }] }),
    )
    expect(half.sum('planned')).toBeGreaterThan(490)
    expect(half.sum('planned')).toBeLessThan(510)
    const run = await start({ ...planOf({ rate: 1000, duration: '2s' }, { threads: 2 }), share: [] })
    run.setShare([{ from: 0, to: 1 }], 1000)
    const { samples } = await finish(run)
    expect(samples.slice(0, 2).map(({ tally }) => tally.planned)).toEqual([0, 1000])
  })

  it('includes the wait for a connection in the response time', async () => {
    const run = await start(planOf({ rate: 50, duration: '1s', connections: 5 }, { path: '/slow' }))
    const { histogram } = await finish(run)
    expect(histogram('response').max).toBeGreaterThan(1_000_000)
    expect(histogram('service').percentile(50)).toBeLessThan(histogram('response').percentile(50)!)
  })

  it('counts responses with an error status as failures, and masks secrets in the error samples', async () => {
    const { samples, sum } = await finish(await start(planOf({ rate: 100, duration: '1s' }, { path: '/busy' })))
    expect(sum('failed')).toBe(100)
    const errors = samples.flatMap(({ tally }) => tally.errors)
    for (const error of errors)
      expect(error).toMatchObject({ kind: 'check', status: 503, message: '503 Service Unavailable' })
    expect(errors.reduce((total, { count }) => total + count, 0)).toBe(100)
    const errorSamples = samples.flatMap((sample) => sample.errorSamples)
    expect(new Set(errorSamples.map(({ answer }) => answer)).size).toBe(1)
    expect(errorSamples[0]?.head).toMatch(/^HTTP\/1\.1 503/)
    expect(errorSamples[0]?.head).not.toContain('secret')
    expect(errorSamples[0]?.body).toBe('busy')
  })

  it('counts requests to an unreachable target as failures', async () => {
    const silent = await holdRefusingPort()
    const plan = planOf({ rate: 100, duration: '1s' })
    plan.spec.request.url = silent.url
    const { sum, samples } = await finish(await start(plan))
    await silent.release()
    expect([sum('planned'), sum('failed')]).toEqual([100, 100])
    expect(new Set(samples.flatMap(({ tally }) => tally.errors.map(({ kind }) => kind)))).toEqual(new Set(['refused']))
  })
})

describe.concurrent('stopping the load', () => {
  it('cancels unanswered requests after the grace period, and accounts for every arrival', async () => {
    const run = await start(planOf({ rate: 200, duration: '60s' }, { path: '/never' }))
    const reading = run.samples()[Symbol.asyncIterator]()
    const samples = [(await reading.next()).value as Sample]
    run.stop(0, 300)
    for (let next = await reading.next(); next.done !== true; next = await reading.next()) samples.push(next.value)
    const sum = (count: 'planned' | 'started' | 'dropped' | 'cancelled' | 'completed'): number =>
      samples.reduce((total, { tally }) => total + tally[count], 0)
    expect([sum('completed'), sum('started')]).toEqual([0, sum('cancelled')])
    expect(sum('planned')).toBe(sum('started') + sum('dropped'))
    expect(sum('planned')).toBeGreaterThanOrEqual(200)
    expect(samples.at(-1)?.last).toBe(true)
  })

  it('counts responses that arrive within the grace period', async () => {
    const run = await start(planOf({ rate: 100, duration: '60s' }, { path: '/slow', threads: 2 }))
    run.stop(500, 60_000)
    const { sum } = await finish(run)
    expect([sum('planned'), sum('completed'), sum('cancelled'), await arrived(run)]).toEqual([50, 50, 0, 50])
  })

  it('sends nothing while the lease is expired, and continues when it is renewed', async () => {
    const run = await prepare(planOf({ rate: 200, duration: '1h' }, { threads: 2 }))
    run.extendLease(steadyNow() - 1)
    run.begin(steadyNow())
    let arrivedBefore
    const { samples, sum } = await finish(run, async ({ second, tally }) => {
      if (tally.planned > 0) run.stop(0, 60_000)
      if (second > 0) return
      arrivedBefore = await arrived(run)
      run.extendLease(Infinity)
    })
    expect([samples[0]!.tally.planned, arrivedBefore]).toEqual([0, 0])
    expect(await arrived(run)).toBe(sum('started'))
  })

  it('sends nothing of its former share when the lease is renewed after the share was given to others', async () => {
    const late = createEngine({ ...entries, thread: new URL('../../support/late-thread.ts', import.meta.url) })
    const run = await late.prepare(planOf({ rate: 1000, duration: '1h' }))
    run.extendLease(steadyNow() - 1)
    run.begin(steadyNow())
    const { sum } = await finish(run, ({ second }) => {
      if (second === 1) run.stop(0, 0)
      if (second > 0) return
      run.setShare([], 0)
      run.extendLease(steadyNow() + 60_000)
    })
    expect(sum('planned')).toBe(0)
  })

  it('drops what waits for a connection when the lease expires', async () => {
    const run = await prepare(planOf({ rate: 200, duration: '1s', connections: 1 }, { path: '/slow' }))
    const startAt = steadyNow() + 50
    run.extendLease(startAt + 150)
    run.begin(startAt)
    // The response to the first request arrives after 200 ms, when no further request may be sent.
    await finish(run)
    expect(await arrived(run)).toBeLessThanOrEqual(1)
  })

  it('ends a run that has not started yet', async () => {
    const run = await prepare(planOf({ rate: 100, duration: '60s' }))
    run.begin(steadyNow() + 3_600_000)
    run.stop(0, 0)
    expect((await finish(run)).sum('planned')).toBe(0)
  })
})

describe.concurrent('engine errors', () => {
  it('refuses a request with invalid headers before starting any thread', async () => {
    const plan = planOf({ rate: 1, duration: '1s' })
    plan.spec.request.headers = { 'x-a': 'b\r\nx-c: d' }
    await expect(engine.prepare(plan)).rejects.toMatchObject({ code: 'bad-input' } satisfies Partial<AppError>)
  })

  it('reports a thread that cannot start', async () => {
    const broken = createEngine({
      thread: new URL('./no-such-thread.ts', import.meta.url),
      ticker: new URL('./no-such-thread.ts', import.meta.url),
    })
    await expect(broken.prepare(planOf({ rate: 1, duration: '1s' }))).rejects.toMatchObject({ code: 'cannot-start' })
  })

  it('reports a ticker thread that cannot start', async () => {
    const broken = createEngine({ thread: entries.thread, ticker: new URL('./no-such-thread.ts', import.meta.url) })
    await expect(broken.prepare(planOf({ rate: 1, duration: '1s' }))).rejects.toMatchObject({ code: 'cannot-start' })
  })

  it('reports a thread that crashes during the run', async () => {
    const fragile = createEngine({
      thread: new URL('../../support/crashing-thread.ts', import.meta.url),
      ticker: new URL('./no-such-thread.ts', import.meta.url),
    })
    const run = await fragile.prepare(planOf({ rate: 100, duration: '60s' }, { threads: 2 }))
    run.begin(steadyNow())
    await expect(finish(run)).rejects.toMatchObject({
      code: 'internal',
      message: expect.stringContaining('out of order'),
    })
  })

  it('ends the samples at once when the run is killed', async () => {
    const run = await start(planOf({ rate: 100, duration: '60s' }))
    const reading = run.samples()[Symbol.asyncIterator]()
    const next = reading.next()
    await run.kill()
    expect((await next).done).toBe(true)
  })
})
