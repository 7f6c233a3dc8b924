import { describe, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import type { ThreadSecond } from '../../../../src/main/engine/threads/thread-messages.ts'
import { ThreadRun } from '../../../../src/main/engine/threads/thread-run.ts'
import type { Share } from '../../../../src/shared/cluster/cluster.ts'
import { WHOLE } from '../../../../src/shared/cluster/share.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import { compileLoad, AWAITED_START_MS, withRate } from '../../../../src/shared/task/load/load.ts'
import type { ClosedLoad, LoadPlan, OpenLoad } from '../../../../src/shared/task/load/load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'
import { constant } from '../../../support/profiles.ts'
import { ScriptedLane } from '../../../support/scripted-lane.ts'
import type { LaneScript } from '../../../support/scripted-lane.ts'
import { RunPauses } from '../../../../src/main/engine/threads/run-pauses.ts'
import { courseOf, movedTo } from '../../../../src/shared/task/load/waiting-load.ts'

const START = 100
const open = (perSecond: number, durationMs: number): OpenLoad => ({
  model: 'open',
  profile: constant(perSecond, durationMs),
  warmupMs: 0,
  arrivals: 'uniform',
  maxConnections: 100,
  maxInFlight: 1000,
})
const closed = (part: Partial<ClosedLoad>): ClosedLoad => ({
  model: 'closed',
  connections: 5,
  durationMs: null,
  requests: null,
  warmupMs: 0,
  ...part,
})

class Rig {
  readonly timers = new FakeTimers()
  readonly seconds: ThreadSecond[] = []
  readonly run: ThreadRun
  readonly lane: ScriptedLane
  readonly lease = { isLimited: false, untilMs: Infinity, holds: (now: number) => now < START + this.lease.untilMs }
  readonly bounds = { maxConnections: 100, maxInFlight: 1000 }
  #calls = 0

  constructor(load: LoadPlan, script: Partial<LaneScript> = {}, share: Share = [{ from: 0, to: 1 }], parts = {}) {
    const recorder = new Recorder({
      checks: new Checks(checksOf({ checks: [] })),
      method: 'GET',
      url: 'http://a/',
      warmupMs: load.warmupMs,
    })
    this.lane = new ScriptedLane(
      // The run changes its limits, and the lane must see that; hence the same object.
      Object.assign(this.bounds, { serviceMs: 10, connections: 100, ...script }),
      recorder,
      this.timers,
    )
    const vitals = { tick: () => {}, drain: (lateness: Histogram) => this.#vitals(lateness) }
    const plan = { load, share, seed: 1 }
    this.run = new ThreadRun({
      plan,
      lane: this.lane,
      limits: this.bounds,
      lease: this.lease,
      recorder,
      ticker: null,
      vitals,
      timeoutMs: 2000,
      emit: (second) => this.seconds.push(second),
      timers: this.timers,
      ...parts,
    })
  }

  begin(fromMs = 0): this {
    this.run.begin(START, fromMs)
    return this
  }

  /** Advances the time to `ms` after the start of the run. */
  to(ms: number): this {
    this.timers.advanceTo(START + ms)
    return this
  }

  sum(count: 'planned' | 'started' | 'dropped' | 'completed' | 'failed' | 'cancelled'): number {
    return this.seconds.reduce((total, { tally, warmup }) => total + tally[count] + (warmup?.[count] ?? 0), 0)
  }

  /** Limits the lease to `ms` after the start of the run. */
  leaseUntil(ms: number): this {
    this.lease.isLimited = ms !== Infinity
    this.lease.untilMs = ms
    return this
  }

  /** Planned arrivals per second. */
  get planned(): number[] {
    return this.seconds.map(({ tally, warmup }) => tally.planned + (warmup?.planned ?? 0))
  }

  expectBalance(first = 0): void {
    expect(this.seconds.at(-1)?.last).toBe(true)
    expect(this.seconds.map(({ second }) => second)).toEqual([...this.seconds.keys()].map((second) => first + second))
    expect(this.sum('planned')).toBe(this.sum('started') + this.sum('dropped'))
    expect(this.sum('started')).toBe(this.sum('completed') + this.sum('cancelled'))
  }

  #vitals(lateness: Histogram): ThreadSecond['vitals'] {
    const latenessMs = (lateness.percentile(99) ?? 0) / 1000
    lateness.clear()
    return { windowMs: 1000, cpuPercent: ++this.#calls, busyPercent: 0, loopLagMs: 0, latenessMs }
  }
}

describe('a thread whose users all pause', () => {
  function idle(untilMs: number, load: LoadPlan = closed({ durationMs: 5000 }), parts = {}): Rig {
    const rig = new Rig(load, { serviceMs: Infinity }, undefined, parts).begin()
    rig.lane.idleUntil = START + untilMs
    return rig
  }
  const ticksOf = ({ lane }: Rig): number[] => lane.tickAts.map((at) => at - START).filter((ms) => ms >= 0)

  it('leaves out its housekeeping until the first pause ends', () => {
    expect(ticksOf(idle(610).to(680))).toEqual([0, 250, 500, 625, 650, 675])
  })

  it('tells the meter of its delay what it has left out', () => {
    const skipped: number[] = []
    idle(310, undefined, { vitals: { tick: (_: number, count: number) => skipped.push(count), drain: () => ({}) } }).to(
      360,
    )
    expect(skipped.slice(-3)).toEqual([9, 2, 0])
  })

  it('watches over each arrival of a rate', () => {
    const rig = idle(Infinity, open(1.6, 5000)).to(2000)
    for (const at of rig.lane.sentAts) expect(rig.lane.tickAts.find((tick) => tick >= at)! - at).toBeLessThanOrEqual(25)
  })

  it('adds users at the same instants as a busy thread', () => {
    const users = { startRate: 0, pieces: [{ durationMs: 4100, target: 5 }] }
    const sentAts = (untilMs: number): number[] =>
      idle(untilMs, closed({ durationMs: 4100, users })).to(4000).lane.sentAts
    expect(sentAts(0)).toHaveLength(5)
    expect(sentAts(Infinity)).toEqual(sentAts(0))
  })

  it('keeps the time limit of a stop', () => {
    const rig = idle(Infinity).to(260)
    rig.run.stop(0, 50)
    expect(rig.to(335).sum('cancelled')).toBe(5)
  })
})

describe('a pause of the generator', () => {
  /** The thread's clock stands still in a pause, so the timers do not move. */
  function paused(
    load: LoadPlan,
    atMs: number,
    ms: number,
    { sleptMs = 0, leaseMs = Infinity, share = WHOLE } = {},
  ): Rig {
    const pauses = new RunPauses()
    const rig = new Rig(load, { serviceMs: 300 }, share, { pauses }).leaseUntil(leaseMs).begin().to(atMs)
    pauses.add({ at: START + atMs, ms, sleptMs })
    rig.to(30_000).expectBalance()
    return rig
  }

  it.each([0, 6000])('drops what was due, in its second (%d ms with a stopped monotonic clock)', (sleptMs) => {
    const { seconds } = paused(open(10, 9000), 1500, 6000, { sleptMs })
    expect(seconds.map(({ tally }) => tally.started)).toEqual([10, 5, 0, 0, 0, 0, 0, 5, 10, 0])
    expect(seconds.map(({ tally }) => tally.dropped)).toEqual([0, 5, 10, 10, 10, 10, 10, 5, 0, 0])
    expect(seconds.flatMap(({ pause }) => pause ?? [])).toEqual(Array(7).fill({ atMs: 1500, untilMs: 7500 }))
    expect(seconds.at(-1)!.sleptMs ?? 0).toBe(sleptMs)
  })

  it('drops each arrival in only one of two threads', () => {
    const rigs = [0, 0.5].map((from) => paused(open(4, 12_000), 1000, 8000, { share: [{ from, to: from + 0.5 }] }))
    const sums = (['started', 'dropped'] as const).map((name) => rigs[0]!.sum(name) + rigs[1]!.sum(name))
    expect(sums).toEqual([16, 32])
  })

  it('keeps the warm-up apart, also for requests in flight', () => {
    const { seconds } = paused({ ...open(10, 9000), warmupMs: 3500 }, 1500, 6000)
    const sums = (['planned', 'dropped', 'completed'] as const).map((name) =>
      seconds.reduce((sum, { tally }) => sum + tally[name], 0),
    )
    expect(sums).toEqual([55, 40, 15])
  })

  it('counts every random arrival', () => {
    expect(paused({ ...open(100, 9000), arrivals: 'poisson' }, 1500, 6000).sum('planned')).toBe(900)
  })

  it('that outlasts the run ends it at its planned end', () => {
    const rig = paused(open(10, 4000), 1500, 8 * 3_600_000)
    expect(rig.planned).toEqual([10, 10, 10, 10, 0])
    expect([rig.sum('dropped'), rig.sum('cancelled'), rig.sum('failed')]).toEqual([25, 3, 0])
  })

  it('that begins before the start drops only what was due', () => {
    expect(paused(open(10, 9000), -50, 6050).sum('dropped')).toBe(60)
  })

  it('lets virtual users continue, and reports none for its seconds', () => {
    const rig = paused(closed({ durationMs: 9000 }), 1400, 6000)
    expect(rig.seconds.slice(0, 9).map(({ activeUsers }) => activeUsers)).toEqual([5, 0, 0, 0, 0, 0, 0, 5, 5])
    expect(rig.sum('cancelled')).toBe(0)
  })

  it('in a cluster leaves the counting to the master, because other nodes may have sent the load', () => {
    const rig = paused(open(10, 9000), 1500, 6000, { leaseMs: 60_000 })
    expect(rig.planned).toEqual([10, 5, 0, 0, 0, 0, 0, 5, 10, 0])
    expect(rig.seconds[1]!.pause).toEqual({ atMs: 1500, untilMs: 7500 })
  })
})

describe('a run with a target rate', () => {
  it('plans exactly the rate in every second, and ends with the last response', () => {
    const rig = new Rig(open(1000, 3000), { serviceMs: 0.2 }).begin().to(5000)
    expect(rig.seconds.map(({ tally }) => tally.planned).slice(0, 3)).toEqual([1000, 1000, 1000])
    expect(rig.seconds.map(({ tally }) => tally.started).slice(0, 3)).toEqual([1000, 1000, 1000])
    expect(rig.sum('completed')).toBe(3000)
    rig.expectBalance()
  })

  it('counts each arrival of ten million per second in its second, although it can start only a few', () => {
    const rig = new Rig({ ...open(10_000_000, 2000), warmupMs: 500 }, { serviceMs: 50 }).begin().to(5000)
    expect(rig.planned.slice(0, 2)).toEqual([10_000_000, 10_000_000])
    expect(rig.seconds[0].warmup.planned).toBe(5_000_000)
    expect(rig.sum('completed')).toBeGreaterThanOrEqual(4000)
    rig.expectBalance()
  })

  it('waits for responses after the end of the load', () => {
    const rig = new Rig(open(100, 1000), { serviceMs: 1500 }).begin().to(5000)
    expect(rig.seconds.map(({ tally }) => tally.completed)).toEqual([0, 50, 50])
    rig.expectBalance()
  })

  it('starts a load that begins later on time, with the rate that was set before', () => {
    const load = compileLoad({ rate: 100, duration: '2s', startAfter: '2s' }) as OpenLoad
    const rig = new Rig(load).begin().to(1000)
    rig.run.setProfile(withRate(load.profile, 1500, 50))
    rig.to(6000)
    expect(rig.planned.slice(0, 4)).toEqual([0, 0, 50, 50])
    expect(rig.seconds.map(({ tally }) => tally.completed).reduce((sum, n) => sum + n, 0)).toBe(100)
    rig.expectBalance()
  })

  it('starts virtual users that begin later on time', () => {
    const rig = new Rig(compileLoad({ connections: 5, requests: 20, startAfter: '2s' })).begin().to(1999)
    expect(rig.lane.dueAts).toEqual([])
    rig.to(6000)
    expect(rig.lane.dueAts.slice(0, 6)).toEqual([...Array<number>(5).fill(START + 2000), START + 2010])
    expect(rig.sum('completed')).toBe(20)
    rig.expectBalance()
  })

  it.each([
    [{ rate: 100, duration: '1s', warmup: '1s' }, 100],
    [{ connections: 1, duration: '1s', warmup: '1s' }, 100],
    [{ connections: 5, requests: 20 }, 20],
  ])('moves the held load %j to its start, with its warm-up and its end', (spec, measured) => {
    const held = movedTo(compileLoad({ ...spec, startAfter: '1s' }), AWAITED_START_MS)
    const rig = new Rig(held).begin().to(3200)
    expect(rig.lane.dueAts).toEqual([])
    rig.run.setProfile(courseOf(movedTo(held, 3500))!)
    rig.to(9000)
    expect(rig.lane.dueAts[0]! - START - 3500).toBeOneOf([0, 5])
    expect(rig.seconds.reduce((sum, { tally }) => sum + tally.planned, 0)).toBe(measured)
    expect(rig.seconds.at(-1)!.last).toBe(true)
  })

  it('sends nothing before its start time', () => {
    const rig = new Rig(open(100, 1000)).begin()
    rig.timers.advanceTo(START)
    expect(rig.lane.dueAts).toEqual([])
    rig.to(1500)
    expect(rig.lane.dueAts[0]).toBeCloseTo(START + 5, 6)
  })

  it('counts arrivals in the correct second after the thread was blocked for several seconds', () => {
    const rig = new Rig(open(1000, 4000), { serviceMs: 0.2 }).begin().to(500)
    rig.timers.stall(2700)
    rig.to(6000)
    expect(rig.seconds.map(({ tally }) => tally.planned).slice(0, 4)).toEqual([1000, 1000, 1000, 1000])
    expect(rig.seconds[0]!.vitals.latenessMs).toBeGreaterThan(2000)
    expect(rig.seconds[1]!.vitals).toEqual(rig.seconds[0]!.vitals)
    rig.expectBalance()
  })

  it('reports no lateness when all connections are busy, because the wait is part of the response time', () => {
    const rig = new Rig(open(1000, 2000), { serviceMs: 100, connections: 10 }).begin().to(20_000)
    expect(Math.max(...rig.seconds.map(({ vitals }) => vitals.latenessMs))).toBeLessThanOrEqual(1)
    const response = new Histogram()
    for (const { tally } of rig.seconds) response.mergeEncoded(tally.response)
    expect(response.max! / 1000).toBeGreaterThan(1500)
    rig.expectBalance()
  })

  it('drops and counts the iterations beyond the in-flight limit', () => {
    const rig = new Rig(open(1000, 1000), { serviceMs: Infinity, maxInFlight: 300 }).begin().to(10_000)
    expect([rig.sum('planned'), rig.sum('dropped'), rig.sum('cancelled'), rig.sum('completed')]).toEqual([
      1000, 900, 100, 0,
    ])
    rig.expectBalance()
  })

  it('counts arrivals that were due in the warm-up separately', () => {
    const rig = new Rig({ ...open(100, 3000), warmupMs: 1000 }).begin().to(5000)
    expect(rig.seconds[0]!.warmup?.planned).toBe(100)
    expect(rig.seconds.reduce((sum, { tally }) => sum + tally.planned, 0)).toBe(200)
    rig.expectBalance()
  })

  it('applies two rate changes exactly', () => {
    const rig = new Rig(open(100, 6000)).begin().to(1500)
    const first = withRate(constant(100, 6000), 2000, 500)
    rig.run.setProfile(first)
    rig.to(3700)
    rig.run.setProfile(withRate(first, 4000, 50))
    rig.to(10_000)
    expect(rig.seconds.slice(0, 6).map(({ tally }) => tally.planned)).toEqual([100, 100, 500, 500, 50, 50])
    rig.expectBalance()
  })

  it('continues when its duration is extended while it waits for the last responses', () => {
    const rig = new Rig(open(100, 1000), { serviceMs: 500 }).begin().to(1200)
    rig.run.setProfile(constant(100, 3000))
    rig.to(10_000)
    expect(rig.sum('planned')).toBe(300)
    rig.expectBalance()
  })

  it('applies a new share at the given time', () => {
    const rig = new Rig(open(1000, 2000)).begin().to(500)
    rig.run.setShare([], 1000, { maxConnections: 1, maxInFlight: 2 })
    expect(rig.bounds.maxInFlight).toBe(1000)
    rig.to(5000)
    expect(rig.seconds.map(({ tally }) => tally.planned)).toEqual([1000, 0])
    expect(rig.bounds).toMatchObject({ maxConnections: 1, maxInFlight: 2 })
    rig.expectBalance()
  })

  it.each([1184, 900])('sends the last arrivals of a share with its limits, after a stall at %d ms', (stallAtMs) => {
    const rig = new Rig(open(100, 3000)).begin().to(890)
    rig.run.setShare([], 1200, { maxConnections: 1, maxInFlight: 1 })
    rig.to(stallAtMs).timers.stall(400)
    rig.to(5000)
    expect([rig.sum('started'), rig.sum('dropped')]).toEqual([120, 0])
    rig.expectBalance()
  })

  it('keeps the limits of a share until the iterations of that share have ended', () => {
    const rig = new Rig(open(100, 5000), { serviceMs: 800 }).begin().to(500)
    rig.run.setShare([], 1000, { maxConnections: 1, maxInFlight: 1 })
    expect(rig.to(1700).bounds).toMatchObject({ maxConnections: 100, maxInFlight: 1000 })
    expect(rig.to(1850).bounds).toMatchObject({ maxConnections: 1, maxInFlight: 1 })
  })

  it('drops no arrival of a smaller share while iterations of the larger one are in progress', () => {
    const rig = new Rig(open(100, 5000), { serviceMs: 800 }).begin().to(500)
    rig.run.setShare([{ from: 0, to: 0.25 }], 1000, { maxConnections: 25, maxInFlight: 25 })
    rig.to(10_000)
    expect([rig.sum('started'), rig.sum('dropped')]).toEqual([200, 0])
    expect(rig.bounds).toMatchObject({ maxConnections: 25, maxInFlight: 25 })
  })

  it('executes only the arrivals after its start when the thread joins later, and keeps the numbers of the seconds', () => {
    const rig = new Rig(open(100, 6000))
    rig.timers.advanceTo(START + 2400)
    rig.begin(2500).to(10_000)
    expect(rig.planned.slice(0, 4)).toEqual([50, 100, 100, 100])
    expect(rig.lane.dueAts[0]).toBeCloseTo(START + 2505, 6)
    rig.expectBalance(2)
  })

  it('makes up for the arrivals since the planned start when the thread joins too late', () => {
    const rig = new Rig(open(100, 6000))
    rig.timers.advanceTo(START + 2700)
    rig.begin(2500).to(10_000)
    expect(rig.planned.slice(0, 4)).toEqual([50, 100, 100, 100])
    rig.expectBalance(2)
  })

  it('executes every arrival once when two threads join at the same time', () => {
    const before = new Rig(open(1000, 4000)).begin().to(1800)
    before.run.setShare([{ from: 0, to: 0.25 }], 2500, before.bounds)
    before.to(10_000)
    const joined = [
      [0.25, 0.6],
      [0.6, 1],
    ].map(([from, to]) => new Rig(open(1000, 4000), {}, [{ from: from!, to: to! }]).begin(2500).to(10_000))
    const all = [before, ...joined].flatMap((rig) => rig.lane.dueAts.map((dueAt) => Math.round(dueAt * 1000)))
    expect([all.length, new Set(all).size]).toEqual([4000, 4000])
  })
})

describe('a run with more than 10,000 arrivals per second', () => {
  const FAST = { serviceMs: 0.1 }
  /** How long before its planned instant each iteration was sent, ms. */
  const earliness = ({ lane }: Rig, rate: number): number[] =>
    lane.sentAts.map((sentAt, index) => START + ((index + 0.5) * 1000) / rate - sentAt)

  it('sends a batch every millisecond, up to 1.5 ms early, and exactly the rate in every second', () => {
    const rig = new Rig(open(20_000, 2000), FAST).begin().to(3000)
    expect(rig.planned.slice(0, 2)).toEqual([20_000, 20_000])
    expect(new Set(rig.lane.sentAts).size).toBeLessThan(2100)
    expect(Math.min(...earliness(rig, 20_000))).toBeGreaterThanOrEqual(0)
    expect(Math.max(...earliness(rig, 20_000))).toBeLessThanOrEqual(1.5)
    expect(rig.lane.sentAts[0]).toBe(START)
    expect(rig.lane.sentAts[20_000]).toBe(START + 1000)
    rig.expectBalance()
  })

  it('counts the response time of an early iteration from its start', () => {
    const { lane } = new Rig(open(20_000, 100), FAST).begin().to(200)
    expect(lane.dueAts).toHaveLength(2000)
    expect(lane.dueAts).toEqual(lane.sentAts)
  })

  it('counts the response time of a late iteration from its planned instant', () => {
    const rig = new Rig(open(20_000, 100), FAST).begin().to(50)
    const first = rig.lane.dueAts.length
    rig.timers.stall(20)
    rig.to(200)
    expect(rig.lane.sentAts[first]).toBe(START + 70)
    expect(rig.lane.dueAts[first]).toBeCloseTo(START + (first + 0.5) / 20)
  })

  it('reads responses after every 8 iterations, and ends the batch if the lease expires meanwhile', () => {
    const rig = new Rig(open(20_000, 100), FAST).leaseUntil(50)
    rig.timers.advanceTo(START)
    rig.begin()
    expect(rig.lane.sentAts).toHaveLength(8)
    rig.timers.stall(60)
    expect(rig.to(200).lane.sentAts).toHaveLength(8)
  })

  it('sends nothing that is due after its lease, its share or a stop', () => {
    const leased = new Rig(open(20_000, 200), FAST).leaseUntil(101).begin()
    const moved = new Rig(open(20_000, 200), FAST).begin().to(50)
    moved.run.setShare([], 101, { maxConnections: 1, maxInFlight: 1 })
    const stopped = new Rig(open(20_000, 200), FAST).begin().to(50)
    stopped.run.stop(101, 1000)
    expect(leased.to(2000).sum('started')).toBeLessThanOrEqual(2020)
    expect([moved, stopped].map((rig) => rig.to(2000).sum('started'))).toEqual([2020, 2020])
  })

  it('counts no early iteration as part of the warm-up', () => {
    const rig = new Rig({ ...open(20_000, 200), warmupMs: 101 }, FAST).begin().to(2000)
    expect([rig.seconds[0]!.warmup?.planned, rig.seconds[0]!.tally.planned]).toEqual([2020, 1980])
  })

  it.each([
    ['at 10,000 per second', open(10_000, 100), {}],
    ['if arrivals are random', { ...open(20_000, 100), arrivals: 'poisson' }, {}],
    ['if a batch would wait for connections', open(20_000, 100), { maxConnections: 25 }],
    ['if a batch would be dropped in part', open(20_000, 100), { maxInFlight: 25 }],
  ] as const)('sends nothing early %s', (_, load, limits) => {
    const { lane } = new Rig(load, { ...FAST, ...limits }).begin().to(200)
    expect(new Set(lane.dueAts).size).toBe(load.profile.pieces[0]!.target / 10)
  })

  it('drops nothing while a slow target keeps it just below its limit', () => {
    const rig = new Rig(open(20_000, 200), { serviceMs: 4.5, maxInFlight: 100 }).begin().to(2000)
    expect([rig.sum('started'), rig.sum('dropped')]).toEqual([4000, 0])
  })
})

describe('a stop', () => {
  it('starts nothing more, and waits for responses within the grace period', () => {
    const rig = new Rig(open(100, 60_000), { serviceMs: 300 }).begin().to(2503)
    rig.run.stop(0, 1000)
    rig.to(60_000)
    expect([rig.sum('planned'), rig.sum('completed'), rig.sum('cancelled')]).toEqual([250, 250, 0])
    expect(rig.seconds).toHaveLength(3)
    rig.expectBalance()
  })

  it('cancels unanswered requests after the grace period, and drops iterations that were never sent', () => {
    const rig = new Rig(open(100, 60_000), { serviceMs: Infinity, connections: 30 }).begin().to(1000)
    rig.run.stop(0, 500)
    rig.to(1499)
    expect(rig.seconds.at(-1)?.last).toBe(false)
    rig.to(1550)
    expect([rig.sum('planned'), rig.sum('cancelled'), rig.sum('dropped')]).toEqual([100, 30, 70])
    rig.expectBalance()
  })

  it('at a later time still sends what is due before it', () => {
    const rig = new Rig(open(100, 60_000)).begin().to(1000)
    rig.run.stop(2500, 1000)
    rig.to(60_000)
    expect(rig.sum('planned')).toBe(250)
    rig.expectBalance()
  })

  it('can only be moved to an earlier time', () => {
    const rig = new Rig(open(100, 60_000), { serviceMs: Infinity }).begin().to(1000)
    rig.run.stop(0, 30_000)
    rig.to(1200)
    rig.run.stop(0, 0)
    rig.run.stop(5000, 30_000)
    rig.to(1250)
    expect(rig.sum('cancelled')).toBe(100)
    rig.expectBalance()
  })

  it('before the start ends the run with one empty second', () => {
    const unbegun = new Rig(open(100, 1000))
    unbegun.run.stop(0, 1000)
    unbegun.begin().to(5000)
    const armed = new Rig(open(100, 1000)).begin()
    armed.run.stop(0, 1000)
    armed.to(5000)
    for (const rig of [unbegun, armed]) {
      expect(rig.seconds).toHaveLength(1)
      expect(rig.sum('planned')).toBe(0)
      rig.expectBalance()
    }
  })
})

describe('a lease', () => {
  it('that expires stops the load at that time, and responses still arrive', () => {
    const rig = new Rig(open(100, 5000), { serviceMs: 300 }).leaseUntil(2003).begin().to(10_000)
    expect(rig.planned).toEqual([100, 100, 0, 0, 0])
    expect(rig.sum('completed')).toBe(200)
    rig.expectBalance()
  })

  it('that is renewed continues the load without the arrivals missed meanwhile', () => {
    const rig = new Rig(open(100, 6000)).leaseUntil(1500).begin().to(3500)
    rig.leaseUntil(20_000).to(10_000)
    expect(rig.planned.slice(0, 6)).toEqual([100, 50, 0, 50, 100, 100])
    rig.expectBalance()
  })

  it('that is still valid after the process was suspended does not make up for missed arrivals', () => {
    const rig = new Rig(open(1000, 6000)).leaseUntil(20_000).begin().to(1500)
    rig.timers.stall(2000)
    rig.to(10_000)
    expect(rig.planned.slice(0, 6)).toEqual([1000, 500, 0, 500, 1000, 1000])
    rig.expectBalance()
  })

  it('that is valid keeps the arrivals of a thread that was blocked for a moment', () => {
    const rig = new Rig(open(1000, 4000)).leaseUntil(20_000).begin().to(1500)
    rig.timers.stall(900)
    rig.to(10_000)
    expect(rig.planned.slice(0, 4)).toEqual([1000, 1000, 1000, 1000])
    rig.expectBalance()
  })

  it('that expired while the process was suspended counts as expired, even if it was extended meanwhile', () => {
    const rig = new Rig(open(1000, 8000)).leaseUntil(3000).begin().to(1500)
    rig.timers.stall(4000)
    rig.leaseUntil(20_000).to(20_000)
    expect(rig.planned.slice(0, 8)).toEqual([1000, 500, 0, 0, 0, 500, 1000, 1000])
    rig.expectBalance()
  })

  it('that is never renewed lets the run end on time, also after a rate change', () => {
    const rig = new Rig(open(100, 3000)).leaseUntil(1000).begin().to(1500)
    rig.run.setProfile(withRate(constant(100, 3000), 2000, 500))
    rig.to(10_000)
    expect(rig.planned).toEqual([100, 0, 0])
    rig.expectBalance()
  })

  it('that expired also excludes the missed arrivals of a new share', () => {
    const rig = new Rig(open(1000, 5000), {}, []).leaseUntil(1000).begin().to(3500)
    rig.run.setShare([{ from: 0, to: 1 }], 2000, rig.bounds)
    rig.leaseUntil(20_000).to(10_000)
    expect(rig.planned.slice(0, 5)).toEqual([0, 0, 0, 500, 1000])
    rig.expectBalance()
  })

  it('that expires pauses the virtual users until it is renewed', () => {
    const rig = new Rig(closed({ durationMs: 5000 }), { connections: 5 }).leaseUntil(2000).begin().to(3000)
    rig.leaseUntil(20_000).to(60_000)
    expect(rig.planned.slice(0, 3)).toEqual([500, 500, 0])
    expect(rig.planned[3]).toBeGreaterThan(480)
    expect(rig.planned[4]).toBe(500)
    rig.expectBalance()
  })
})

describe('a run with virtual users', () => {
  it('starts its users when the thread joins later', () => {
    const rig = new Rig(closed({ durationMs: 4000 }), { connections: 5 }).begin(2500).to(60_000)
    expect(rig.planned.slice(0, 2)).toEqual([250, 500])
    rig.expectBalance(2)
  })

  it('reports 0 active users while its lease is expired, and omits the count when it has finished', () => {
    const rig = new Rig(closed({ durationMs: 5500 }), { connections: 5 }).leaseUntil(1500).begin().to(3500)
    rig.leaseUntil(60_000).to(60_000)
    expect(rig.seconds.map(({ activeUsers }) => activeUsers)).toEqual([5, 0, 0, 5, 5, undefined])
  })

  it('reports 0 active users after its share becomes empty', () => {
    const rig = new Rig(closed({ requests: 10_000 }), { connections: 5 }).begin().to(500)
    rig.run.setShare([], 1500, rig.bounds)
    rig.run.stop(1501, 100)
    expect(rig.to(60_000).seconds.map(({ activeUsers }) => activeUsers)).toEqual([5, 0])
    expect(rig.seconds[1].users).toEqual({
      shareFromMs: 1500,
      progress: [{ first: 0, end: 5, round: 150, left: 1850 }],
    })
  })

  it('adds and removes users at the time of a share change', () => {
    const rig = new Rig(closed({ connections: 10, durationMs: 4000 }), { connections: 10 }, [
      { from: 0, to: 0.5 },
    ]).begin()
    rig.to(500).run.setShare([{ from: 0, to: 1 }], 1000, { maxConnections: 10, maxInFlight: 10 })
    rig.to(2500).run.setShare([{ from: 0, to: 0.1 }], 3000, { maxConnections: 1, maxInFlight: 1 })
    rig.to(60_000)
    expect(rig.planned.slice(0, 4)).toEqual([500, 1000, 1000, 100])
    rig.expectBalance()
  })

  it('follows the planned number of users over all nodes, also when users move to another node', () => {
    const load = closed({
      connections: 10,
      durationMs: 2000,
      users: { startRate: 0, pieces: [10, 0].map((target) => ({ durationMs: 1000, target })) },
    })
    const half = [{ from: 0, to: 0.5 }]
    const rigs = [half, [{ from: 0.5, to: 1 }]].map((share) => new Rig(load, { connections: 10 }, share).begin())
    const limits = { maxConnections: 10, maxInFlight: 10 }
    for (const [i, share] of [[{ from: 0.2, to: 1 }], [{ from: 0, to: 0.2 }]].entries())
      rigs[i]!.run.setShare(share, 700, limits)
    const inFlight = Array.from({ length: 20 }, (_, i) =>
      rigs.reduce((sum, rig) => sum + rig.to((i + 1) * 100 - 10).lane.inFlight, 0),
    )
    expect(inFlight).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0])
    const numbers = rigs.flatMap((rig) => rig.to(60_000).lane.numbers)
    expect(new Set(numbers).size).toBe(numbers.length)
    for (const rig of rigs) rig.expectBalance()
  })

  it.each([2, 3])('follows stages up and down to no users on %i threads, and ends without a loss', (threads) => {
    const stages = ['1s:50users', '5s:50users', '1s:0users']
    const load = compileLoad(requireTaskSpec({ request: { url: 'http://a/' }, load: { stages } }).load)
    const rigs = Array.from({ length: threads }, (_, i) =>
      new Rig(load, {}, [{ from: i / threads, to: (i + 1) / threads }]).begin(),
    )
    const usersAt = (ms: number): number => rigs.reduce((sum, rig) => sum + rig.to(ms).lane.inFlight, 0)
    expect([205, 605, 1005, 5995, 6205, 6605, 6805, 7005].map(usersAt)).toEqual([10, 30, 50, 50, 40, 20, 10, 0])
    for (const rig of rigs) {
      rig.to(8000).expectBalance()
      expect([rig.sum('dropped'), rig.sum('cancelled'), rig.sum('completed')]).toEqual([0, 0, rig.lane.sentAts.length])
    }
  })

  it('executes exactly the requested number of iterations, with at most one per user at a time', () => {
    const rig = new Rig(closed({ requests: 1234 }), { connections: 5, maxInFlight: 5 }).begin().to(60_000)
    expect([rig.sum('planned'), rig.sum('completed'), rig.sum('dropped')]).toEqual([1234, 1234, 0])
    expect(rig.seconds[0]!.tally.completed).toBe(500 - 5)
    rig.expectBalance()
  })

  it('ends with the last response after its duration', () => {
    const rig = new Rig(closed({ durationMs: 2000 }), { connections: 5 }).begin().to(60_000)
    expect(rig.sum('planned')).toBe(1000)
    rig.expectBalance()
  })

  it('cancels the requests to a target that never responds when it is stopped', () => {
    const rig = new Rig(closed({ requests: 100 }), { serviceMs: Infinity }).begin().to(1000)
    rig.run.stop(0, 100)
    rig.to(2000)
    expect([rig.sum('started'), rig.sum('cancelled')]).toEqual([5, 5])
    rig.expectBalance()
  })
})

