import { expect, test } from 'vitest'
import { LiveTracing } from '../../../../../src/main/engine/measure/tracing/live-tracing.ts'
import { parseServerTiming } from '../../../../../src/main/engine/measure/tracing/server-timing.ts'
import { ExchangeDetails } from '../../../../../src/main/engine/transport/common/exchange-details.ts'
import { Tracer, traceIn } from '../../../../../src/main/engine/transport/common/traceparent.ts'
import { Http1Parser, type ParserHandler } from '../../../../../src/main/engine/transport/http1/http1-parser.ts'
import { bytesToJson } from '../../../../../src/shared/bytes-json.ts'
import { RunAggregate } from '../../../../../src/shared/results/counting/aggregate.ts'
import { timingsIn, timingsOfPoint } from '../../../../../src/shared/results/counting/totals/server-timings.ts'
import { traceUrl } from '../../../../../src/shared/tables/tracing-tables.ts'
import { compileLoad } from '../../../../../src/shared/task/load/load.ts'
import { sample, spec, tally } from '../../../../shared/samples.ts'

const GET = 'GET / HTTP/1.1\r\nHost: a\r\n\r\n'

function record(tracing: LiveTracing, ms: number, { step = 0, timing = '', message = GET } = {}): void {
  const details = new ExchangeDetails()
  details.set(null, message, timing)
  const times = { atMs: 0, dueAt: 100, sentAt: 101, headAt: 98 + ms, endedAt: 100 + ms }
  const request = { ...times, status: 200, failed: false, written: { method: 'GET', url: 'http://a/' }, secrets: [] }
  if (tracing.record(step, `s${step}`, ms, details)) tracing.keep(step, `s${step}`, details, request)
}

const timesIn = (tracing: LiveTracing): number[] | undefined =>
  tracing.drain().tracing?.slowest.map(({ responseTimeMs }) => responseTimeMs)

test.each([
  ['miss, db;dur=53.5', [{ name: 'miss' }, { name: 'db', ms: 53.5 }]],
  [' a ;\tDUR = "2" ; x=y; desc="b, \\"c\\";dur=9"', [{ name: 'a', ms: 2, description: 'b, "c";dur=9' }]],
  ['a;dur=1;dur=2, b;dur;dur=2', [{ name: 'a', ms: 1 }, { name: 'b' }]],
  ['a;dur=-1,b;dur=x,c;dur=1e99', [{ name: 'a' }, { name: 'b' }, { name: 'c' }]],
  [',,;dur=1,<b>, a junk "x,y";dur=0', [{ name: 'a', ms: 0 }]],
  ['a;desc="open', [{ name: 'a', description: 'open' }]],
])('Server-Timing %s is parsed', (text, entries) => {
  expect(parseServerTiming(text)).toEqual(entries)
})

