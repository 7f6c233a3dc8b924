import { expect, test } from 'vitest'
import { parseTaskSpec, requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'
import { stepTasks } from '../../../../../src/shared/task/steps/steps.ts'

const load = { users: 1, iterations: 1 }
const request = { url: 'http://shop.test/' }
const check = 'grpc-status != NOT_FOUND'

test.each([
  [{ steps: [{ request }], checks: [check] }, 'checks[0]'],
  [{ steps: [{ request, checks: [check] }] }, 'steps[0].checks[0]'],
  [{ steps: [{ request, checks: ['grpc-status == OK'], onFailure: 'continue' }] }, 'steps[0].checks[0]'],
])('a task that checks grpc-status without gRPC is refused (%#)', (task, path) => {
  expect(parseTaskSpec({ load, ...task })).toMatchObject({ problems: [{ path }] })
})

test('beside a gRPC step, the grpc-status check of the task is only for that step', () => {
  const steps = [{ request }, { request: { url: 'grpc://shop.test:1/S/C' } }]
  expect(stepTasks(requireTaskSpec({ load, steps, checks: [check] })).map(({ checks }) => checks.length)).toEqual([
    0, 1,
  ])
})
