import { expect, test } from 'vitest'
import {
  EVERYTHING,
  FIGURES,
  metricLabel,
  setMetric,
} from '../../../../src/renderer/src/editor/checks/threshold-choices.ts'
import {
  metricParts,
  newThreshold,
  thresholdRow,
  thresholdText,
} from '../../../../src/renderer/src/editor/checks/threshold-form.ts'
import { specInput, taskForm } from '../../../../src/renderer/src/editor/draft/task-form.ts'
import { dictionary } from '../../../../src/renderer/src/locales/index.ts'
import { wordsIn } from '../../../../src/shared/locales/words.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { scopesOf } from '../../../../src/renderer/src/editor/steps/threshold-scopes.ts'

test('every figure of every step and transaction can have a threshold', () => {
  const form = taskForm(
    requireTaskSpec({
      load: { rate: 1, duration: '1s' },
      steps: [{ name: 'Pay: now', request: { url: 'http://shop.test/' } }],
      flow: [{ repeat: 2, do: [{ transaction: 'checkout', do: ['Pay: now'] }] }],
    }),
  )
  const scopes = scopesOf(form)
  expect(scopes.map(({ name }) => name)).toEqual(['', 'each transaction', 'checkout', 'Pay: now', 'iteration_duration'])
  for (const scope of scopes)
    for (const figure of FIGURES[scope.kind]) {
      const row = newThreshold('p99.9')
      setMetric(row, scope, { figure })
      const { thresholds } = requireTaskSpec(specInput({ ...form, thresholds: [row] }))
      expect(metricParts(thresholdRow(thresholds[0]!).metric)).toMatchObject({ name: scope.name, figure })
    }
})

test('a threshold keeps its limit until its figure changes, and loses what its new scope lacks', () => {
  const row = thresholdRow('p95{status:2xx}<=750ms')
  setMetric(row, { kind: 'step', name: 'pay' }, { stat: 'mean' })
  expect(thresholdText(row)).toBe('pay: mean{status:2xx}<=750ms')
  setMetric(row, { kind: 'transaction', name: 'checkout' })
  expect(thresholdText(row)).toBe('checkout: mean<=750ms')
  setMetric(row, EVERYTHING, { figure: 'checks' })
  expect(thresholdText(row)).toBe('checks>99%')
  setMetric(row, { kind: 'step', name: 'pay' })
  expect(thresholdText(row)).toBe('pay: p95<200ms')
})

test.each(['p', 'lag.p50 < 10', 'errors.max', 'service'])('the incomplete metric %s is shown as written', (metric) => {
  expect(metricLabel(metric, wordsIn('en', dictionary))).toBe(metric)
})

test('the rate of a metric of a script is not labelled as the achieved rate', () => {
  const labels = ['rate', 'logins_ok: rate', 'each transaction: errors', 'pay: max'].map((metric) =>
    metricLabel(metric, wordsIn('en', dictionary)),
  )
  expect(labels).toEqual(['Achieved rate', 'logins_ok: rate', 'Each transaction: Errors', 'pay: Max response time'])
})
