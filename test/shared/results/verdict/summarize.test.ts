import { describe, expect, it } from 'vitest'
import { msg as engineMessage } from '../../../../src/shared/messages/en/engine.ts'
import { texts } from '../../../../src/shared/messages/message.ts'
import { RunAggregate } from '../../../../src/shared/results/counting/aggregate.ts'
import { compileLoad } from '../../../../src/shared/task/load/load.ts'
import { judgeLive, summarize, type SummaryMeta } from '../../../../src/shared/results/verdict/summarize.ts'
import type { Point, Summary } from '../../../../src/shared/results/summary.ts'
import { lightSpec } from '../../../../src/shared/task/stored/large-texts.ts'
import type { LoadSpec } from '../../../../src/shared/task/task.ts'
import { cpu, sample, spec, tally, times, type Counts } from '../../samples.ts'
import { endingText } from '../ending-text.ts'

interface Case {
  load?: LoadSpec
  thresholds?: string[]
  /** The counts of each second, or null if no sample arrives. */
  each: (second: number) => Counts | null
  seconds?: number
  bad?: number[]
  meta?: Partial<SummaryMeta>
}

const meta = (
  run: { load: LoadSpec; thresholds: string[] },
  points: Point[],
  more: Partial<SummaryMeta> = {},
): SummaryMeta => ({
  version: '1.0.0',
  lane: 'http1',
  status: 'finished',
  nodes: [{ id: 'a', name: 'desk', share: 1 }],
  events: [],
  points,
  run: { id: 'R1', taskId: 'T1', taskName: 'shop', spec: spec(run.load, run.thresholds), startedAt: 1_700_000_000_000 },
  ...more,
})

/** Creates the summary of a run, by default 10 seconds at 100/s. */
const summaryOf = ({
  load = { rate: 100, duration: '10s' },
  thresholds = [],
  each,
  seconds = 10,
  bad = [],
  meta: more = {},
}: Case): Summary => {
  const run = new RunAggregate(spec(load, thresholds), compileLoad(load))
  const points: Point[] = []
  for (let s = 0; s < seconds; s++) {
    const counts = each(s)
    if (counts !== null) run.add('a', sample(s, counts, { problems: bad.includes(s) ? [cpu] : [] }))
    points.push(run.closeSecond(s))
  }
  run.end(seconds * 1000)
  return summarize(run, meta({ load, thresholds }, points, more))
}
const good = (): Counts => ({ response: times(100, 4210) })

describe('the first cause of lost load', () => {
  const lost = (atMs: number, node: string, more = {}) => ({ atMs, kind: 'node-lost', detail: { node, ...more } })
  const disk = { atMs: 4000, kind: 'storage-failed', detail: { cause: 'redis-disk', node: 'w1' } }
  const full = { cause: 'node-failed', reason: 'The disk is full.' }

  it.each([
    [[disk, lost(6000, 'w2')], /could not write to its disk/],
    [[lost(0, 'w3', full), disk], /could not write to its disk/],
    [[lost(2000, 'w2'), disk], /because w2 stopped responding/],
    [[lost(5000, 'w2', full)], /w2 failed at 00:05\. The disk is full/],
    [[{ ...disk, detail: { cause: 'cut-off', node: 'w2' } }, lost(6000, 'w2')], /because w2 stopped responding/],
    [[{ ...disk, detail: { cause: 'of-a-later-release' } }], /is missing\.$/],
  ])('is named after %j', (events, reason) => {
    const each = (second: number) => (second < 5 ? good() : null)
    expect(summaryOf({ each, meta: { events } as Partial<SummaryMeta> }).reason).toMatch(reason)
  })
})