describe('the end of the load of a script', () => {
  const load = closed({ connections: 4, requests: 30, durationMs: 1000 })
  const rigOf = (gracefulStopMs?: number, share?: Share) =>
    new Rig(load, { serviceMs: 400 }, share, { gracefulStopMs }).begin()
  const counts = (rig: Rig) => (['planned', 'completed', 'cancelled', 'dropped'] as const).map((one) => rig.sum(one))

  it('counts iterations that the duration cuts off as dropped, unlike in tasks without a script', () => {
    expect(counts(rigOf(30_000).to(5000))).toEqual([30, 12, 0, 18])
    expect(counts(rigOf().to(5000))).toEqual([12, 12, 0, 0])
  })

  it('drops each iteration in only one thread', () => {
    const halves = [0, 0.5].map((from) => rigOf(30_000, [{ from, to: from + 0.5 }]).to(5000))
    expect(halves.map((rig) => rig.sum('dropped'))).toEqual([10, 8])
  })

  it('drops nothing after a stop', () => {
    const rig = rigOf(30_000).to(900)
    rig.run.stop(950, 2000)
    expect(counts(rig.to(5000))).toEqual([12, 12, 0, 0])
  })

  it('cancels iterations after gracefulStop', () => {
    expect(counts(rigOf(100).to(5000))).toEqual([30, 8, 4, 18])
  })
})

it('adds the users of a steep ramp one by one', () => {
  const load = compileLoad({ connections: 100, ramp: '500ms', duration: '1s' })
  const { dueAts } = new Rig(load, { serviceMs: Infinity }).begin().to(600).lane
  expect(dueAts).toEqual(Array.from({ length: 100 }, (_, i) => START + 3 + 5 * i))
})
