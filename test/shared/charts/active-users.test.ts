import { expect, test } from 'vitest'
import { activeUsers } from '../../../src/shared/charts/active-users.ts'
import { plannedUsersAt } from '../../../src/shared/charts/plan-line.ts'
import { plannedUsers } from '../../../src/shared/results/views/planned-users.ts'
import { NO_STEP_POINT } from '../../../src/shared/results/views/step-seconds.ts'
import { requireTaskSpec } from '../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://shop.test/' }
const seconds = (own: number[], others = 0) =>
  own.map((inFlight, i) => ({
    atMs: 1000 * (i + 1),
    inFlight: inFlight + others,
    steps: [
      { ...NO_STEP_POINT, inFlight: others },
      { ...NO_STEP_POINT, inFlight },
    ],
  }))
const shown = (line: [number, number][]) => [1, 2, 3, 4, 5].map((second) => plannedUsersAt(line, second * 1000 - 1))
const stages = [
  { duration: '1s', users: 10 },
  { duration: '2s', users: 0 },
]
const ramp = requireTaskSpec({ request, load: { stages } })

test('users stay in the line until their last visits have ended', () => {
  expect(shown(activeUsers(seconds([10, 9, 7, 3, 0]), ramp))).toEqual([10, 9, 7, 3, 0])
})

test('during the run, the plan follows the last second', () => {
  expect(shown(activeUsers(seconds([10, 9]), ramp))).toEqual([10, 9, 0, 0, 0])
})

test('the line is the plan if users leave in time', () => {
  expect(activeUsers(seconds([8, 5, 0]), ramp)).toEqual(plannedUsers(ramp))
})

test.each([undefined, 'buy'])('the iterations of a scenario with a rate are no users (selected: %s)', (selected) => {
  const scenarios = {
    browse: { request, load: { rate: 50, duration: '9s' } },
    buy: { request, load: { users: 6, duration: '2s' } },
  }
  expect(shown(activeUsers(seconds([6, 6, 4, 1, 0], 30), requireTaskSpec({ scenarios }), selected))).toEqual([
    6, 6, 4, 1, 0,
  ])
})