describe('summarize', () => {
  it.each([
    ['that threshold', 'failed', 'errors<1%'],
    ['a user', 'passed', undefined],
  ])('a run with a recovered threshold that was stopped by %s has the verdict %s', (_, verdict, stoppedBy) => {
    const task = { load: { rate: 100, duration: '10s' }, thresholds: ['errors<1%'] }
    const run = new RunAggregate(spec(task.load, task.thresholds), compileLoad(task.load))
    run.stop(2000)
    for (const second of [0, 1]) {
      run.add('a', sample(second, good()))
      run.closeSecond(second)
    }
    run.end(2000)
    const given = meta(task, [], {
      events: [{ atMs: 1000, kind: 'threshold-crossed', detail: { expression: 'errors<1%' } }],
    })
    given.run.spec.abortOnFail = true
    given.run.stoppedBy = stoppedBy
    expect(summarize(run, given)).toMatchObject({ verdict, thresholds: [{ ok: true }] })
  })

  it('works without the source of a large script, which is stored separately', () => {
    const script = { file: 'a.js', exec: 'default', modules: { 'a.js': ' '.repeat(70_000) }, files: {} }
    const light = lightSpec({ ...spec({ rate: 100, duration: '10s' }), script }, () => 'hash')
    const run = { id: 'R1', taskId: 'T1', taskName: 'shop', spec: light, startedAt: 1_700_000_000_000 }
    expect(summaryOf({ each: good, meta: { run } }).ledger.completed).toBe(1000)
  })

  it('counts a repeated request once, also after a change of the master and with nodes that do not report them', () => {
    const task = spec({ rate: 1, duration: '3s' })
    const resending = (second: number, resent?: number) => {
      const one = sample(second, { response: times(1, 4210) })
      return {
        ...one,
        tally: { ...one.tally, ...(resent === undefined ? {} : { requests: 2 + resent, resent, challenges: 1 }) },
      }
    }
    const before = new RunAggregate(task, compileLoad(task.load))
    before.add('a', resending(0, 2))
    before.add('b', resending(0))
    const after = RunAggregate.restore(task, compileLoad(task.load), before.serialize())
    after.add('a', resending(1, 3))
    after.end(3000)
    const nodes = ['a', 'b'].map((id) => ({ id, name: id, share: 0.5 }))
    expect(summarize(after, { ...meta({ load: task.load, thresholds: [] }, []), nodes })).toMatchObject({
      requests: { sent: 3, resent: 5, challenges: 2 },
      nodes: [{ requests: 2, repeats: 7 }, { requests: 1 }],
    })
    expect(summaryOf({ each: good }).requests).not.toHaveProperty('resent')
  })

  it('contains all values of a good run, with three digits and a balanced ledger', () => {
    const summary = summaryOf({
      thresholds: ['p99<200ms', 'errors<1%', 'rate>=95%'],
      each: good,
      meta: { complete: true },
    })
    expect(summary).toMatchObject({
      schema: 'stampede.summary/1',
      status: 'finished',
      verdict: 'passed',
      reason: 'All 3 thresholds are met.',
      imbalance: null,
      run: {
        id: 'R1',
        name: 'shop',
        target: 'http://127.0.0.1:8080/',
        method: 'GET',
        durationMs: 10_000,
        lane: 'http1',
        model: 'open',
        startedAt: '2023-11-14T22:13:20.000Z',
        endedAt: '2023-11-14T22:13:30.000Z',
      },
      ledger: { planned: 1000, started: 1000, dropped: 0, lost: 0, completed: 1000, failed: 0, cancelled: 0 },
      requests: { sent: 1000, succeeded: 1000, failed: 0 },
      rate: { target: 100 },
      responseTime: { unit: 'ms', min: 4.21, mean: 4.21, p50: 4.21, 'p99.9': 4.21, max: 4.21 },
      scheduleLag: { p99: 0.05 },
      phases: { dns: { p50: null } },
      statusCodes: { 200: 1000 },
      checks: [{ expression: 'status < 400', passed: 1000, failed: 0 }],
      health: { ok: true, problems: [] },
      nodes: [
        {
          id: 'a',
          name: 'desk',
          share: 1,
          started: 1000,
          completed: 1000,
          cpuPercent: 15,
          loopLagMsP99: 0.5,
          lostAtMs: null,
        },
      ],
    })
    expect(summary.thresholds.map(({ expression, ok }) => [expression, ok])).toEqual([
      ['p99<200ms', true],
      ['errors<1%', true],
      ['rate>=95%', true],
    ])
    expect(summary.rate.achieved).toBeCloseTo(100, 0)
    expect(JSON.parse(JSON.stringify(summary))).toEqual(summary)
  })

  it('names the failed threshold and the measured value', () => {
    const one = summaryOf({ thresholds: ['p99<4ms', 'errors<1%'], each: good })
    expect([one.verdict, one.reason]).toEqual(['failed', 'p99 was 4.21 ms, the threshold is p99<4ms.'])
    const two = summaryOf({ thresholds: ['p99<4ms', 'p50<4ms'], each: good })
    expect(two.reason).toBe('p99 was 4.21 ms, the threshold is p99<4ms; also failed: p50<4ms.')
    const share = summaryOf({
      thresholds: ['errors<1%'],
      each: () => ({ ...good(), errors: [{ kind: 'check', status: 503, message: '503', count: 10 }] }),
    })
    expect(share.reason).toBe('The error rate was 10%, the threshold is errors<1%.')
    const none = summaryOf({ thresholds: ['service.p99<1s'], each: () => ({ response: [], dropped: 100 }), seconds: 1 })
    expect(none.verdict).toBe('failed')
  })

  it('gives no verdict without thresholds', () => {
    expect(summaryOf({ each: good })).toMatchObject({
      verdict: 'no-thresholds',
      reason: 'Finished: p99 4.21 ms, 0% errors. No thresholds were set.',
    })
  })

  it.each([[[]], [['errors<1%']], [['p99<1ms']]])(
    'does not judge an aborted run by its thresholds %j',
    (thresholds) => {
      expect(summaryOf({ thresholds, each: good, seconds: 4, meta: { status: 'aborted' } })).toMatchObject({
        verdict: 'not-trustworthy',
        reason: 'The run was aborted at 00:04, because its process died or its nodes stopped responding.',
      })
    },
  )

  it('does not blame the target for a low rate if a saturated generator is allowed', () => {
    const each = (): Counts => ({ response: times(70, 4_000_000), dropped: 30 })
    const summary = summaryOf({ each, bad: [2, 3, 4, 5, 6, 7], meta: { allowSaturated: true } })
    expect(summary.health.ok).toBe(false)
    expect(endingText(summary)).toContain('Only 70 req/s of 100 req/s were handled. The generator fell behind')
  })

  it('names the target as the cause if it is slow and the generator is idle', () => {
    const slow = (): Counts => ({ response: times(70, 4_000_000), dropped: 30 })
    expect(summaryOf({ each: slow })).toMatchObject({
      verdict: 'no-thresholds',
      ending: { warnings: [{ text: 'The target handled only 70 req/s of 100 req/s; the generator was fast enough.' }] },
    })
    expect(endingText(summaryOf({ each: slow, thresholds: ['rate>=95%'] }))).toBe(
      'The achieved rate was 70%, the threshold is rate>=95%. The target handled only 70 req/s of 100 req/s; the generator was fast enough.',
    )
    expect(summaryOf({ each: slow, thresholds: ['errors<1%'] })).toMatchObject({
      verdict: 'passed',
      ending: { outcome: 'passed-with-warnings', warnings: [{ kind: 'rate-not-reached' }] },
    })
  })

  it('names a real error, and counts only started requests, if the target never responds', () => {
    const others = { kind: 'eof', status: 0, ...texts({ message: engineMessage('failure.others') }), count: 9 }
    const errors = [others, { kind: 'eof', status: 0, message: 'closed: session 7', count: 1 }]
    const each = (): Counts => ({ response: times(10, 200), dropped: 90, errors, statuses: {} })
    expect(summaryOf({ each }).reason).toBe('None of the 100 requests got a usable response: closed: session 7.')
  })

  it('gives a separate reason if the target never responds', () => {
    const refused = (): Counts => ({
      response: times(100, 200),
      errors: [{ kind: 'refused', status: 0, message: 'connect ECONNREFUSED 127.0.0.1:8080', count: 100 }],
      statuses: {},
    })
    const reason =
      'None of the 1,000 requests got a response: connect ECONNREFUSED 127.0.0.1:8080. Is the server running?'
    expect(summaryOf({ each: refused })).toMatchObject({ verdict: 'no-thresholds', reason })
    expect(summaryOf({ each: refused, thresholds: ['p99<1s'], bad: [1, 2] })).toMatchObject({
      verdict: 'failed',
      reason,
    })
    const ports = (): Counts => ({
      ...refused(),
      errors: [{ kind: 'ports-exhausted', status: 0, message: 'no local port left', count: 100 }],
    })
    expect(summaryOf({ each: ports, bad: [1, 2, 3] }).verdict).toBe('not-trustworthy')
  })

  it('says if no iteration was completed although there were responses, as in a short run of a long flow', () => {
    const open = (): Counts => ({ cancelled: 100, statuses: { 200: 300 } })
    expect(summaryOf({ each: open, thresholds: ['errors<1%'] })).toMatchObject({
      verdict: 'failed',
      reason:
        'No iteration was completed, so nothing was measured for the threshold errors<1%. Run the test for longer.',
    })
    expect(summaryOf({ each: open }).reason).not.toContain('got a response')
  })

  it('fails if the run was stopped by the error limit, unless the generator had problems', () => {
    const events: SummaryMeta['events'] = [{ atMs: 5000, kind: 'error-limit', detail: { errorRate: 0.62, limit: 0.5 } }]
    const reason = 'Stopped at 00:05: 62% of the requests in the last five seconds failed, more than the limit of 50%.'
    for (const thresholds of [[], ['p99<200ms']])
      expect(summaryOf({ thresholds, each: good, seconds: 5, meta: { events } })).toMatchObject({
        verdict: 'failed',
        reason,
      })
    expect(summaryOf({ each: good, seconds: 5, bad: [1, 2, 3], meta: { events } }).verdict).toBe('not-trustworthy')
    expect(
      summaryOf({
        thresholds: ['p99<4ms'],
        each: () => ({ ...good(), service: times(100, 1000), late: times(100, 3000) }),
        seconds: 5,
        meta: { events },
      }),
    ).toMatchObject({ verdict: 'failed', reason })
    const refused = (): Counts => ({
      response: times(100, 200),
      errors: [{ kind: 'refused', status: 0, message: 'connect ECONNREFUSED', count: 100 }],
      statuses: {},
    })
    expect(summaryOf({ each: refused, meta: { events } })).toMatchObject({
      verdict: 'failed',
      reason: 'None of the 1,000 requests got a response: connect ECONNREFUSED. Is the server running?',
    })
  })

  it('gives the reason if the run could not start', () => {
    const failed = summaryOf({
      each: () => null,
      seconds: 1,
      meta: { status: 'failed', failure: 'no node could resolve the name.' },
    })
    expect([failed.verdict, failed.reason]).toEqual([
      'no-thresholds',
      'The run could not be executed: no node could resolve the name.',
    ])
  })

  it('has no target rate in the closed model', () => {
    const summary = summaryOf({
      load: { connections: 5, duration: '10s' },
      each: () => ({ response: times(7, 700_000) }),
    })
    expect([summary.rate.target, summary.rate.achieved, summary.run.model]).toEqual([null, 7, 'closed'])
    expect(summary.reason).toBe('Finished: p99 700 ms, 0% errors. No thresholds were set.')
  })
})

