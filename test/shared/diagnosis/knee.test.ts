import { describe, expect, it } from 'vitest'
import { diagnose } from '../../../src/shared/diagnosis/diagnose.ts'
import { diagnoseSearch, type TestedRate } from '../../../src/shared/diagnosis/search.ts'
import type { Responses, Second } from '../../../src/shared/diagnosis/evidence/timeline.ts'
import { median } from '../../../src/shared/diagnosis/evidence/statistics.ts'
import { randomOf } from '../../main/node/virtual-time.ts'
import { simulated } from './simulated.ts'
import { KNEE, queueing, ramp, rulesOf, type Signals } from './timelines.ts'

type Row = [string, Parameters<typeof ramp>[0]]
const step = (p50: number): Responses => ({ completed: 30, failed: 0, p50, p95: p50, serviceP99: p50 })

describe('the knee', () => {
  it.each<Row>([
    ['on a ramp', queueing],
    ['after a cold start', (i) => (i < 5 ? { p50: 900 } : queueing(i))],
    ['after a passing stall', (i) => (i >= 5 && i < 9 ? { p50: 900 } : queueing(i))],
    ['before a ramp-down', (i) => (i > 21 ? { load: 300 - 10 * i } : queueing(i))],
    ['if requests fail', (i) => i >= KNEE && { failed: 40 }],
    ['if the target hangs', (i) => i >= KNEE && { completed: 0, p50: null, inFlight: 500 }],
  ])('is found %s', (_, change) => {
    expect(diagnose(ramp(change)).curve?.knee).toEqual({ load: 140, atMs: 15_000 })
  })

  it('is at the rate that the target handled, if the load jumped beyond it', () => {
    const timeline = ramp((i) => ({ ...queueing(i), load: i < KNEE ? 50 : 200 }))
    expect(diagnose(timeline).curve?.knee).toEqual({ load: 140, atMs: 15_000 })
  })

  it('is at the rate that a step handled, although a pause before it delays its effect', () => {
    const order = (i: number): Responses => ({ ...step(i < 19 ? 50 : 900), completed: 2 * Math.min(140, 10 * (i + 1)) })
    const timeline = ramp((i) => ({ steps: { home: step(5), order: order(i) } }))
    expect(diagnose({ ...timeline, perIteration: { home: 1, order: 2 } }).curve).toMatchObject({
      knee: { load: 140 },
      handled: 140,
    })
  })

  it('stays near the limit in short ramps of users', () => {
    const users = { load: (at: number) => (90 * at) / 40, pauseMs: 2000, slots: 4, seconds: 40 }
    const knees = Array.from({ length: 30 }, (_, i) => diagnose(simulated({ ...users, seed: i + 1 })).curve?.knee?.load)
    expect(knees.filter((load) => !(load! >= 30 && load! <= 58))).toEqual([])
  })

  it.each<Row>([
    ['after a change of the rate', (i) => ({ p50: i < KNEE ? 50 : 900, load: i < KNEE ? 50 : 150 })],
    ['if only the slowest requests suffer', (i) => i >= KNEE && { p95: 900, serviceP99: 950 }],
  ])('is at the first slow rate %s', (_, change) => {
    expect(diagnose(ramp(change)).curve?.knee).toEqual({ load: 150, atMs: 15_000 })
  })

  it.each<Row>([
    ['a healthy ramp', () => false],
    ['a cold start', (i) => i < 8 && { p50: 900 }],
    ['a short stall at the end', (i) => i > 26 && { p50: 900 }],
    ['a few more milliseconds', (i) => ({ p50: 1 + i / 2 })],
    ['a steady share of failures', (i) => ({ failed: i + 1 })],
    [
      'a slow scenario that starts later',
      (i) => (i < KNEE ? { steps: { a: step(50) } } : { p50: 900, steps: { a: step(50), b: step(900) } }),
    ],
  ])('is not found in %s, however busy the host is', (_, change) => {
    expect(rulesOf(ramp(change, { 'host.cpu': [0.5, 1] }))).toEqual([])
  })

  it.each<[...Row, string]>([
    ['a passing stall', (i) => i > 16 && i < 28 && { p50: 900 }, 'From 00:17 to 00:28'],
    ['a constant load', (i) => ({ ...queueing(i), load: 100 }), 'From 00:14 to 00:30'],
    ['a falling load', (i) => ({ ...queueing(i), load: 400 - 10 * i }), 'From 00:14 to 00:30'],
  ])('is not found in %s, whose finding names the time instead', (_, change, when) => {
    const { curve, findings } = diagnose(ramp(change))
    expect(curve?.knee ?? null).toBeNull()
    expect(findings[0]?.text).toContain(when)
  })

  it('is not found if the target carried the highest load for minutes', () => {
    const { curve, findings } = diagnose(ramp((i) => ({ load: Math.min(i + 1, 20), p50: i > 190 ? 900 : 50 }), {}, 200))
    expect(curve?.knee).toBeNull()
    expect(findings[0]?.text).toContain('From 03:11 to 03:20, responses took up to ≈ 900 ms instead of ≈ 50 ms.')
  })

  it.each<Row>([
    ['stood still', () => ({ loopLagMs: 3000 })],
    ['sent late', () => ({ serviceP99: 60 })],
  ])('and no stall is blamed on the target if the generator %s', (_, own) => {
    const stalling = (more: typeof own): string[] =>
      rulesOf(ramp((i) => ({ load: 50, ...(i % 10 === 5 && { p50: 3000, ...more(i) }) })))
    expect(stalling(() => ({}))).toEqual(['unknown'])
    expect(stalling(own)).toEqual([])
  })

  it('is near the number of virtual users from which throughput stays flat', () => {
    const timeline = ramp((i) => ({
      load: i + 1,
      completed: 200 * Math.min(i + 1, 8),
      p50: 5 * Math.max(1, (i + 1) / 8),
    }))
    expect(diagnose({ ...timeline, unit: 'users' }).findings[0]?.text).toContain('rise from 11 virtual users')
  })

  it('calls a step the first only if it got slow before the others', () => {
    const text = (later: number): string | undefined =>
      diagnose(ramp((i) => ({ steps: { home: step(i < KNEE + later ? 5 : 900), pay: step(i < KNEE ? 50 : 900) } })))
        .findings[0]?.text
    expect(text(5)).toContain('from 150 req/s, first in "pay" (p50 from ≈ 50 ms to ≈ 900 ms)')
    expect(text(0)).toContain('in "home" among other steps')
  })

  it('is not that of a step with a small part of the delay', () => {
    const timeline = ramp((i) => ({ steps: { home: step(i < 8 ? 5 : 40), pay: step(i < KNEE ? 50 : 2000) } }))
    expect(diagnose(timeline).findings[0]?.text).toContain('from 150 req/s, first in "pay"')
  })

  it('is not found in slow ramps with widely spread times and random failures', () => {
    const random = randomOf(1)
    const noisy = (i: number): Partial<Second> => {
      const draws = (): number[] => Array.from({ length: i + 1 }, () => random())
      const p50 = median(draws().map((draw) => -200 * Math.log(1 - draw)))
      return { load: i + 1, p50, failed: draws().filter((draw) => draw < 0.15).length }
    }
    expect(Array.from({ length: 100 }, () => rulesOf(ramp(noisy))).flat()).toEqual([])
  })

  it.each<Row>([
    ['lags', (i) => ({ ...queueing(i), loopLagMs: queueing(i).p50 ?? 1 })],
    ['has no CPU left', (i) => i >= KNEE && { p50: 150, loopLagMs: 30, saturated: true }],
    ['has too few connections', (i) => ({ ...queueing(i), serviceP50: 50 })],
    ['drops iterations', (i) => i >= KNEE && { dropped: 30 }],
    ['runs out of ports', (i) => i >= KNEE && { failed: 50, ownFaults: 50 }],
  ])('is not blamed on the target if the generator %s', (_, change) => {
    expect(diagnose(ramp(change, { 'host.cpu': [0.5, 1] }))).toMatchObject({
      curve: { knee: null },
      findings: [{ rule: 'generator' }],
    })
  })

  it('belongs to the target if requests wait for its handshakes, unless the generator is late with them', () => {
    const connecting = (i: number) => ({ ...queueing(i), serviceP50: 50, connectMs: (queueing(i).p50 ?? 55) - 50 })
    const { curve, findings } = diagnose(ramp(connecting))
    expect(curve?.knee).not.toBeNull()
    expect(findings[0]?.text).toContain('The time is spent on connecting, which took')
    expect(rulesOf(ramp((i) => ({ ...connecting(i), loopLagMs: queueing(i).p50 ?? 1 })))).toEqual(['generator'])
    expect(rulesOf(ramp((i) => ({ ...connecting(i), connectMs: 20 })))).toEqual(['generator'])
  })

  it('and a stall of the handshakes is one of the target', () => {
    const stall = { p50: 3000, serviceP99: 60, connectMs: 2950 }
    expect(rulesOf(ramp((i) => ({ load: 50, ...(i % 10 === 5 && stall) })))).toEqual(['unknown'])
  })

  it("is the generator's if requests wait for it, and handshakes take as long as they always did", () => {
    const far = (waitMs: number) => ({ p50: 1250 + waitMs, serviceP50: 50, serviceP99: 50, connectMs: 1200 })
    expect(rulesOf(ramp((i) => far(i < KNEE ? 0 : 2000)))).toEqual(['generator'])
    expect(rulesOf(ramp((i) => ({ load: 50, ...far(i % 10 === 5 ? 5000 : 0) })))).toEqual([])
  })

  describe('of a generator whose code keeps its threads busy', () => {
    // It reads responses and handshakes late too, so these seem slow.
    const seen = { serviceP50: 1000, serviceP99: 2100, connectMs: 2000, loopLagMs: 1900, saturated: true } as const
    const backlog = { p50: 11_000, ...seen }

    it('is its own', () => {
      expect(rulesOf(ramp((i) => i >= KNEE && backlog))).toEqual(['generator'])
    })

    it.each([2100, 4400])('and so are its stalls, with a service time of %i ms', (serviceP99) => {
      expect(rulesOf(ramp((i) => ({ load: 50, ...(i % 10 === 5 && { ...backlog, serviceP99 }) })))).toEqual([])
    })

    it('but not the knee or the stalls of the target', () => {
      const stall = { ...backlog, serviceP50: 11_000, serviceP99: 11_000 }
      expect(rulesOf(ramp((i) => i >= KNEE && stall))).toEqual(['unknown'])
      expect(rulesOf(ramp((i) => ({ load: 50, ...(i % 10 === 5 && stall) })))).toEqual(['unknown'])
    })
  })
})

