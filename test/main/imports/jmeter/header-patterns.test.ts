import { expect, it } from 'vitest'
import { compileExtractors } from '../../../../src/main/engine/iteration/extraction/extractor.ts'
import { JsonReader } from '../../../../src/main/engine/json/json-reader.ts'
import { rulesOf } from '../../../../src/main/imports/jmeter/elements/extractor-rules.ts'
import { elementWith } from '../../../../src/main/imports/jmeter/document/plan.ts'
import type { PlanValues } from '../../../../src/main/imports/jmeter/variables/values.ts'

const HEAD = 'HTTP/1.1 200 OK\nX-Session: s1\nX-Auth-Token: a b\nSet-Cookie: id=7\nLocation: /a/42\n'
const values = { fixed: (text: string) => text, number: () => 1 } as unknown as PlanValues

function extractionOf(regex: string): string | null {
  const element = elementWith('RegexExtractor', { 'RegexExtractor.useHeaders': 'true', 'RegexExtractor.regex': regex })
  return rulesOf(element, values)[0]!.write(null, '')
}

it.each([
  /X-Session: (.+?)\s/,
  /X-Session: (.+?)\n/,
  /X-Session: (.*)\r?\n/,
  /X-Session:\s+(.+?)\s+/,
  /X-Session: ?(.+?)[\r\n]/,
  /\nX-Session: (.+)/,
  /Token: (.+?)\s/,
  /Token: (.+)\s/,
  /id=(.+?)[;\s]/,
  /id=(.+?)(?:\n|;)/,
  /id=([^;\s]+)/,
  /a\/(\d+)\D/,
])('%s finds what it finds in the text of all headers', (pattern) => {
  const [extractor] = compileExtractors({ it: extractionOf(pattern.source)! }, 'extract', new JsonReader())
  const head = Buffer.from(HEAD.replaceAll('\n', '\r\n'))
  const response = { status: 200, head, body: null, bytesReceived: 0, responseTimeMs: 1 }
  expect(extractor!.find(response, null, 1)).toBe(pattern.exec(HEAD)![1])
})

it.each([/id=(.+)\nLocation/, /id=(.+)\sLocation:/, /HTTP\/1.1 (\d+)/])(
  '%s cannot be found in one header',
  ({ source }) => {
    expect(extractionOf(source)).toBeNull()
  },
)
