import { expect, test } from 'vitest'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { plannedTask, usersOfData, withTimesOf } from '../../../../src/shared/task/upkeep/test-plan.ts'

const url = 'http://shop.example/'
const form = { user: '{{users.name}}', password: '{{users.password}}' }
const recorded = requireTaskSpec({
  name: 'shop.example',
  load: { rate: 1, duration: '30s' },
  thresholds: ['errors<1%'],
  data: { users: { csv: 'users.csv', mode: 'user', reuse: true, content: 'name,password\nada,secret\n' } },
  steps: [
    { name: 'login', request: { method: 'POST', url, form }, thinkTime: '2s' },
    { name: 'list', request: { url }, thinkTime: '40s' },
    { name: 'item', request: { url }, thinkTime: '5s' },
    { name: 'save', request: { url } },
  ],
  flow: [
    { transaction: 'Log in', do: ['login'] },
    { transaction: 'Read', do: ['list', 'item', 'save'] },
  ],
})

test('an empty plan changes nothing', () => {
  expect(plannedTask(recorded, {})).toEqual(recorded)
})

test('users get a ramp, time for three visits, and one login each', () => {
  const thresholds = ['each transaction: p95<1s']
  const task = plannedTask(recorded, { name: 'Shop', users: 20, thresholds, loginOnce: true })
  expect([task.name, task.load]).toEqual(['Shop', { connections: 20, ramp: '30s', duration: '3m' }])
  expect(task.thresholds).toEqual(['each transaction: p95<1s', 'errors<1%'])
  expect(task.steps!.map(({ once, thinkTime }) => once ?? thinkTime)).toEqual(['user', '40s', '5s', undefined])
})

test('the proposed ramp fits into a short run, and a wrong one names its field', () => {
  expect(plannedTask(recorded, { users: 2, duration: '20s' }).load.ramp).toBe('5s')
  expect(() => plannedTask(recorded, { users: 2, ramp: '1m', duration: '20s' })).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ path: 'load.ramp' })] }),
  )
})

test('counts the users of all enabled scenarios that need an account', () => {
  const { steps, data } = recorded
  const load = (users: number) => ({ users, duration: '1m' })
  const scenarios = {
    readers: { load: load(15), steps },
    writers: { load: load(5), steps },
    off: { load: load(7), steps, disabled: true },
    guests: { load: load(100), request: { url } },
  }
  expect(usersOfData(requireTaskSpec({ data, scenarios }), 'users')).toBe(20)
})

test('a further scenario runs as long as the task, unless it has a length of its own', () => {
  const loadOf = (plan: object) => plannedTask(recorded, withTimesOf({ duration: '1h', ramp: '5m' }, plan)).load
  expect(loadOf({ users: 2 })).toEqual({ connections: 2, duration: '1h', ramp: '5m' })
  expect(loadOf({ users: 2, duration: '20s' })).toEqual({ connections: 2, duration: '20s', ramp: '5s' })
})
