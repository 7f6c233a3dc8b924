import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatExtraction, parseExtraction } from '../../../../src/shared/task/expressions/extraction.ts'

function canonical(text: string): string {
  const parsed = parseExtraction(text)
  if (!parsed.ok) throw new Error(parsed.problem.message)
  return formatExtraction(parsed.extraction)
}

function refusal(text: string): string {
  const parsed = parseExtraction(text)
  if (parsed.ok) throw new Error('accepted')
  return `${parsed.problem.message} ${parsed.problem.hint}`
}

describe('parseExtraction', () => {
  it.each([
    ['$.token', '$.token'],
    [" $['odd key'][0].id ", '$["odd key"][0].id'],
    ['body "token=(\\w+)"', 'body "token=(\\\\w+)"'],
    ["body matches 'id=(\\d+)'", 'body "id=(\\\\d+)"'],
    ['Header Location', 'header location'],
    ['header location "/orders/(\\d+)"', 'header location "/orders/(\\\\d+)"'],
    ['body "a" 2', 'body "a" 2'],
    [`body matches 'a "b"' LAST`, 'body "a \\"b\\"" last'],
    ['header link "<(.+?)>" last', 'header link "<(.+?)>" last'],
    ['$.items[*].id random', '$.items[*].id random'],
    ['$.items[*].id 1', '$.items[*].id'],
    ['body a 2', 'body "a 2"'],
    ['Input csrf_token', 'input csrf_token'],
    ['input "user[first name]" 2', 'input "user[first name]" 2'],
    ['META csrf-token last', 'meta csrf-token last'],
    ['cookie SID', 'cookie SID'],
    ['STATUS', 'status'],
    ['$..token', '$..token'],
    ["$..links[?@.rel=='self'].href 2", '$..links[?(@.rel == "self")].href 2'],
    ['$.a[?( @.n>=5&&@["b c"] )]..[0]', '$.a[?(@.n >= 5 && @["b c"])]..[0]'],
    [`$.token or 'none'`, '$.token or "none"'],
    ['$.token OR keep', '$.token or keep'],
    ['body "a" 2 decoded or keep', 'body "a" 2 decoded or keep'],
    ['cookie XSRF-TOKEN Decoded', 'cookie XSRF-TOKEN decoded'],
    [`body 'key="([^"]+)"' last decoded or ""`, 'body "key=\\"([^\\"]+)\\"" last decoded or ""'],
    ['header link "<(.+?)>" decoded', 'header link "<(.+?)>" decoded'],
    ['header location decoded', 'header location "decoded"'],
    ['body "id=(\\d+)" BEFORE "{{draw.title}}"', 'body "id=(\\\\d+)" before "{{draw.title}}"'],
    [`body 'id=(\\d+)' after "a \\"b\\"" decoded or ""`, 'body "id=(\\\\d+)" after "a \\"b\\"" decoded or ""'],
    ['body a decoded', 'body "a decoded"'],
    ['body "a or \'b\'" 2 or ""', 'body "a or \'b\'" 2 or ""'],
    ['cookie SID or "a \\"b\\""', 'cookie SID or "a \\"b\\""'],
  ])('accepts %s and returns its canonical form', (written, text) => {
    expect(canonical(written)).toBe(text)
    expect(canonical(text)).toBe(text)
  })

  it.each([
    ['', 'is empty'],
    ['jq .token', 'Known: $.path'],
    ['$.token == 1', 'unexpected text after the path $.token'],
    ['$..', 'not a valid JSON path'],
    ['$.token or none', 'unexpected text after'],
    ['body', 'body "token='],
    ['body "a', 'not closed'],
    ['body "(?=a)"', 'linear time'],
    ['header', 'header name'],
    ['header location: x', 'header name'],
    ['cookie', 'cookie name'],
    ['cookie a b', 'cookie name'],
    ['body "a" 0', 'Write a number from 1 to'],
    ['body "a" lst', '"lst" is not a valid way to choose'],
    ['$.a 20000', 'unexpected text after'],
    ['input', 'For example, write: input csrf_token'],
    ['meta a b c', 'For example, write: meta csrf-token'],
    ['input a third', 'last or random'],
    ['status 200', 'unexpected text after status'],
    ['x'.repeat(5000), 'longer than'],
  ])('refuses %s with a hint', (written, text) => {
    expect(refusal(written)).toContain(text)
  })

  it('never throws, and the canonical form is parsed to the same extraction', async () => {
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc
            .tuple(fc.constantFrom('body ', 'body "a" ', 'input ', 'header x ', 'cookie ', '$.', 'status'), fc.string())
            .map(([a, b]) => a + b),
        ),
        (text) => {
          const parsed = parseExtraction(text)
          if (parsed.ok)
            expect(canonical(formatExtraction(parsed.extraction))).toBe(formatExtraction(parsed.extraction))
        },
      ),
    )
  })
})
