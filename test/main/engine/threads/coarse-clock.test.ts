import { describe, expect, test } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import type { Timers } from '../../../../src/main/engine/schedule/pacer.ts'
import { ThreadMerger } from '../../../../src/main/engine/threads/thread-merger.ts'
import { ThreadRun } from '../../../../src/main/engine/threads/thread-run.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import { compileLoad, type OpenLoad } from '../../../../src/shared/task/load/load.ts'
import { spec } from '../../../shared/samples.ts'
import { FakeTimers } from '../../../support/fake-timers.ts'
import { ScriptedLane } from '../../../support/scripted-lane.ts'

const SECONDS = 6
/** Interval of the Windows clock. Timers end only on its ticks; responses can arrive at any time. */
const TICK_MS = 15.625

const coarse = (timers: FakeTimers): Timers => ({
  now: () => timers.now(),
  nextTurn: (callback) => timers.nextTurn(callback),
  clear: (handle) => timers.clear(handle),
  set: (callback, ms) => {
    const now = timers.now()
    return timers.set(callback, Math.ceil((Math.floor(now / TICK_MS) * TICK_MS + ms) / TICK_MS - 1e-9) * TICK_MS - now)
  },
})

/** Simulates a whole run on an idle machine with such a clock. */
function runOf(rate: number, serviceMs: number, thresholds: string[]): Summary {
  let seed = 7
  const random = (): number => (seed = (seed * 16_807) % 2_147_483_647) / 2_147_483_647
  const script = {
    connections: 2000,
    maxInFlight: 5000,
    get serviceMs() {
      return serviceMs * (0.6 - 0.4 * Math.log(1 - random()))
    },
  }
  const task = spec({ rate, duration: `${SECONDS}s` }, thresholds)
  const load = compileLoad(task.load) as OpenLoad
  const timers = new FakeTimers()
  const recorder = new Recorder({
    checks: new Checks(checksOf(task)),
    method: 'GET',
    url: task.request.url,
    warmupMs: 0,
  })
  const bounds = { maxConnections: load.maxConnections, maxInFlight: load.maxInFlight }
  const merger = new ThreadMerger('run', 1, () => 5)
  const aggregate = new RunAggregate(task, load)
  const run = new ThreadRun({
    plan: { load, share: [{ from: 0, to: 1 }], seed: 1 },
    lane: new ScriptedLane(script, recorder, timers),
    limits: bounds,
    recorder,
    ticker: null,
    timeoutMs: 2000,
    timers: coarse(timers),
    vitals: {
      tick: () => {},
      drain: (lateness) => {
        const latenessMs = (lateness.percentile(99) ?? 0) / 1000
        lateness.clear()
        return { windowMs: 1000, cpuPercent: 5, busyPercent: 10, loopLagMs: 0, latenessMs }
      },
    },
    emit: (second) => {
      for (const sample of merger.add(0, second)) {
        aggregate.add('a', sample)
        aggregate.closeSecond(sample.second)
      }
    },
  })
  merger.begin(0)
  run.begin(100)
  timers.advanceTo(100 + SECONDS * 1000 + 1000)
  aggregate.end(SECONDS * 1000 + 100)
  return summarize(aggregate, {
    version: '1',
    lane: 'http1',
    status: 'finished',
    nodes: [{ id: 'a', name: 'desk', share: 1 }],
    events: [],
    points: [],
    run: { id: 'R', taskId: 'T', taskName: 'shop', spec: task, startedAt: 0 },
  })
}

describe.each([10, 50, 200, 500, 1000])('with a clock tick of 15.6 ms, at %d requests per second', (rate) => {
  test('a fast target passes and a slow one fails, unless the clock alone could be the reason', () => {
    expect(runOf(rate, 5, ['p95<500ms', 'errors<1%', 'rate>=95%'])).toMatchObject({
      verdict: 'passed',
      imbalance: null,
    })
    expect(runOf(rate, 40, ['p50<15ms']).verdict).toBe('failed')
    // Half of the responses really arrive within 35 ms.
    expect(runOf(rate, 40, ['p50<38ms']).verdict).not.toBe('failed')
  })

  test('a result without thresholds is valid when the clock hardly affects it', () => {
    expect(runOf(rate, 300, []).verdict).toBe('no-thresholds')
  })
})
