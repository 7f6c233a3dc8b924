import { describe, expect, it } from 'vitest'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { ITERATION_DURATION } from '../../../../src/shared/results/counting/figures/iterations.ts'
import { MetricTotals } from '../../../../src/shared/results/counting/totals/metric-totals.ts'
import { judgeLive, summarize } from '../../../../src/shared/results/verdict/summarize.ts'
import { compileLoad, profileDuration } from '../../../../src/shared/task/load/load.ts'
import { sample, spec, tally, times } from '../../samples.ts'
import { endingText } from '../ending-text.ts'

/**
 * Summarizes a run whose iterations have one request and a pause.
 * @param iterations for each one, when it is due, its response time and its pause, all in ms. `lateMs` is the
 * part of the response time by which the generator sent it late.
 */
function summaryOf(load, iterations, { stopAtMs = null, cancelAtMs = Infinity } = {}) {
  const task = spec(load, ['p95<60s'])
  const run = new RunAggregate(task, compileLoad(load))
  const endOf = ({ dueMs, responseMs, pauseMs = 0 }) => dueMs + responseMs + pauseMs
  const endMs = Math.min(cancelAtMs, Math.max(stopAtMs ?? profileDuration(run.load.profile), ...iterations.map(endOf)))
  if (stopAtMs !== null) run.stop(stopAtMs)
  for (let second = 0; second * 1000 <= endMs; second++) {
    const isNow = (ms) => Math.floor(ms / 1000) === second && ms <= endMs
    const ended = iterations.filter((each) => isNow(endOf(each)))
    const metrics = new MetricTotals()
    for (const each of ended) metrics.record(ITERATION_DURATION, endOf(each) - each.dueMs, 0)
    const lateUs = ended.map(({ lateMs = 0 }) => lateMs * 1000)
    const measured = sample(second, {
      started: iterations.filter(({ dueMs }) => isNow(dueMs)).length,
      cancelled: isNow(endMs) ? iterations.filter((each) => endOf(each) > endMs).length : 0,
      response: ended.map(({ responseMs }) => responseMs * 1000),
      service: ended.map(({ responseMs, lateMs = 0 }) => (responseMs - lateMs) * 1000),
      late: lateUs,
      lag: lateUs,
    })
    run.add('a', { ...measured, tally: { ...measured.tally, ...metrics.encoded() } })
    run.closeSecond(second)
  }
  run.end(endMs)
  return summarize(run, metaOf(task))
}

function metaOf(task, events = []) {
  const run = { id: 'R1', taskId: 'T1', taskName: 'shop', spec: task, startedAt: 1_700_000_000_000 }
  return { version: '1.0.0', lane: 'http1', status: 'finished', nodes: [], events, points: [], run }
}

/** 50 iterations per second for so many seconds. */
const arrivals = (seconds, timesOf) =>
  Array.from({ length: 50 * seconds }, (_, i) => ({ dueMs: 10 + 20 * i, ...timesOf(i) }))
/** Spread evenly between two limits, in no order. */
const between = (i, from, to) => Math.round(from + ((i * 0.618_034) % 1) * (to - from))

