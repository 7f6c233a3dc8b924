import { inEnglish } from '../../in-english.ts'
import { describe, expect, it } from 'vitest'
import { headerNameProblem, headerValueProblem } from '../../../../src/shared/task/request/header-rules.ts'

describe('header names', () => {
  it.each(['accept', 'X-Request-ID', 'host', 'x_y', 'a.b', '$x'])('can be %s', (name) => {
    expect(headerNameProblem(name)).toBeNull()
  })

  it.each([
    ['', 'no name', 'accept'],
    ['Foo Bar', 'cannot have spaces', 'Foo-Bar'],
    [' a', 'cannot have spaces', '"a"'],
    ['a:b', 'cannot contain ":"', 'letters'],
    ['a\r\nb', 'cannot have spaces', 'a-b'],
    ['a\0', 'cannot contain', 'letters'],
    ['ä', 'cannot contain "ä"', 'letters'],
    ['Content-Length', 'by hand', 'Content-Length is set automatically from the body; remove it.'],
    ['transfer-encoding', 'by hand', 'Remove it'],
    ['Connection', 'by hand', 'keepAlive'],
    ['Upgrade', 'by hand', 'http2'],
  ])('cannot be %j', (name, message, hint) => {
    expect(inEnglish(headerNameProblem(name))).toMatchObject({
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    })
  })
})

describe('header values', () => {
  it.each(['', 'a b', 'a\tb', 'é', 'Bearer x.y.z', '{}', '日本', '😀'])('can be %j', (value) => {
    expect(headerValueProblem(value)).toBeNull()
  })

  it.each([
    ['a\r\nX-Evil: 1', 'line break'],
    ['a\nb', 'line break'],
    ['a\0b', 'NUL'],
    ['a\x7f', 'control'],
    ['\ud800', 'half of a character'],
  ])('cannot be %j', (value, words) => {
    const problem = headerValueProblem(value)
    expect(`${problem?.message} ${problem?.hint}`).toContain(words)
  })
})
