import { describe, expect, test } from 'vitest'
import { parseOptions } from '../../bench/options.ts'
import { markdownOf } from '../../bench/pages.ts'
import { formatFigure, rowLine } from '../../bench/report.ts'
import { emptyRow, plainRow, type Row } from '../../bench/row.ts'

const row = (...values: number[]): Row => plainRow('stampede / wrk', '×', values)
const PAGE = {
  title: 'T',
  command: 'npm run bench',
  options: parseOptions(['--workloads', 'html']),
  machine: [],
  hasMethod: false,
}

test('markdownOf sorts the rows of a group into their tables, and describes only the measured workloads', () => {
  const rows = ['CPU', 'Memory', 'CPU'].map((table, i) => ({ ...row(11 * (i + 1)), table }))
  const page = markdownOf([{ group: 'k6', rows }], PAGE)
  expect(page.match(/### \w+|\d\d ×/g)).toEqual(['### CPU', '11 ×', '33 ×', '### Memory', '22 ×'])
  expect(page.match(/^\| `\w+`/gm)).toEqual(['| `html`'])
})

describe('formatFigure', () => {
  test('uses three significant digits', () => {
    expect([0.064_812, 1.0999, 46.04, 1234.5, 0, -2.046].map(formatFigure)).toEqual([
      '0.0648',
      '1.1',
      '46',
      '1,235',
      '0',
      '-2.05',
    ])
  })

  test('shows a dash for a missing value', () => {
    expect(formatFigure(NaN)).toBe('–')
  })
})

test('rowLine shows median, range, number of rounds and notes', () => {
  expect(rowLine({ ...row(0.9, 1, 1.3), quiet: false, discarded: 2, note: 'short' })).toBe(
    '  stampede / wrk: 1 × (0.9–1.3, n 3); busy machine; 2 discarded; short',
  )
})

test('markdownOf names the machine, and gives the reason for a failed group', () => {
  const page = markdownOf([{ group: 'cpu', rows: [row(1.2), emptyRow('k6', '×', 'not here')] }], {
    ...PAGE,
    machine: [['Node', '24']],
  })
  expect(page).toContain('| stampede / wrk | 1.2 × | 1 |')
  expect(page).toContain('| k6 | – | 0 | not here |')
  expect(page).toContain('- Node: 24')
})