describe('a target that keeps up is not blamed', () => {
  const load = { rate: 50, duration: '10s' }

  it.each([
    [100, 4000],
    [1000, 15_000],
    [12_000, 30_000],
  ])('for random pauses of %i to %i ms', (from, to) => {
    const summary = summaryOf(
      load,
      arrivals(10, (i) => ({ responseMs: 5, pauseMs: between(i, from, to) })),
    )
    expect(summary.rate.achieved).toBeGreaterThan(49)
    expect(endingText(summary)).toBe('The threshold p95<60s is met.')
  })

  it('for iterations that a stop cancels during their pause', () => {
    const iterations = arrivals(30, () => ({ responseMs: 5, pauseMs: 10_000 }))
    const summary = summaryOf({ rate: 50, duration: '1m' }, iterations, { stopAtMs: 30_000, cancelAtMs: 35_000 })
    expect([summary.ledger.cancelled, summary.rate.achieved]).toEqual([250, 50])
  })

  it('if the target rate amounts to one and a half iterations', () => {
    const summary = summaryOf({ rate: 0.48, duration: '3s' }, [{ dueMs: 1034, responseMs: 5 }])
    expect(endingText(summary)).toBe('The threshold p95<60s is met.')
  })

  it('if fewer random arrivals happen to be due before a stop', () => {
    const iterations = arrivals(2, () => ({ responseMs: 5 })).slice(15)
    const summary = summaryOf({ ...load, arrivals: 'poisson' }, iterations, { stopAtMs: 2000 })
    expect(endingText(summary)).toMatch(
      /^The threshold p95<60s is met. The run was stopped at 00:0\d, before its planned end.$/,
    )
  })
})

it('a target that falls behind is noticed in spite of random pauses', () => {
  // The target handles one request in 25 ms, so 40 per second.
  const iterations = arrivals(30, (i) => ({ responseMs: 25 + 5 * i, pauseMs: between(i, 100, 4000) }))
  const summary = summaryOf({ rate: 50, duration: '30s' }, iterations)
  expect(summary.rate.achieved).toBeCloseTo(40, 0)
  expect(summary.ending.warnings).toMatchObject([{ kind: 'rate-not-reached' }])
})

describe('the achieved rate of a generator that stalls', () => {
  const load = { rate: 50, duration: '10s' }
  const stalledUntil = (untilMs, pauseMs) =>
    arrivals(10, (i) => {
      const lateMs = Math.max(0, untilMs - (10 + 20 * i))
      return { lateMs, responseMs: lateMs + 5, pauseMs }
    })

  it.each([0, 1000])('is 20 per second if 500 iterations with a pause of %i ms are sent after 25 s', (pauseMs) => {
    const { achieved } = summaryOf(load, stalledUntil(25_000, pauseMs)).rate
    expect(achieved).toBeGreaterThan(19)
    expect(achieved).toBeLessThanOrEqual(20)
  })

  it('is the target rate if it catches up during the run', () => {
    expect(summaryOf(load, stalledUntil(2000, 3000)).rate.achieved).toBeCloseTo(50, 0)
  })
})

describe('a run that ends in its warm-up', () => {
  function reasonWith(...kinds) {
    const load = { connections: 5, duration: '10s', warmup: '5s' }
    const run = new RunAggregate(spec(load, []), compileLoad(load))
    run.add('a', sample(0, {}, { warmup: tally({ response: times(40, 4000) }) }))
    run.end(1000)
    const events = kinds.map((kind) => ({ atMs: 0, kind, detail: { data: 'users', rows: 40 } }))
    return summarize(run, metaOf(spec(load, []), events)).ending.warnings[0].text
  }

  it('says so, and not that nothing was sent', () => {
    expect(reasonWith('rows-limited', 'stop-requested')).toBe(
      'The run ended during its warm-up, so nothing was measured.',
    )
  })

  it('names the data whose unique rows ran out', () => {
    expect(reasonWith('rows-limited')).toMatch(/^The warm-up used all rows of users, so nothing was measured/)
  })
})

it('a few iterations in progress do not make the target look slow while the run goes on', () => {
  function sentenceWith(completed) {
    const load = { rate: 30, duration: '10s' }
    const run = new RunAggregate(spec(load, []), compileLoad(load))
    run.add('a', sample(0, { started: 30, response: times(completed, 4000) }, { inFlight: 30 - completed }))
    run.closeSecond(0)
    // The next second is not closed yet, so its arrivals do not count.
    run.add('a', sample(1, { started: 30, response: times(30, 4000) }))
    return judgeLive(run, { nodes: [], events: [] }, 0).sentence.key
  }
  expect([sentenceWith(27), sentenceWith(15)]).toEqual(['live.running', 'live.bound'])
})
