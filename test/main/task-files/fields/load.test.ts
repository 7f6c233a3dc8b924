import { expect, test } from 'vitest'
import { prepareTarget } from '../../../../src/main/app/single-run/prepare-target.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

const request = { url: 'http://127.0.0.1/' }
const load = { connections: 5, duration: '1m' }
const steps = [
  { name: 'page', request, embedded: { cache: 'user' } },
  { name: 'login', once: 'user', request },
  { name: 'fill', once: 'setup', request },
]

function read(task: object, flags: object) {
  return prepareTarget({ ...task }, { keepalive: true, color: false, ...flags }, { process: new URL('file:///none') })
}

test.each([[{ rate: '9' }], [{ stage: ['5s:9'] }]])(
  'with the flags %j, each iteration is a new user',
  async (flags) => {
    const { warnings } = await read({ load, cookies: 'user', steps, flow: ['page', 'page'] }, flags)
    expect(warnings.findLast(({ path }) => path === 'load')).toMatchObject({
      path: 'load',
      hint: expect.stringContaining('--users'),
      message: expect.stringContaining('each iteration is a new user'),
    })
  },
)

test('with --users, users stay logged in at a rate', async () => {
  const { spec } = await read({ load, steps }, { rate: '9', users: '20' })
  expect([spec.load.userPool, spec.steps?.[1]?.once]).toEqual([20, 'user'])
})

test('users keep their state if flags set their number', async () => {
  const { spec, warnings } = await read({ load, cookies: 'user', steps }, { stage: ['5s:9users'] })
  expect([spec.cookies, spec.steps?.[1]?.once, warnings]).toMatchObject([
    'user',
    'user',
    [{ message: expect.stringContaining('runs before page') }],
  ])
})

test('flags change the first scenario of a task that was parsed before', async () => {
  const task = requireTaskSpec({ scenarios: { a: { load, request }, b: { load, request } } })
  const { spec } = await read(task, { scenario: 'a', connections: '1', requests: '2' })
  expect(spec.load).toEqual({ connections: 1, requests: 2 })
})

test.each([
  ['5s', undefined],
  ['5m', '30s'],
])('with --duration %s, the ramp of the task is %s', async (duration, ramp) => {
  const { spec } = await read({ load: { ...load, ramp: '30s' }, request }, { duration })
  expect(spec.load.ramp).toBe(ramp)
})

test.each([
  [{ users: 5, iterations: 9 }, {}, { connections: 5, requests: 9 }],
  [
    { users: 5, iterations: 9 },
    { connections: '7', requests: '3' },
    { connections: 7, requests: 3 },
  ],
  [{ users: 5, iterations: 9 }, { duration: '5s' }, { connections: 5, duration: '5s' }],
  [load, { users: '7' }, { connections: 7, duration: '1m' }],
  [{ stages: ['5s:9users'] }, { users: '7' }, { connections: 7, duration: '10s' }],
  [{ users: 5 }, { rate: '600/h' }, { rate: 1 / 6, shownPer: 'h', userPool: 5, duration: '10s' }],
  [load, { rate: '9', users: '70' }, { rate: 9, userPool: 70, duration: '10s' }],
  [{ rate: 9, userPool: 5, connections: 2 }, { users: '7' }, { rate: 9, userPool: 7, connections: 2, duration: '10s' }],
  [{ rate: 1, shownPer: 'h' }, { rate: '9' }, { rate: 9, duration: '10s' }],
])('flags replace a field under either of its names: %j with %j', async (written, flags, expected) => {
  expect((await read({ load: written, request }, flags)).spec.load).toEqual(expected)
})

test.each([
  [{ users: '0' }, '--users'],
  [{ requests: '0' }, '--iterations'],
])('a problem names the flag that was typed: %j', async (flags, path) => {
  await expect(read({ request }, flags)).rejects.toMatchObject({ problems: [{ path }] })
})

test.each([
  [{ rate: 1, duration: '30s' }, {}, true],
  [{ stages: ['30s:5'] }, {}, true],
  [{ rate: 1, duration: '30s' }, { rate: '5' }, false],
  [{ rate: 1, users: 5, duration: '30s' }, {}, false],
  [{ stages: ['30s:5users'] }, {}, false],
])('--users with the load %j and %j warns that the rate stays: %s', async (written, flags, isWarned) => {
  const { warnings } = await read({ load: written, request }, { users: '40', ...flags })
  expect(warnings.some(({ message }) => message.includes('rate still applies'))).toBe(isWarned)
})