test('HTTP/1.1 joins repeated, folded and trailing fields wherever the response is split, but not interim ones', () => {
  const bytes = Buffer.from(
    'HTTP/1.1 103 x\r\nServer-Timing: early\r\n\r\nHTTP/1.1 200 OK\r\nSERVER-TIMING: a,\r\n b\r\nServer-Timing: c\r\n' +
      'Transfer-Encoding: chunked\r\n\r\n0\r\nServer-Timing: d\r\n\r\n',
  )
  const parser = new Http1Parser(new Proxy({}, { get: () => () => false }) as ParserHandler, false)
  for (let at = 0; at < bytes.length; at++) {
    parser.push(bytes, 0, at)
    parser.push(bytes, at, bytes.length)
    expect(parseServerTiming(parser.serverTiming).map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd'])
  }
})

test('each request gets another trace, also if its body looks like the header', () => {
  const tracer = new Tracer(1)
  const ids = Array.from({ length: 1000 }, () => traceIn(tracer.addToMessage(`${GET}\r\ntraceparent: x`)).traceId)
  expect(new Set(ids).size).toBe(1000)
})

test('a thread reports a request once, and only if it is among the five slowest of its step so far', () => {
  const tracing = new LiveTracing()
  for (const ms of [30, 10, 70, 50, 20, 60, 40]) record(tracing, ms)
  expect(timesIn(tracing)).toEqual([70, 60, 50, 40, 30])
  for (const ms of [25, 55]) record(tracing, ms)
  record(tracing, 5, { step: 3 })
  expect(timesIn(tracing)).toEqual([55, 5])
  expect(tracing.drain()).toEqual({})
})

test('slower requests that are not sampled do not displace the sampled ones', () => {
  const tracing = new LiveTracing()
  for (let ms = 91; ms < 100; ms++) record(tracing, ms, { message: new Tracer(0).addToMessage(GET) })
  record(tracing, 10, { message: new Tracer(1).addToMessage(GET) })
  expect(timesIn(tracing)).toEqual([99, 98, 97, 96, 95, 10])
})

test('1,000 steps with ever new names give a small sample, whose second still counts all responses', () => {
  const live = new LiveTracing()
  for (let i = 0; i < 3000; i++)
    record(live, 10 + i, { step: i % 1000, timing: `db;dur=2, q${i}${'x'.repeat(99)};dur=1` })
  const { tracing } = live.drain()
  expect(new Set(tracing!.slowest.map(({ step }) => step)).size).toBe(250)
  expect(bytesToJson(tracing).length).toBeLessThan(150_000)
  const { serverTiming } = timingsOfPoint(timingsIn(tracing))
  expect([serverTiming!.length, serverTiming![0]]).toEqual([12, { name: 'db', count: 3000, mean: 2, max: 2 }])
})

test('the results of nodes are merged, also if the master changes within a second', () => {
  const task = spec({ rate: 10, duration: '2s' }, [])
  const add = (run: RunAggregate, node: string, times: number[]): void => {
    const live = new LiveTracing()
    for (const ms of times) record(live, ms, { timing: `db;dur=${ms - 1}, db;dur=1` })
    run.add(node, sample(0, {}, { tally: { ...tally(), ...live.drain() } }))
  }
  const first = new RunAggregate(task, compileLoad(task.load))
  add(first, 'a', [10, 20, 30, 60])
  const next = RunAggregate.restore(task, first.load, first.serialize())
  add(next, 'b', [40, 50])
  add(next, 'older', [])
  expect(next.closeSecond(0).serverTiming).toEqual([{ name: 'db', count: 6, mean: 35, max: 60 }])
  expect(next.sums.total.tracing.result().tracing).toMatchObject({
    serverTiming: [{ step: 's0', name: 'db', count: 6, p50: 30, p99: 60 }],
    slowest: [60, 50, 40, 30, 20].map((ms) => ({ phases: { blocked: 1, waiting: ms - 3, receiving: 2 } })),
  })
})

test('only http and https addresses with a valid id become links', () => {
  const id = 'ab'.repeat(16)
  expect(traceUrl('https://t.example/{traceId}?q={traceId}', id)).toBe(`https://t.example/${id}?q=${id}`)
  for (const link of ['javascript:a("{traceId}")', 'file:///{traceId}', '/{traceId}'])
    expect(traceUrl(link, id)).toBeUndefined()
  expect(traceUrl('https://t.example/{traceId}', '../x')).toBeUndefined()
})

test('the sum of a Server-Timing header that was cut is marked', () => {
  const live = new LiveTracing()
  for (const queries of [63, 100]) live.record(0, '', 1, { serverTiming: 'db;dur=1,'.repeat(queries) })
  expect(JSON.stringify(live.drain()).match(/"db[^"]*"/g)).toEqual(['"db"', '"db (first 64)"'])
})

test('names after the twelfth of a step share a row', () => {
  const live = new LiveTracing()
  const serverTiming = Array.from({ length: 12 }, (_, i) => `m${i};dur=1`).join() + ',db;dur=900,mail;dur=100'
  live.record(0, '', 1, { serverTiming })
  expect(timingsIn(live.drain().tracing).slice(12)).toEqual([
    { name: 'other metrics', count: 1, mean: 1000, max: 1000 },
  ])
})

test('the mark of a header that was cut stays on a long name and on the row of other metrics', () => {
  const live = new LiveTracing()
  const serverTiming = Array.from({ length: 100 }, (_, i) => `m${i}${'x'.repeat(60)};dur=1`).join()
  live.record(0, '', 1, { serverTiming })
  const names = timingsIn(live.drain().tracing).map(({ name }) => name)
  expect(names.slice(12)).toEqual(['other metrics (first 64)'])
  expect(names.filter((name) => name.length > 48 || !name.endsWith(' (first 64)'))).toEqual([])
})
