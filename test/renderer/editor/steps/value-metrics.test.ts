import { expect, test } from 'vitest'
import { rename } from '../../../../src/renderer/src/editor/names/rename.ts'
import { nextTick } from 'vue'
import { FIGURES, setMetric } from '../../../../src/renderer/src/editor/checks/threshold-choices.ts'
import { newThreshold, thresholdText } from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import { snapshotOf } from '../../../../src/renderer/src/stores/documents/form.ts'
import { watchRemovals } from '../../../../src/renderer/src/editor/removals/removals.ts'
import { metricScopes } from '../../../../src/renderer/src/editor/metric-scopes.ts'
import { removeValue } from '../../../../src/renderer/src/editor/steps/value-metrics.ts'
import { OWN_METRIC_TYPES } from '../../../../src/shared/task/metric-types.ts'
import { editedTree, load, step } from '../tree/edited-tree.ts'

const measuring = step('buy', { extract: { db: 'timing db', id: '$.id' }, metrics: { db: 'time' } })
const TASK = { load, steps: [step('open'), measuring], thresholds: ['db: p95<50ms', 'open: p95<1s'] }

function watched(task: object) {
  const edited = editedTree(task)
  watchRemovals(edited.form, () => snapshotOf(edited.form))
  const removed = async (): Promise<string[]> => nextTick(() => (edited.form.removed ?? []).map(({ text }) => text))
  return { ...edited, removed }
}

test('a metric and its threshold follow the name of their value, also through names that are empty or taken', async () => {
  const { form, saved, removed } = watched(TASK)
  for (const name of ['d', '', 'id', 'open', 'opened']) rename(form, form.steps[1]!.extract[0]!, name)
  expect(await removed()).toEqual([])
  expect(saved().steps![1]!.metrics).toEqual({ opened: 'time' })
  expect(saved().thresholds).toEqual(['opened: p95<50ms', 'open: p95<1s'])
})

test('a threshold of the task stays with the other scenario that records the same name', () => {
  const own = { load, steps: [measuring], thresholds: ['db: max<1s'] }
  const { form, saved } = editedTree({ scenarios: { a: own, b: own }, thresholds: ['db: p95<50ms'] })
  rename(form, form.scenarios[0]!.steps[0]!.extract[0]!, 'sql')
  expect(saved()).toMatchObject({
    thresholds: ['db: p95<50ms'],
    scenarios: { a: { thresholds: ['sql: max<1s'] }, b: { thresholds: ['db: max<1s'] } },
  })
})

test('a removed value takes its metric along, and leaves its threshold to decide on until it is back', async () => {
  const { form, saved, opened, removed } = watched(TASK)
  const buy = form.steps[1]!
  const value = buy.extract[0]!
  removeValue(form, buy, value)
  expect(await removed()).toEqual(['db: p95<50ms'])
  expect(saved().steps![1]!.metrics).toBeUndefined()
  buy.extract.unshift(value)
  expect(await removed()).toEqual([])
  expect(saved().thresholds.toSorted()).toEqual(opened.thresholds)
})

test('a removed step leaves the threshold of its value to decide on', async () => {
  const { at, removed } = watched(TASK)
  at('buy').remove()!()
  expect(await removed()).toEqual(['db: p95<50ms'])
})

test.each(OWN_METRIC_TYPES)('each figure of a %s of a step or of code can have a threshold', (type) => {
  const after = `pm.metrics.${type}('coded', 1)`
  const { form, saved } = editedTree({
    load,
    steps: [step('a', { extract: { n: '$.n' }, metrics: { n: type }, after })],
  })
  const scopes = metricScopes(form)
  expect(scopes).toEqual(['n', 'coded'].map((name) => ({ kind: type, name })))
  form.thresholds = scopes.flatMap((scope) =>
    FIGURES[type].map((figure) => {
      const row = newThreshold('errors')
      setMetric(row, scope)
      setMetric(row, scope, { figure })
      return row
    }),
  )
  expect(saved().thresholds).toEqual(form.thresholds.map(thresholdText))
})

test('the limit of a trend is shown as a plain number', () => {
  const steps = [step('a', { extract: { items: '$.n' }, metrics: { items: 'trend' } })]
  const { form, saved, opened } = editedTree({ load, steps, thresholds: ['items: p(95)<5000', 'items: min>-0.5'] })
  expect(form.thresholds.map(({ value }) => value)).toEqual(['5000', '-0.5'])
  expect(saved()).toEqual(opened)
})
