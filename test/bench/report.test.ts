import { describe, expect, test } from 'vitest'
import { formatFigure, markdownOf, rowLine, updatedMarkdown } from '../../bench/report.ts'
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

describe('updatedMarkdown', () => {
  const machine = (date: string): [string, string][] => [
    ['Node', '24'],
    ['date', date],
  ]
  const page = markdownOf(
    [
      { group: 'cpu', rows: [row(1, 11)] },
      { group: 'open', rows: [row(1, 22)] },
      { group: 'pace', rows: [row(1, 33)] },
    ],
    machine('Monday'),
    'first',
  )
  const medians = (text: string) => [...text.matchAll(/≤ 1 × \| (\d+)/g)].map(([, median]) => Number(median))

  test('replaces only the measured tables, and names what differs from the top of the page', () => {
    const once = updatedMarkdown(page, [{ group: 'open', rows: [row(1, 44)] }], machine('Tuesday'), 'second')
    const twice = updatedMarkdown(once, [{ group: 'open', rows: [row(1, 55)] }], machine('Friday'), 'third')
    expect(medians(twice)).toEqual([11, 55, 33])
    expect(twice).toContain('This table was measured separately, by `third`:\n\n- date: Friday\n\n| what')
    expect(twice).not.toContain('Tuesday')
  })

  test('keeps the table of a group that has failed', () => {
    const failed = { group: 'open' as const, rows: [emptyRow('open', '', null, 'nginx did not start')] }
    expect(updatedMarkdown(page, [failed], machine('Tuesday'), 'second')).toBe(page)
  })

  test('adds a table that the page does not have', () => {
    const updated = updatedMarkdown(page, [{ group: 'idle', rows: [row(1, 44)] }], machine('Tuesday'), 'second')
    expect(medians(updated)).toEqual([11, 22, 33, 44])
  })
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
