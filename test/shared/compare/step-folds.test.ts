import { expect, test } from 'vitest'
import { foldLines, holdsLine, openLines, type FoldedLine } from '../../../src/shared/compare/step-folds.ts'
import { stepLines, type StepSort } from '../../../src/shared/compare/step-table.ts'
import { comparisonText } from '../../../src/shared/locales/comparison.ts'
import { wordsIn } from '../../../src/shared/locales/words.ts'
import { FoundNames } from '../../../src/shared/results/counting/totals/found-names.ts'
import { measuredParts } from '../../../src/shared/results/counting/totals/measured-parts.ts'
import { stepRowsOf, type StepRow } from '../../../src/shared/results/views/step-rows.ts'
import { shopWithSteps } from '../stepped-run.ts'

const { run, summary } = shopWithSteps(2)
const step = (name: string, within?: string, count = 100): StepRow => ({
  ...stepRowsOf(summary)[1]!,
  step: name,
  count,
  ...(within !== undefined && { within }),
})
const transaction = (name: string, within?: string): StepRow => ({ ...step(name, within), transaction: true })
const fold = (rows: StepRow[], sort?: StepSort): FoldedLine[] =>
  foldLines(stepLines(rows, wordsIn('en', comparisonText)), sort)
const outline = (lines: FoldedLine[], isOpen = true): string[] =>
  openLines(lines, () => isOpen).map(
    ({ depth, label, onlyStep }) => `${'  '.repeat(depth)}${label}${onlyStep === undefined ? '' : ` = ${onlyStep}`}`,
  )
const VISIT = [
  step('form', 'Log in'),
  step('send', 'Log in', 120),
  step('ping'),
  step('post', 'Save'),
  transaction('Log in'),
  transaction('Save'),
]

test('steps fold under their transaction, and an only step has no line', () => {
  expect(outline(fold(VISIT))).toEqual(['buy › Log in', '  form', '  send', 'buy › ping', 'buy › Save = post'])
  expect(outline(fold(VISIT), false)).toEqual(['buy › Log in', 'buy › ping', 'buy › Save = post'])
  expect(fold(VISIT).map((line) => holdsLine(line, ({ label }) => label === 'send'))).toEqual([true, false, false])
})

test('sorting keeps steps under their transaction', () => {
  const lines = fold(VISIT, { column: 'count', direction: 'descending' })
  expect(outline(lines).slice(0, 3)).toEqual(['buy › Log in', '  send', '  form'])
})

test('an only step keeps its line if it is repeated, and otherwise hands over its statuses', () => {
  expect(outline(fold([step('poll', 'Wait', 300), transaction('Wait')]))).toEqual(['buy › Wait', '  poll'])
  const statuses = [200, 500].map((status) => ({ status, count: 50, token: '' }))
  expect(fold([{ ...step('post', 'Save'), statuses }, transaction('Save')])[0]?.statuses).toHaveLength(2)
})

test('no line is lost if its transaction is unknown, or if groups contain each other', () => {
  const rows = [step('a', 'gone'), step('b', 'x'), transaction('x', 'y'), transaction('y', 'x')]
  expect(outline(fold(rows))).toEqual(['buy › a', 'buy › b', 'buy › x (transaction)', 'buy › y (transaction)'])
})

test('a step belongs to the innermost transaction, unless the flow also uses it elsewhere', () => {
  const steps = ['page', 'pay', 'shared'].map((name) => ({ name, request: run.run.spec.request }))
  const flow = [
    { transaction: 'Order', do: ['page', 'shared', { repeat: 2, do: [{ transaction: 'Pay', do: ['pay'] }] }] },
    'shared',
  ]
  expect(measuredParts({ ...run.run.spec, steps, flow }).map(({ name, within }) => [name, within])).toEqual([
    ['page', 'Order'],
    ['pay', 'Pay'],
    ['shared', undefined],
    ['Order', undefined],
    ['Pay', 'Order'],
  ])
})

test('a request of a script belongs to a group only if all threads have sent it there', () => {
  const total = new FoundNames()
  for (const groupOfB of ['one', 'other', 'one']) {
    const thread = new FoundNames()
    thread.executedIn(thread.placeOfRequest('a'), 'one')
    thread.executedIn(thread.placeOfRequest('b'), groupOfB)
    total.placesOf({ names: { steps: thread.steps, checks: [] } })
  }
  expect(total.steps).toEqual([{ name: 'a', within: 'one' }, { name: 'b' }])
})
