import { expect, test } from 'vitest'
import { compareRuns } from '../../../src/shared/compare/compare.ts'
import { comparedLines } from '../../../src/shared/compare/step-changes.ts'
import {
  nextSort,
  sortLines,
  stepCsv,
  stepLines,
  type StepLine,
  type StepSort,
} from '../../../src/shared/compare/step-table.ts'
import { comparisonText } from '../../../src/shared/locales/comparison.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import type { Summary } from '../../../src/shared/results/summary.ts'
import { viewOfEnded } from '../../../src/shared/results/views/run-view.ts'
import { stepRowsOf, stepRowsOfView } from '../../../src/shared/results/views/step-rows.ts'
import { shopWithSteps } from '../stepped-run.ts'

const words = wordsIn('en', comparisonText)
const { run, summary } = shopWithSteps(2, () => 400)
const rows = stepRowsOf(summary)
const compared = (...runs: Summary[]): StepLine[] =>
  comparedLines(compareRuns(runs.map((one) => ({ summary: one, spec: null }))), 1, words)

test('screens and reports have the same rows, with the steps of all scenarios', () => {
  expect(stepRowsOfView(viewOfEnded(run.run, summary))).toEqual(rows)
  expect(stepCsv(stepLines(rows, words)).trim().split('\n')).toEqual([
    'scenario,name,type,count,per_second,failed,errors_percent,mean_ms,p50_ms,p90_ms,p95_ms,p99_ms,max_ms',
    'browse,browse,scenario,250,25,0,0,10,10,10,10,10,10',
    'buy,s1,step,100,10,0,0,20,20,20,20,20,20',
    'buy,s2,step,100,10,0,0,400,400,400,400,400,400',
  ])
})

test('CSV quotes names, and keeps them from being formulas', () => {
  const row = { ...rows[1]!, step: '=SUM(1,"2")', transaction: true as const, errors: 0.07 }
  expect(stepCsv(stepLines([row], words))).toContain(`buy,"'=SUM(1,""2"")",transaction,100,10,0,7,`)
  expect(stepCsv(stepLines([{ ...row, step: 'a\x07b' }], words))).toContain('buy,a\ufffdb,')
})

test('a heading sorts down, up and back, with missing values last', () => {
  const lines = stepLines(
    [9, null, 100].map((rate) => ({ ...rows[1]!, rate })),
    words,
  )
  let sort: StepSort | null = null
  const click = (): string =>
    sortLines(lines, (sort = nextSort(sort, 'rate')))
      .map(({ cells }) => cells[1]?.text)
      .join(' ')
  expect([click(), click(), click()]).toEqual(['100 9 –', '9 100 –', '9 – 100'])
})

test('a comparison begins with the step of a scenario that got slower', () => {
  const lines = compared(shopWithSteps(2).summary, summary)
  expect(lines.map(({ name, verdict }) => `${name}: ${verdict}`)).toEqual([
    'buy › s2: worse',
    'browse: within-noise',
    'buy › s1: within-noise',
  ])
  expect(lines[0]?.cells.find(({ column }) => column === 'p50')).toMatchObject({
    value: 400,
    before: { value: 20 },
    tone: 'bad',
  })
  expect(lines[0]?.cells.at(-1)?.text).toMatch(/^✕ p\d+ \+1,?900%, beyond noise/)
  expect(stepCsv(lines)).toContain(',400,20,worse\n')
})

test('a step that only one run has is listed, and not judged', () => {
  const longer = shopWithSteps(3).summary
  const change = (lines: StepLine[]): string | undefined =>
    lines.find(({ part }) => part.step === 's3')?.cells.at(-1)?.text
  expect([compared(summary, longer), compared(longer, summary)].map(change)).toEqual([
    'not executed before',
    'not executed',
  ])
})
