import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { Recorder } from '../../../../src/main/engine/measure/recorder.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'
import { Histogram } from '../../../../src/shared/results/histogram.ts'
import type { Tally } from '../../../../src/shared/results/sample.ts'

function create(expressions: string[] = [], warmupMs = 0): Recorder {
  const recorder = new Recorder({
    checks: new Checks(checksOf({ checks: expressions })),
    method: 'GET',
    url: 'http://a.example/',
    warmupMs,
  })
  recorder.begin(0)
  return recorder
}

/** Records a request that was sent 2 ms late and took 10 ms. */
function exchange(recorder: Recorder, dueAt: number, status = 200): void {
  recorder.planned(dueAt, dueAt)
  recorder.sent(dueAt, dueAt + 2, 100)
  const kept = recorder.wantsContent(status)
  recorder.done(
    dueAt,
    dueAt + 2,
    dueAt + 7,
    dueAt + 12,
    status,
    300,
    kept ? Buffer.from(`HTTP/1.1 ${status} X\r\nSet-Cookie: a=1\r\n\r\n`) : null,
    kept ? Buffer.from('sorry') : null,
    0,
  )
}

const max = (bytes: Uint8Array): number | null => Histogram.decode(bytes).max

describe('Recorder', () => {
  it('measures the response time from the due time and the service time from the send time', () => {
    const recorder = create()
    exchange(recorder, 100)
    const { tally } = recorder.drain()
    expect([tally.response, tally.service, tally.lag, tally.firstByte].map(max)).toEqual([12_000, 10_000, 2000, 5000])
    expect(tally).toMatchObject({
      planned: 1,
      started: 1,
      completed: 1,
      failed: 0,
      requests: 1,
      bytesSent: 100,
      bytesReceived: 300,
      statuses: { 200: 1 },
      checks: [{ passed: 1, failed: 0 }],
    })
  })

  it('shows a compressed body as text in the error sample', () => {
    const recorder = create(['header x-none exists'])
    recorder.planned(100, 100)
    recorder.sent(100, 102, 100)
    recorder.done(
      100,
      102,
      107,
      112,
      500,
      300,
      Buffer.from('HTTP/1.1 500 X\r\nContent-Encoding: gzip\r\n'),
      gzipSync('sorry'),
      0,
    )
    expect(recorder.drain().errorSamples).toMatchObject([{ status: 500, body: 'sorry' }])
  })

  it('fails a response that does not match its Content-Encoding when a check reads the body', () => {
    const recorder = create(['body contains "x"'])
    for (const status of [200, 500]) {
      recorder.planned(100, 100)
      recorder.sent(100, 102, 100)
      recorder.done(
        100,
        102,
        107,
        112,
        status,
        300,
        Buffer.from(`HTTP/1.1 ${status} X\r\nContent-Encoding: gzip\r\n`),
        Buffer.from('plain'),
        0,
      )
    }
    const { tally } = recorder.drain()
    expect(tally).toMatchObject({
      completed: 2,
      failed: 2,
      errors: [
        { kind: 'protocol', message: expect.stringContaining('the body is not gzip') },
        { kind: 'check', status: 500 },
      ],
    })
    expect(recorder.outstanding).toBe(0)
  })

  it('starts every second with empty counts', () => {
    const recorder = create()
    exchange(recorder, 100)
    recorder.drain()
    const { tally, warmup, errorSamples } = recorder.drain()
    expect(tally).toMatchObject({
      planned: 0,
      started: 0,
      completed: 0,
      bytesSent: 0,
      statuses: {},
      errors: [],
      checks: [{ passed: 0, failed: 0 }],
    })
    expect(tally.response).toHaveLength(0)
    expect([warmup, errorSamples]).toEqual([null, []])
  })

  it('counts arrivals that were due in the warm-up separately', () => {
    const recorder = create([], 1000)
    exchange(recorder, 995)
    exchange(recorder, 1005)
    const { tally, warmup } = recorder.drain()
    expect([tally.completed, warmup?.completed]).toEqual([1, 1])
    expect(recorder.drain().warmup).toBeNull()
  })

  it('counts an error status as a completed but failed iteration', () => {
    const recorder = create()
    exchange(recorder, 100, 503)
    const { tally, errorSamples } = recorder.drain()
    expect(tally).toMatchObject({
      completed: 1,
      failed: 1,
      statuses: { 503: 1 },
      errors: [{ kind: 'check', status: 503, message: '503 Service Unavailable', count: 1 }],
    })
    expect(max(tally.response)).toBe(12_000)
    expect(errorSamples[0]).toMatchObject({
      kind: 'check',
      status: 503,
      method: 'GET',
      url: 'http://a.example/',
      body: 'sorry',
      responseTimeMs: 12,
      atMs: 112,
    })
    expect(errorSamples[0]?.head).toContain('Set-Cookie: •••')
  })

  it('asks for the content of failed responses only until it has read enough for the moment', () => {
    const recorder = create()
    for (let i = 0; i < 1000; i++) exchange(recorder, 0, 503)
    expect(recorder.wantsContent(503)).toBe(false)
    expect(recorder.wantsContent(502)).toBe(true)
    expect(recorder.wantsContent(200)).toBe(false)
    expect(recorder.drain().errorSamples).toHaveLength(1)
    expect(create(['body contains "x"']).wantsContent(200)).toBe(true)
  })

  it('counts an iteration without a connection as started and failed', () => {
    const recorder = create()
    recorder.planned(5, 5)
    recorder.failed(5, 0, 6, 'refused', 'connect ECONNREFUSED', 0)
    const { tally } = recorder.drain()
    expect(tally).toMatchObject({ planned: 1, started: 1, completed: 1, failed: 1, requests: 0 })
    expect(tally.response).toHaveLength(0)
  })

  it('counts redirects as requests, not as iterations', () => {
    const recorder = create()
    recorder.planned(5, 5)
    recorder.sent(5, 6, 100)
    recorder.redirected(90, 'http://a.example')
    expect(recorder.drain().tally).toMatchObject({ started: 1, requests: 2, bytesSent: 190 })
  })

  it('counts requests that are sent again, in total and separately', () => {
    const recorder = create()
    recorder.planned(5, 5)
    recorder.sent(5, 6, 100)
    recorder.resent(5, 100)
    expect(recorder.drain().tally).toMatchObject({ started: 1, requests: 2, resent: 1, bytesSent: 200 })
    expect(recorder.drain().tally).not.toHaveProperty('resent')
  })

  it('records only the connection phases that took place', () => {
    const recorder = create()
    recorder.connected(NaN, 1.5, NaN)
    const { tally } = recorder.drain()
    expect(max(tally.connect)).toBe(1500)
    expect([tally.dns.length, tally.tls.length]).toEqual([0, 0])
  })

  it('keeps the counts of iterations in balance, whatever their outcomes', async () => {
    const outcome = fc.constantFrom('done', 'bad', 'failed', 'unsent', 'cancelled', 'dropped', 'refused')
    await fc.assert(
      fc.property(fc.array(fc.tuple(outcome, fc.integer({ min: 0, max: 3000 }), fc.boolean())), (outcomes) => {
        const recorder = create([], 1000)
        const tallies: Tally[] = []
        const take = (): void => {
          const { tally, warmup } = recorder.drain()
          tallies.push(tally, ...(warmup === null ? [] : [warmup]))
        }
        for (const [what, dueAt, border] of outcomes) {
          recorder.planned(dueAt, dueAt)
          if (what !== 'unsent' && what !== 'dropped' && what !== 'refused') recorder.sent(dueAt, dueAt + 1, 1)
          if (border) take()
          if (what === 'done' || what === 'bad')
            recorder.done(dueAt, dueAt + 1, dueAt + 2, dueAt + 3, what === 'done' ? 200 : 500, 1, null, null, 0)
          else if (what === 'failed') recorder.failed(dueAt, dueAt + 1, dueAt + 2, 'reset', 'reset', 0)
          else if (what === 'unsent') recorder.failed(dueAt, 0, dueAt + 2, 'refused', 'refused', 0)
          else if (what === 'cancelled') recorder.cancelled(dueAt, dueAt + 1)
          else recorder.dropped(dueAt)
        }
        take()
        const sum = (count: (tally: Tally) => number): number =>
          tallies.reduce((total, tally) => total + count(tally), 0)
        expect(sum((t) => t.planned)).toBe(outcomes.length)
        expect(sum((t) => t.planned)).toBe(sum((t) => t.started + t.dropped))
        expect(sum((t) => t.started)).toBe(sum((t) => t.completed + t.cancelled))
        expect(recorder.outstanding).toBe(0)
      }),
    )
  })
})

it('reports a request of the warm-up in its second, while its iteration goes on', () => {
  const recorder = create([], 1000)
  recorder.sentFurther(500, 3900, 100)
  expect(recorder.drain().warmup?.requests).toBe(1)
  recorder.tallyFor(500).response.record(200_000)
  expect(max(recorder.drain().warmup!.response)).toBe(200_000)
  recorder.tallyFor(500).errors.count('timeout', 0, 'no response')
  expect(recorder.drain().warmup?.errors).toHaveLength(1)
  expect(recorder.drain().warmup).toBeNull()
})