describe('the load curve', () => {
  it('has no seconds of a slow ramp-down', () => {
    const timeline = ramp((i) => (i < 30 ? false : { load: 300 - 6 * (i - 29), p50: 900 }), {}, 50)
    expect(diagnose(timeline).curve?.levels.filter(({ p50 }) => p50 !== 50)).toEqual([])
  })

  it('has one level for each stage, and at most 40', () => {
    expect(diagnose(ramp((i) => (i < KNEE ? { load: 50 } : { load: 100, failed: 25, p50: 80 }))).curve?.levels).toEqual(
      [
        { load: 50, throughput: 50, p50: 50, p95: 50, errors: 0 },
        { load: 100, throughput: 75, p50: 80, p95: 80, errors: 0.25 },
      ],
    )
    expect(diagnose(ramp(() => false, {}, 500)).curve?.levels).toHaveLength(40)
  })
})

describe('the diagnosis of a capacity search', () => {
  const run = (rate: number, p50: number, signals: Signals = {}): TestedRate => ({
    ...ramp(() => ({ load: rate, p50 }), signals, 5),
    rate,
    runId: `at-${rate}`,
  })

  it('compares the runs by rate, whatever the order of their series', () => {
    const healthy = run(100, 50, { 'pool.size': 10, 'pool.waiting': 0 })
    expect(
      diagnoseSearch([healthy, run(150, 900, { 'pool.waiting': 80, 'pool.size': 10 }), run(125, 300), run(112, 55)]),
    ).toMatchObject({
      runId: 'at-150',
      curve: { knee: { load: 125 }, levels: [{ load: 100 }, { load: 112 }, { load: 125 }, { load: 150 }] },
      findings: [{ rule: 'pool', series: [0, 1] }],
    })
  })

  it('counts the failures of a level that begin only in its last seconds', () => {
    const refusing = (rate, fromSecond, failed) => ({
      ...run(rate, 50),
      ...ramp((i) => ({ load: rate, failed: i < fromSecond ? 0 : failed }), {}, 10),
    })
    const { findings } = diagnoseSearch([run(100, 50), refusing(120, 7, 60), refusing(200, 4, 100)])
    expect(findings[0].text).toContain('Requests fail from 120 req/s (30% at the highest load)')
  })

  it.each([
    [27, 'The target handled up to 50 req/s, but only 27 req/s at the highest load.'],
    [48, 'The target handled 48 req/s.'],
  ])('names the highest throughput of all levels if the highest load has far less: %i req/s', (completed, text) => {
    const overloaded = { ...run(60, 900), ...ramp(() => ({ load: 60, p50: 900, completed }), {}, 5) }
    expect(diagnoseSearch([run(25, 50), run(50, 50), overloaded]).findings[0].text).toContain(text)
  })

  it('ignores a bad run whose repetition was good', () => {
    expect(diagnoseSearch([run(100, 50), run(150, 900), run(150, 50)])?.findings).toEqual([])
  })
})

it('says of a search that the share of refusals is that of its highest level', () => {
  const level = (load: number, failed: number) => ({
    ...ramp(() => ({ load, failed, statuses: { 200: load - failed, 429: failed } })),
    runId: String(load),
    rate: load,
  })
  const { findings } = diagnoseSearch([level(50, 0), level(125, 25), level(200, 100)])!
  expect(JSON.stringify(findings)).toContain('At the highest load, the target refused 50% of the requests')
})