describe('judgeLive', () => {
  const nodes = [{ id: 'a', name: 'desk', share: 1 }]
  const live = (
    thresholds: string[],
    load: LoadSpec,
    counts: (Counts | null)[],
    bad: number[] = [],
  ): [string, string] => {
    const run = new RunAggregate(spec(load, thresholds), compileLoad(load))
    counts.forEach((each, s) => {
      if (each !== null) run.add('a', sample(s, each, { problems: bad.includes(s) ? [cpu] : [], inFlight: 30 }))
      run.closeSecond(s)
    })
    const { sentence, tone } = judgeLive(run, { nodes, events: [] }, 12)
    return [sentence.key, tone]
  }
  const load = { rate: 100, duration: '10s' }

  it('returns the message for every state of a run', () => {
    expect(live([], load, [])).toEqual(['verdict.starting', 'pending'])
    expect(live([], { ...load, warmup: '5s' }, [good()])).toEqual(['verdict.warming-up', 'pending'])
    expect(live([], load, [good()])).toEqual(['live.running', 'plain'])
    expect(live(['p99<200ms'], load, [good()])).toEqual(['live.passing.one', 'ok'])
    expect(live(['p99<200ms', 'errors<1%'], load, [good()])).toEqual(['live.passing', 'ok'])
    expect(live(['p99<1ms'], load, [good()])).toEqual(['live.failing', 'bad'])
    expect(live(['p99<1ms'], load, [good(), good()], [0, 1])).toEqual(['live.generator', 'warn'])
    expect(
      live(['p99<20s'], load, [
        { response: times(60, 4_000), dropped: 40 },
        { response: times(60, 4_000), dropped: 40 },
      ]),
    ).toEqual(['live.bound', 'warn'])
    expect(
      live([], load, [
        {
          response: times(10, 100),
          dropped: 90,
          statuses: {},
          errors: [{ kind: 'refused', status: 0, message: 'refused', count: 10 }],
        },
      ]),
    ).toEqual(['live.unanswered', 'bad'])
    expect(live(['p99<1ms'], load, [good(), null])).toEqual(['live.lost', 'warn'])
    expect(live(['p99<1ms'], load, [good(), { response: times(140, 4_000) }])).toEqual(['live.overload', 'warn'])
  })
})

