import { expect, test } from 'vitest'
import { exportSearch } from '../../../../src/main/report/exports.ts'
import { compareSearches, searchChange } from '../../../../src/shared/overview/difference/search-change.ts'
import { parseSearch } from '../../../../src/shared/capacity/search-file.ts'
import { searchOfUsers, searchViews } from '../../../renderer/capacity-scenes.ts'

const found = (holds, failsAt, more = {}) => ({
  ...searchOfUsers(),
  bounds: { holds, failsAt, limitedBy: failsAt === null ? 'generator' : 'target' },
  ...more,
})

test.each([
  [found(31, 32), 'worse', '52 → 31 users 40% less', []],
  [found(80, 84), 'better', '52 → 80 users 54% more', []],
  [found(null, 1), 'worse', '52 users → no load', []],
  [found(80, null), 'better', '52 users → at least 80 users', []],
  [found(53, 55), 'within-noise', '52 → 53 users', ['overlap']],
  [found(49, 51), 'within-noise', '52 → 49 users', ['close']],
  [found(31, null), 'cannot-tell', '52 users → at least 31 users', ['open']],
  [found(20, 40, { status: 'stopped' }), 'cannot-tell', '52 users → at least 20 users', ['open']],
  [found(31, 32, { thresholds: ['p95<1s'] }), 'not-comparable', '52 → 31 users', ['thresholds']],
  [found(31, 32, { by: 'rate', shownPer: 's' }), 'not-comparable', '52 users → 31 iter/s', ['terms']],
  [
    found(31, 32, { environment: 'live', visits: [{ key: '', params: {} }] }),
    'worse',
    '52 → 31 users 40% less',
    ['visits', 'places'],
  ],
])('after 52 users, search %# is judged by the ranges of both limits', (after, verdict, text, reasons) => {
  const comparison = compareSearches(found(52, 54), after)
  const { headline } = searchChange(comparison, 'en')
  expect(comparison).toMatchObject({ verdict, reasons })
  expect(`${headline.before.label} → ${headline.after.label} ${headline.context}`.trim()).toBe(text)
})

test.each(['html', 'md'] as const)(
  'the comparison as %s names the thresholds that differ, and the limits',
  async (format) => {
    const baseline = found(52, 54, { taskName: '<img>', thresholds: ['p99<9s', 'errors<1%'] })
    const text = await exportSearch(found(31, 32), '1', { language: 'en', format, baseline })
    expect(text).toMatch(
      /Only before: errors.+1%. Only after: writing: Save: p95[^]*54 users → 32 users|54 users → 32 users[^]*Only/,
    )
    expect(text).toContain('At 146 users')
    expect(text).not.toMatch(/[^\\]<img/)
  },
)

test('the file of a search is read, also of an older version, and anything else is refused', () => {
  for (const view of [searchOfUsers(1e12), ...searchViews(1e12)])
    expect(parseSearch(JSON.stringify(view), 'a')).toEqual(view)
  const [byRate] = searchViews(1e12)
  expect(parseSearch(JSON.stringify({ ...byRate, by: undefined }), 'a')).toEqual(byRate)
  expect(() => parseSearch('{"bounds":{}}', 'a.json')).toThrow('a.json is not the result of a capacity search.')
})
