import { expect, test } from 'vitest'
import { chosenScenario } from '../../../../src/main/task-files/fields/scenarios.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

test('a scenario without transactions that runs alone keeps the threshold on its login', () => {
  const load = { users: 1, duration: '1s' }
  const list = { name: 'list', request: { url: 'http://h/' } }
  const login = {
    name: 'login',
    once: 'user',
    request: { url: 'http://h/', method: 'POST', body: '{{vars.password}}' },
  }
  const task = requireTaskSpec({
    vars: { password: 'p' },
    thresholds: ['each transaction: p95<1s', 'each transaction: succeeded>5'],
    scenarios: {
      browse: { load, steps: [list], flow: [{ transaction: 'List', do: ['list'] }] },
      poll: { load, steps: [login, list] },
    },
  })
  expect(chosenScenario(task, 'poll', []).thresholds).toEqual(['login: p95<1s'])
  expect(chosenScenario(task, 'browse', []).thresholds).toEqual(task.thresholds)
})
