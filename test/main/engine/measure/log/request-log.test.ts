import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { headerOf, LOG_FORMATS, type RequestLine } from '../../../../../src/main/engine/measure/log/formats.ts'
import { LogMasking } from '../../../../../src/main/engine/measure/log/log-masking.ts'
import { loggedSink } from '../../../../../src/main/engine/measure/log/logged-sink.ts'
import { RequestLog } from '../../../../../src/main/engine/measure/log/request-log.ts'
import { scrubberOfValues } from '../../../../../src/main/engine/request/scrubber.ts'
import type { LaneSink } from '../../../../../src/main/engine/transport/common/lane.ts'
import { parseCsv } from '../../../../../src/shared/csv.ts'

let lines: RequestLine[]
let log: RequestLog
let sink: LaneSink

beforeEach(() => {
  vi.useFakeTimers({ now: new Date('2026-01-31T12:00:00Z') })
  lines = []
  const write = (text: string): void =>
    void lines.push(
      ...text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as RequestLine),
    )
  log = new RequestLog(
    { settings: { format: 'jsonl', failedOnly: false, run: 'r', scenario: null }, write },
    (text) => text,
  )
  const recorder = new Proxy({}, { get: () => () => {} }) as LaneSink
  sink = loggedSink(recorder, log, { describe: (request, n) => (request.iteration = n) })
})
afterEach(() => void vi.useRealTimers())

test('a line has the phases and sizes of its request, and is passed on while the run goes on', () => {
  sink.connected(1, 2, NaN)
  sink.sent(1000, 1004, 70, 1)
  sink.done(1000, 1004, 1024, 1030.5, 200, 900, null, null, 1)
  vi.advanceTimersByTime(500)
  expect(lines).toMatchObject([
    {
      time: '2026-01-31T12:00:01.004Z',
      total_ms: 30.5,
      blocked_ms: 4,
      dns_ms: 1,
      connect_ms: 2,
      tls_ms: null,
      waiting_ms: 20,
      receiving_ms: 6.5,
      bytes_sent: 70,
      bytes_received: 900,
    },
  ])
  const [header, row] = parseCsv(LOG_FORMATS.csv.header + LOG_FORMATS.csv.write(lines[0]!), ',').rows
  expect(header!.slice(0, -6)).toEqual(Object.keys(lines[0]!))
  expect(row).toEqual(header!.map((name) => String(lines[0]![name as keyof RequestLine] ?? '')))
})

test('the line of an answer has its figures, in CSV after the node', () => {
  const answer = { firstText: 300, tokenGap: 20, textGap: 25, tokensPerSecond: 50, tokens: 9, promptTokens: null }
  const recorder = { sent() {}, done() {}, detailsOf: () => ({ answer }) } as unknown as LaneSink
  sink = loggedSink(recorder, log, { describe() {} })
  sink.sent(1, 1, 70, 1)
  sink.done(1, 1, 2, 500, 200, 900, null, null, 1)
  log.close()
  const [header, row] = parseCsv(headerOf('csv', true) + LOG_FORMATS.csv.write(lines[0]!, 'w1'), ',').rows
  expect(
    header!
      .map((name, i) => `${name}=${row![i]}`)
      .slice(-7)
      .join(' '),
  ).toBe('node=w1 first_text_ms=300 token_gap_ms=20 text_gap_ms=25 tokens_per_second=50 tokens=9 prompt_tokens=')
})

test('cancelled and unfinished requests and those without a connection get one line, dropped ones none', () => {
  sink.sent(1, 1, 70, 1)
  sink.sent(1, 1, 70, 2)
  sink.cancelled(1, 1, 1)
  sink.failed(1, 0, 5, 'refused', 'refused', 0, 3)
  sink.dropped(1, 4)
  log.close()
  expect(lines).toMatchObject([
    { iteration: 1, error_kind: 'cancelled' },
    { iteration: 3, error_kind: 'refused', bytes_sent: 0, blocked_ms: 4, waiting_ms: null },
    { iteration: 2, error_kind: 'cancelled' },
  ])
})

test('in CSV, an error stays on one line and is no formula', () => {
  sink.failed(1, 0, 5, 'other', '=A1\r\n"b"', 0, 1)
  log.close()
  expect(LOG_FORMATS.csv.write(lines[0]!)).toMatch(/,other,"'=A1 ""b""",{6}\n$/)
})

test.each(['open%20sesame%2F1', 'open+sesame%2f1', ...['', 'a', 'ab'].map((before) => btoa(`${before}open sesame/1`))])(
  'a secret of an iteration is masked in the spelling %s',
  (spelling) => {
    expect(new LogMasking((text) => text).url(`http://a/${spelling}`, ['open sesame/1'])).toMatch(/a\/.{0,3}•••.{0,3}$/)
  },
)

test('masks a secret that spans the path and a secret parameter', () => {
  const masking = new LogMasking(scrubberOfValues(['hooks/T0123abc?sig=456def']))
  expect(masking.url('http://shop.test/hooks/T0123abc?sig=456def&token=x', [])).not.toMatch(/T0123abc|456def|=x/)
})
