import { expect, test } from 'vitest'
import { explainSecond } from '../../../../src/shared/results/views/explain-second.ts'
import { points } from '../../../renderer/synthetic-run.ts'

const usual = points(60).map((point) => ({
  ...point,
  p99: 100,
  serviceP99: 95,
  lagP99: 1,
  inFlight: 20,
  completed: 1000,
  errors: [],
  nodes: [],
  steps: [50, 90].map((p99) => ({ ...point, planned: 0, p99 })),
}))
const second = usual[30]!

test('names the step and the errors that differ most from the usual seconds', () => {
  const error = { kind: 'status' as const, status: 503, message: '503', count: 40 }
  const slow = {
    ...second,
    p99: 900,
    serviceP99: 890,
    inFlight: 60,
    errors: [error],
    steps: [second.steps[0]!, { ...second.steps[1]!, p99: 880 }],
  }
  expect(explainSecond(slow, usual)).toEqual([
    { what: { kind: 'response' }, value: 900, usual: 100 },
    { what: { kind: 'error', error }, value: 40, usual: 0 },
    { what: { kind: 'step', place: { step: 1 } }, value: 880, usual: 90 },
    { what: { kind: 'service' }, value: 890, usual: 95 },
    { what: { kind: 'inFlight' }, value: 60, usual: 20 },
  ])
})

test('names a late load generator, and responses that are missing', () => {
  const node = { started: 500, completed: 500, cpuPercent: 30, lagP99: 1 }
  const late = {
    ...second,
    p99: 400,
    lagP99: 300,
    completed: 100,
    nodes: [
      { ...node, id: 'w1', loopLagMs: 1 },
      { ...node, id: 'w2', loopLagMs: 1 },
      { ...node, id: 'w3', loopLagMs: 250 },
    ],
  }
  expect(explainSecond(late, usual).map(({ what }) => what)).toEqual([
    { kind: 'response' },
    { kind: 'lag' },
    { kind: 'node', id: 'w3' },
    { kind: 'rate' },
  ])
})

test('finds nothing but the response time in a usual second', () => {
  expect(explainSecond(second, usual)).toHaveLength(1)
})
