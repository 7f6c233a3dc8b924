import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  supportedExpectations,
  formatExpectation,
  supportsExpectation,
  parseExpectation,
} from '../../../../src/shared/task/expressions/expect.ts'
import type { Expectation } from '../../../../src/shared/task/expressions/expect.ts'

describe('parseExpectation', () => {
  it.each<[string, Expectation, string]>([
    ['any', { answer: 'any' }, 'any'],
    [' None ', { answer: 'none' }, 'none'],
    ['ECHO', { answer: 'echo' }, 'echo'],
    ['pong', { answer: 'pong' }, 'pong'],
    ['bytes 7', { answer: 'bytes', count: 7 }, 'bytes 7'],
    ['until "\\r\\n"', { answer: 'until', text: '\r\n' }, 'until "\\r\\n"'],
    ['until END', { answer: 'until', text: 'END' }, 'until "END"'],
    ['contains "id"', { answer: 'contains', text: 'id' }, 'contains "id"'],
    ['contains a b', { answer: 'contains', text: 'a b' }, 'contains "a b"'],
    ['matches "^OK \\\\d+$"', { answer: 'matches', text: '^OK \\d+$' }, 'matches "^OK \\\\d+$"'],
    ['matches ^OK', { answer: 'matches', text: '^OK' }, 'matches "^OK"'],
  ])('accepts %s', (written, expectation, canonical) => {
    expect(parseExpectation(written)).toEqual({ ok: true, expectation })
    expect(formatExpectation(expectation)).toBe(canonical)
  })

  it.each([
    ['', 'is not a valid expectation.', 'Known: any'],
    ['ecco', 'is not a valid expectation.', 'Did you mean "echo"?'],
    ['echo please', 'unexpected text after echo.', 'Write: echo'],
    ['bytes', 'is not a valid number of bytes', 'bytes 7'],
    ['bytes 0', 'is not a valid number of bytes', 'bytes 7'],
    ['bytes 1.5', 'is not a valid number of bytes', 'bytes 7'],
    ['bytes 99999999', 'is not a valid number of bytes', 'bytes 7'],
    ['until', 'needs text to look for', 'until "'],
    ['until ""', 'needs text to look for', 'until "'],
    ['until "a', 'not closed', 'until "'],
    ['contains "a" b', 'not closed', 'contains "'],
    ['matches "("', 'is not a valid regular expression.', 'matches "'],
    ['matches "(?=a)"', 'uses lookaround or a back reference, which can take unlimited time.', '(?='],
    ['matches "(?<!a)b"', 'uses lookaround or a back reference, which can take unlimited time.', '(?='],
    ['matches "(a)\\\\1"', 'uses lookaround or a back reference, which can take unlimited time.', '\\1'],
    [`matches ${'x'.repeat(5000)}`, 'longer than', 'shorter'],
  ])('refuses %j', (written, message, hint) => {
    expect(parseExpectation(written)).toMatchObject({
      ok: false,
      problem: { message: expect.stringContaining(message), hint: expect.stringContaining(hint) },
    })
  })

  it('never throws, and the canonical form is parsed to the same expectation', async () => {
    const words = fc.constantFrom('any', 'none', 'bytes', 'until', 'contains', 'matches', 'x')
    await fc.assert(
      fc.property(words, fc.string({ maxLength: 30 }), (word, rest) => {
        const parsed = parseExpectation(`${word} ${rest}`)
        if (!parsed.ok) return
        const canonical = formatExpectation(parsed.expectation)
        expect(parseExpectation(canonical)).toEqual(parsed)
        expect(formatExpectation(parsed.expectation)).toBe(canonical)
      }),
    )
  })

  it('depends on the protocol', () => {
    expect(supportsExpectation('websocket', { answer: 'pong' })).toBe(true)
    expect(supportsExpectation('tcp', { answer: 'pong' })).toBe(false)
    expect(supportsExpectation('websocket', { answer: 'bytes', count: 1 })).toBe(false)
    expect(supportedExpectations('tcp')).toBe('any, none, echo, until "\\r\\n", bytes 7, matches "^OK"')
  })
})
