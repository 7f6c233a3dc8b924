import { expect, test } from 'vitest'
import { figureParts } from '../../../../src/shared/format.ts'
import { gotNoResponse, runState, viewState } from '../../../../src/renderer/src/labels/run-state.ts'
import { NO_TOTALS, runView } from '../../synthetic-run.ts'
import type { ErrorKind } from '../../../../src/shared/errors.ts'
import type { ErrorGroup } from '../../../../src/shared/results/summary.ts'

test('splits a value into number and unit', () => {
  expect(figureParts('6.12 ms')).toEqual({ number: '6.12', unit: 'ms' })
  expect(figureParts('0.42%')).toEqual({ number: '0.42', unit: '%' })
  expect(figureParts('<0.01%')).toEqual({ number: '<0.01', unit: '%' })
  expect(figureParts('–')).toEqual({ number: '–', unit: '' })
})

test('never shows a run as stopped while a node still sends', () => {
  const view = runView(0)
  expect(viewState(view)).toMatchObject({ key: 'state.running' })
  expect(viewState({ ...view, pending: { order: 'stop', waitingFor: ['w3'], of: 4 } })).toMatchObject({
    key: 'state.stoppingOf',
    params: { left: 1, of: 4 },
  })
  expect(viewState({ ...view, pending: { order: 'rate', waitingFor: ['a'], of: 1, toRate: 5 } })).toMatchObject({
    key: 'state.changingRate',
  })
  expect(runState({ status: 'finished', ending: { outcome: 'not-trustworthy' } })).toMatchObject({ shape: '▲' })
})

function failures(kind: ErrorKind, count: number): ErrorGroup {
  return { kind, status: 0, message: kind, count, firstAtMs: 0, samples: [] }
}

test('distinguishes a run without responses from one whose responses all failed', () => {
  const view = runView(0)
  const totals = { ...NO_TOTALS, completed: 10, failed: 10 }
  expect(gotNoResponse({ ...view, totals, statusCodes: {}, errors: [failures('refused', 10)] })).toBe(true)
  expect(gotNoResponse({ ...view, totals, errors: [failures('check', 10)] })).toBe(false)
  expect(gotNoResponse({ ...view, totals: NO_TOTALS, errors: [] })).toBe(false)
})