describe('virtual users whose machine sent nothing for a while', () => {
  function summaryWithout(missingSeconds, events = []) {
    const load = { connections: 10, duration: '40s' }
    const run = new RunAggregate(spec(load, ['p95<1s']), compileLoad(load))
    const points = Array.from({ length: 40 }, (_, second) => {
      const activeUsers = second < missingSeconds ? 0 : 10
      run.add('a', sample(second, { response: times(activeUsers, 4000) }, { activeUsers }))
      return run.closeSecond(second)
    })
    run.end(40_000)
    return summarize(run, meta({ load, thresholds: ['p95<1s'] }, points, { events }))
  }

  it('make the result not trustworthy if that was more than 5 % of the time', () => {
    expect(summaryWithout(1).verdict).toBe('passed')
    expect(summaryWithout(10)).toMatchObject({
      verdict: 'not-trustworthy',
      reason: expect.stringContaining('did not run for 25% of their time. A node was paused'),
    })
  })

  it('still count if a node that was declared lost wakes up and sends its last sample', () => {
    const load = { connections: 10, duration: '40s' }
    const run = new RunAggregate(spec(load), compileLoad(load))
    for (let second = 0; second < 20; second++) {
      run.add('a', sample(second, {}, { activeUsers: 5 }))
      run.closeSecond(second)
    }
    run.loseNode('b', 12_000)
    run.add('b', sample(0, {}, { last: true }))
    expect(run.missingUsers).toBe(0.5)
  })

  it('name the node that was lost', () => {
    const events = [{ atMs: 9000, kind: 'node-lost', detail: { node: 'far', share: 1 } }]
    expect(summaryWithout(10, events).reason).toContain(
      '25% of the time of the virtual users is missing, because far stopped responding.',
    )
  })
})

