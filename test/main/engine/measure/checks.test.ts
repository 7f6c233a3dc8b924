import { describe, expect, it } from 'vitest'
import type { Exchange, CheckFailure } from '../../../../src/main/engine/measure/checks.ts'
import { Checks } from '../../../../src/main/engine/measure/checks.ts'
import { checksOf } from '../../../../src/shared/task/expressions/check.ts'

const HEAD = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nX-Two: a\r\nx-two: b\r\n\r\n'

function judge(
  expressions: string[],
  exchange: Partial<Exchange> = {},
): { failure: CheckFailure | null; passed: number[]; failed: number[] } {
  const checks = new Checks(checksOf({ checks: expressions }))
  const passed = new Float64Array(checks.count)
  const failed = new Float64Array(checks.count)
  const given: Exchange = {
    status: 200,
    head: Buffer.from(HEAD),
    body: Buffer.from('{"ok":true}'),
    bytesReceived: HEAD.length + 11,
    responseTimeMs: 12,
    ...exchange,
  }
  return { failure: checks.judge(given, passed, failed), passed: [...passed], failed: [...failed] }
}

describe('Checks', () => {
  it('fails a status of 400 or above when no check tests the status', () => {
    expect(judge([]).failure).toBeNull()
    expect(judge([], { status: 503 }).failure).toEqual({
      status: 503,
      message: '503 Service Unavailable',
      isUntested: true,
    })
    expect(judge([], { status: 499 }).failure).toEqual({ status: 499, message: '499', isUntested: true })
    expect(judge(['status in 200-299,503'], { status: 503 }).failure).toBeNull()
  })

  it('knows from the status alone whether the response will fail', () => {
    const checks = new Checks(checksOf({ checks: ['status in 2xx', 'status != 204'] }))
    expect([200, 204, 302].map((status) => checks.refusesStatus(status))).toEqual([false, true, true])
  })

  it.each([
    ['body contains "ok"', true],
    ['body contains "no"', false],
    ['body not contains "no"', true],
    ['body == "{\\"ok\\":true}"', true],
    ['body != "x"', true],
    ['header content-type contains "json"', true],
    ['header x-two == "b"', true],
    ['header x-two == "c"', false],
    ['header etag exists', false],
    ['header * contains "json"', true],
    ['header * matches "(?i)^x-two: b$"', true],
    ['header * contains "gzip"', false],
    ['header etag not exists', true],
    ['header etag != "x"', true],
    ['header etag contains "x"', false],
    ['size == 11b', true],
    ['size > 1kb', false],
    ['duration < 500ms', true],
    ['duration < 10ms', false],
  ])('evaluates %s as %s', (expression, holds) => {
    const { failure, passed, failed } = judge([expression])
    expect(failure === null).toBe(holds)
    expect([passed[0], failed[0]]).toEqual(holds ? [1, 0] : [0, 1])
  })

  it.each([
    ['$.id == 9007199254740993', true],
    ['$.id == 9007199254740992', false],
    ['$.id != 9007199254740992', true],
    ['$.id > 9007199254740992', true],
    ['$..id == 9007199254740993', true],
    ['$.text == 9007199254740993', false],
  ])('compares all digits of a long integer: %s is %s', (expression, passes) => {
    const body = Buffer.from('{"id":9007199254740993,"text":"9007199254740993"}')
    expect(judge([expression], { body }).passed[0]).toBe(passes ? 1 : 0)
  })

  it('reports the first failed check, but a refused status before all others', () => {
    expect(judge(['body contains "no"', 'duration < 1ms']).failure).toEqual({
      status: 0,
      message: 'body contains "no"',
    })
    expect(judge(['body contains "no"'], { status: 500 }).failure).toEqual({
      status: 500,
      message: '500 Internal Server Error',
    })
  })

  it('counts every check, also after a failed one', () => {
    expect(judge(['body contains "no"', 'body contains "ok"'])).toMatchObject({ passed: [0, 1, 1], failed: [1, 0, 0] })
  })

  it('needs the response content only when a check reads it', () => {
    expect(new Checks(checksOf({ checks: ['status == 200', 'duration < 1s'] })).needsContent).toBe(false)
    expect(new Checks(checksOf({ checks: ['header etag exists'] })).needsContent).toBe(true)
    expect(new Checks(checksOf({ checks: ['size < 10kb'] })).needsContent).toBe(true)
  })

  it('uses the received bytes as the size when the collected body was cut', () => {
    expect(judge(['size > 2mb'], { body: Buffer.alloc(1_048_576), bytesReceived: 3_000_000 }).failure).toBeNull()
  })
})
