import { expect, it } from 'vitest'
import { FileCache } from '../../../../../src/main/engine/iteration/pages/file-cache.ts'

const NOW = Date.parse('Thu, 01 Oct 2026 12:00:00 GMT')
const DATE = 'Date: Thu, 01 Oct 2026 12:00:00 GMT'

/**
 * Returns how many seconds a file with these headers stays fresh, and the conditional headers that revalidate it.
 * Undefined if the file is not cached.
 */
function cached(...fields: string[]): { seconds: number; conditions: string[] } | undefined {
  const cache = new FileCache()
  cache.store('http://a.test/x', ['HTTP/1.1 200 OK', DATE, ...fields, ''].join('\r\n'), [], NOW)
  const file = cache.find('http://a.test/x')
  return file && { seconds: (file.freshUntil - NOW) / 1000, conditions: file.conditions.map((one) => one.join(': ')) }
}

it.each<[string[], ReturnType<typeof cached>]>([
  [['Cache-Control: public, max-age=60'], { seconds: 60, conditions: [] }],
  [['Cache-Control: max-age=60', 'Age: 20', 'ETag: "a"'], { seconds: 40, conditions: ['If-None-Match: "a"'] }],
  [['Expires: Thu, 01 Oct 2026 13:00:00 GMT'], { seconds: 3600, conditions: [] }],
  [['Expires: 0'], undefined],
  [
    ['Last-Modified: Thu, 01 Oct 2026 11:50:00 GMT'],
    { seconds: 60, conditions: ['If-Modified-Since: Thu, 01 Oct 2026 11:50:00 GMT'] },
  ],
  [['ETag: "a"', 'Cache-Control: no-cache, max-age=60'], { seconds: 0, conditions: ['If-None-Match: "a"'] }],
  [['ETag: "a"', 'Cache-Control: no-store'], undefined],
  [['ETag: "a"', 'Vary: *'], undefined],
  [[], undefined],
])('a file with %j is cached as in browsers', (fields, expected) => {
  expect(cached(...fields)).toEqual(expected)
})