describe('random arrivals with a warm-up', () => {
  /** 1 s of warm-up and 3 s of load, with 400 arrivals in all. */
  function summaryWith(inWarmup, afterwards) {
    const load = { rate: 100, duration: '3s', warmup: '1s', arrivals: 'poisson' }
    const run = new RunAggregate(spec(load, ['p95<1s']), compileLoad(load))
    run.add('a', sample(0, {}, { warmup: tally({ response: times(inWarmup, 4000) }) }))
    for (const [i, count] of afterwards.entries()) run.add('a', sample(i + 1, { response: times(count, 4000) }))
    const points = [0, 1, 2, 3].map((second) => run.closeSecond(second))
    run.end(4000)
    return summarize(run, meta({ load, thresholds: ['p95<1s'] }, points, { complete: true }))
  }

  it('pass, however many of them happen to fall into the warm-up', () => {
    expect(summaryWith(88, [104, 100, 108])).toMatchObject({ verdict: 'passed', ledger: { planned: 312, lost: 0 } })
    expect(summaryWith(110, [90, 100, 100])).toMatchObject({ verdict: 'passed', ledger: { planned: 290, lost: 0 } })
  })

  it('count as lost only if they are missing after the warm-up', () => {
    expect(summaryWith(40, [100, 100, 100])).toMatchObject({ verdict: 'passed', ledger: { lost: 0 } })
    expect(summaryWith(105, [100, 35, 100])).toMatchObject({ verdict: 'not-trustworthy', ledger: { lost: 60 } })
  })
})
