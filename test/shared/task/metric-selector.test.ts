import { expect, it } from 'vitest'
import { parseMetricSelector } from '../../../src/shared/task/metric-selector.ts'

it('reads operators, quotes and escapes', () => {
  expect(parseMetricSelector(' job:up { a = "x\\",}", b!=\'\\n\', c=~`\\n`, d!~"\\d\\\\d", } ')).toEqual({
    name: 'job:up',
    matchers: [
      { label: 'a', operator: '=', value: 'x",}' },
      { label: 'b', operator: '!=', value: '\n' },
      { label: 'c', operator: '=~', value: '\\n' },
      { label: 'd', operator: '!~', value: '\\d\\d' },
    ],
  })
})

it.each(['', '1', 'rate(a[1m])', 'a{b="c"} / d{e="f"}', 'a{b=c}', 'a{b="c" d="e"}', 'a{b="c"', '{b="c"}'])(
  'does not take %j for a selector',
  (text) => {
    expect(parseMetricSelector(text)).toBeUndefined()
  },
)
