import { describe, expect, test } from 'vitest'
import { formatFigure, markdownOf, rowLine } from '../../bench/report.ts'
import { emptyRow, outcomeOf, plainRow, type Row } from '../../bench/row.ts'

const row = (goal: number | null, ...values: number[]): Row => plainRow('stampede / wrk', '×', goal, values)

describe('outcomeOf', () => {
  test('is "met" if the median meets the goal, regardless of the worst round', () => {
    expect(outcomeOf(row(1.1, 1, 1.1, 3))).toBe('met')
    expect(outcomeOf(row(1.1, 1, 1.11, 1.2))).toBe('not met')
  })

  test('is "not measured" without values', () => {
    expect(outcomeOf(row(1.1))).toBe('not measured')
    expect(outcomeOf(row(null, 1))).toBe('')
  })
})

test('markdownOf sorts the rows of a group into their tables', () => {
  const rows = ['CPU', 'Memory', 'CPU'].map((table, i) => ({ ...row(null, 11 * (i + 1)), table }))
  const page = markdownOf([{ group: 'k6', rows }], [], 'npm run bench')
  expect(page.match(/### \w+|\d\d ×/g)).toEqual(['### CPU', '11 ×', '33 ×', '### Memory', '22 ×'])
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

test('rowLine shows median, range, number of rounds, goal and notes', () => {
  expect(rowLine({ ...row(1.1, 0.9, 1, 1.3), quiet: false, discarded: 2, note: 'short' })).toBe(
    '  stampede / wrk: 1 × (0.9–1.3, n 3); goal ≤ 1.1: met; busy machine; 2 discarded; short',
  )
})

test('markdownOf marks a goal that was not met, and gives the reason for a failed group', () => {
  const page = markdownOf(
    [{ group: 'cpu', rows: [row(1.1, 1.2), emptyRow('k6', '×', 0.15, 'not here')] }],
    [['Node', '24']],
    'npm run bench',
  )
  expect(page).toContain('| stampede / wrk | ≤ 1.1 × | 1.2 × | 1.2 – 1.2 | 1 | **not met** |  |')
  expect(page).toContain('| k6 | ≤ 0.15 × | – | – | 0 | not measured | not here |')
  expect(page).toContain('- Node: 24')
})
