import { expect, test } from 'vitest'
import { cannotTellOf } from '../../../src/shared/compare/cannot-tell.ts'
import { changeText, warningsByLetter } from '../../../src/shared/compare/change-text.ts'
import { comparisonText } from '../../../src/shared/locales/comparison.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'

const words = wordsIn('en', comparisonText)
const BASE = { value: 12, change: null, noise: null, verdict: 'not-judged' } as const
const UNSTEADY = { value: 65, change: 4.38, noise: 14.5, verdict: 'not-judged', unsteady: true } as const
const text = (change: number, noise: number, verdict: 'within-noise' | 'worse'): string =>
  changeText({ unit: 'ms' }, { value: 1, change, noise, verdict }, words)

test('the limits of the noise are those of the verdict: uneven for times, even for rates and errors', () => {
  const figure = { value: 1, change: -0.76, noise: 2.08, verdict: 'better' } as const
  expect(changeText({ unit: 'ms' }, figure, words)).toBe('−76%, beyond noise (−68% to +208%)')
  expect(changeText({ unit: '/s' }, { ...figure, noise: 0.4 }, words)).toBe('−76%, beyond noise (±40%)')
  expect(changeText({ unit: 'share' }, { ...figure, noise: 0.4 }, words)).toMatch(/\(±40\)$/)
})

test('a change is given with its noise, unless the values are too unsteady to judge it', () => {
  expect(text(0.31, 0.06, 'worse')).toBe('+31%, beyond noise (±6%)')
  expect(text(0.04, 0.06, 'within-noise')).toBe('+4%, within noise (±6%)')
  expect(changeText({ unit: 'ms' }, UNSTEADY, words)).toBe('+438%, too unsteady to judge')
})

test('a percentile of too few responses says why it has no verdict', () => {
  const figure = { value: 1, change: 0.38, noise: null, verdict: 'not-judged' as const }
  expect(changeText({ unit: 'ms', metric: 'p99' }, figure, words)).toBe('+38%, too little data to judge')
  expect(changeText({ unit: 'ms', metric: 'max' }, figure, words)).toBe('+38%')
})

test('runs whose response times were not judged are not called equal', () => {
  const figures = [BASE, { value: 60, change: 4, noise: null, verdict: 'not-judged' as const }]
  const metrics = [{ metric: 'p50' as const, unit: 'ms' as const, figures }]
  expect(cannotTellOf({ metrics })).toEqual({ cannotTell: 'all' })
})

test('runs that are too unsteady to judge are not called equal', () => {
  const steady = { value: 14, change: 0.2, noise: 0.3, verdict: 'within-noise' } as const
  const p50 = { metric: 'p50' as const, unit: 'ms' as const, figures: [BASE, steady] }
  const p95 = { ...p50, metric: 'p95' as const, figures: [BASE, UNSTEADY] }
  expect(cannotTellOf({ metrics: [p50] })).toEqual({})
  expect(cannotTellOf({ metrics: [p50, p95] })).toEqual({ cannotTell: 'some' })
})

test('warnings name a run by its letter in the tables', () => {
  const runs = ['01J0000000000000000AAAAAAA', '01J0000000000000000BBBBBBB'].map((id) => ({ id }))
  const warnings = [
    { key: 'compare.untrusted', params: { run: '0BBBBBBB' } },
    { key: 'compare.short', params: { seconds: '5' } },
  ]
  expect(warningsByLetter({ runs, warnings })).toEqual([
    { key: 'compare.untrusted', params: { run: 'B' } },
    { key: 'compare.short', params: { seconds: '5' } },
  ])
})
