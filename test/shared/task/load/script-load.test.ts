import { expect, test } from 'vitest'
import { taskOfScript } from '../../../../src/main/task-files/scripts/script-task.ts'
import { lastMsOf, MissingUsers } from '../../../../src/shared/results/counting/missing-users.ts'
import { usersAt } from '../../../../src/shared/task/load/load.ts'
import { withoutStartTime } from '../../../../src/shared/task/load/script-load.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { taskLoad } from '../../../../src/shared/task/workload/task-load.ts'
import { gracefulStopMs } from '../../../../src/shared/task/steps/steps.ts'

const script = { file: 'a.js', modules: { 'a.js': '' } }
const request = { url: 'http://127.0.0.1/' }
const staged = (task, ...stages) => taskLoad(requireTaskSpec({ ...task, load: { stages } })).load

function taskOf(scenarios, choice = {}) {
  const read = { script, options: { scenarios }, functions: ['default'], metrics: [] }
  const { task, notes } = taskOfScript(read, { name: 'a', ...choice })
  const spec = requireTaskSpec(task)
  return { spec, load: taskLoad(spec).load, skipped: notes.skipped }
}

test('the users of a script start and stop when a stage reaches a whole number, as in k6', () => {
  const times = [0, 999, 1000, 1999, 2000, 2999, 3000, 3999, 4000]
  const users = (task) => times.map((ms) => usersAt(staged(task, '2s:2users', '2s:0users'), ms))
  expect(users({ script })).toEqual([0, 0, 1, 1, 2, 2, 1, 1, 0])
  expect(users({ request })).toEqual([0, 1, 1, 2, 2, 1, 1, 0, 0])
})

test.each([[['10s:2users']], [['0s:2users', '10s:0users']]])(
  'no users of a script are missing if they follow %j',
  (stages) => {
    const load = staged({ script }, ...stages)
    const missed = (users) => {
      const missing = new MissingUsers(load)
      for (let second = 0; second < 10; second++) missing.add({ second, activeUsers: users(lastMsOf(second)) })
      missing.close(9)
      return missing.fraction
    }
    expect([(ms) => usersAt(load, ms), () => 0].map(missed)).toEqual([0, 1])
  },
)

test('the only scenario of a script waits for its startTime', () => {
  const late = { executor: 'constant-vus', vus: 2, duration: '1s', startTime: '5s' }
  const { spec, load, skipped } = taskOf({ late })
  expect([usersAt(load, 4999), usersAt(load, 5000), load.durationMs]).toEqual([0, 2, 6000])
  expect(skipped).toEqual([])
  expect(taskLoad(requireTaskSpec(withoutStartTime(spec))).load.durationMs).toBe(1000)
  expect(taskOf({ late, other: late }, { scenario: 'late' }).load.durationMs).toBe(1000)
  expect(taskOf({ late }, { load: { connections: 1, duration: '1s' } }).load.durationMs).toBe(1000)
})

test('externally-controlled gives its last iterations no time', () => {
  expect(gracefulStopMs({ options: { scenarios: { a: { executor: 'externally-controlled' } } } })).toBe(0)
})
