import { describe, expect, test } from 'vitest'
import { previewOf } from '../../../src/shared/task/running/prepared-task.ts'
import { prepareRun } from '../../../src/main/task-files/prepare-run.ts'
import { NO_FLAGS } from '../../../src/main/task-files/sources/run-flags.ts'
import { variantOf } from '../../../src/shared/task/load/load-variant.ts'
import { writtenLoad } from '../../../src/shared/task/load/written-load.ts'

const request = { url: 'https://shop.test/' }
const twenty = { users: 20, duration: '5m' }
const prepare = (fields: object, flags: object) =>
  prepareRun(
    { fields: { ...('steps' in fields ? {} : { request }), ...fields }, files: { folder: '.' } },
    { flags: { ...NO_FLAGS, ...flags } },
  )
const planOf = async (fields: object, flags: object) =>
  previewOf(await prepare(fields, flags)).plan.map(({ text }) => text)
const withAccounts = (users: number, settings: object) => ({
  load: { users, duration: '1m' },
  request: { url: `${request.url}{{accounts.name}}` },
  data: { accounts: { csv: 'accounts.csv', content: 'name\na\nb\nc\n', mode: 'user', ...settings } },
})

describe('a factor', () => {
  test.each([
    ['85%', { ...twenty, ramp: '1m' }, { users: 17, duration: '5m', ramp: '1m' }],
    ['1.5', { users: 3, iterations: 30 }, { users: 5, iterations: 50 }],
    ['2', { users: 3, iterationsPerUser: 2 }, { users: 6, iterationsPerUser: 2 }],
    ['2', { users: 3, iterationsPerUser: 4 }, { users: 6, iterationsPerUser: 4 }],
    ['2x', { rate: '600/h', users: 6, iterations: 50 }, { rate: '1200/h', users: 12, iterations: 100 }],
    ['3', { rate: 0.1, duration: '1m', maxInFlight: 2 }, { rate: 0.3, maxInFlight: 6 }],
    ['0.1', { stages: ['1m:2users', '1m:0users'] }, { stages: [{ users: 1 }, { users: 0 }] }],
    ['2', { stages: ['1m:50', '1m:0'] }, { stages: [{ target: 100 }, { target: 0 }] }],
  ])('of %s multiplies %j', async (scale, load, expected) => {
    expect(writtenLoad((await prepare({ load }, { scale })).spec.load)).toMatchObject(expected)
  })

  test('keeps the mix of scenarios, and leaves the saved task alone', async () => {
    const task = { scenarios: { browse: { load: twenty }, api: { load: { rate: 5, duration: '1m' } } } }
    expect(await planOf(task, { scale: '2' })).toEqual([
      'Load × 2 (5m)',
      'browse: 40 users for 5m',
      'api: 10 req/s for 1m',
    ])
    expect((await prepare(task, { scale: '2' })).saved).toEqual((await prepare(task, {})).saved)
  })

  test('is refused if the accounts are too few, and has the warnings of its own load', async () => {
    await expect(prepare(withAccounts(2, {}), { scale: '2' })).rejects.toMatchObject({
      problems: [{ path: 'data.accounts' }],
    })
    expect((await prepare(withAccounts(2, { reuse: true }), { scale: '2' })).warnings).toHaveLength(1)
    expect((await prepare(withAccounts(6, { reuse: true }), { scale: '0.5' })).warnings).toEqual([])
  })

  test.each([{ scale: '0' }, { scale: '-1' }, { scale: '' }, { scale: '1,5' }, { profile: 'stres' }])(
    'refuses %j',
    async (flags) => {
      await expect(prepare({ load: twenty }, flags)).rejects.toMatchObject({
        problems: [{ path: Object.keys(flags)[0] }],
      })
    },
  )

  test('is not inherited by a task that was copied from a run', async () => {
    const { spec } = await prepare({ load: twenty }, { scale: '2' })
    expect(variantOf((await prepare(spec, {})).spec)).toEqual({})
  })
})

describe('a profile', () => {
  const pool = { rate: '600/h', users: 6, duration: '5m' }
  test.each([
    ['smoke', twenty, '1 user, 10 iterations'],
    ['smoke', pool, '1 req/s, 1 iteration, with a pool of 6 users'],
    ['stress', twenty, 'to 20 users in 1m, hold 2m, to 30 users in 1m, hold 2m, to 40 users in 1m, hold 2m'],
    [
      'spike',
      pool,
      'to 600 req/h in 1m, hold 1m, to 1,800 req/h at once, hold 1m, to 600 req/h at once, hold 2m, with a pool of 18 users',
    ],
    ['soak', { stages: ['1m:5users', '1m:20users', '1m:0users'] }, '20 users for 1h, with a ramp of 2m'],
  ])('%s is derived from %j', async (profile, load, plan) => {
    expect((await planOf({ load }, { profile }))[1]).toBe(plan)
  })

  test('grows with the length of a visit, and warns of a duration that is too short for it', async () => {
    const task = { load: twenty, steps: [{ request, thinkTime: '4m' }] }
    const plans = await Promise.all(['smoke', 'stress', 'soak'].map((profile) => planOf(task, { profile })))
    expect([plans[0]![1], plans[1]![0], plans[2]![0]]).toEqual([
      '1 user, 1 iteration',
      'Stress test (36m)',
      'Soak test (1h20m)',
    ])
    const { spec, saved, warnings } = await prepare(task, { profile: 'stress', duration: '10m', scale: '2' })
    expect(warnings).toMatchObject([{ message: expect.stringContaining('at least 18m') }])
    expect(variantOf(spec)).toEqual({ profile: 'stress', scale: 2, duration: '10m' })
    expect(saved.load.duration).toBe('5m')
  })

  test('takes the ramp of a flag, even if the task is shorter', async () => {
    expect((await planOf({}, { users: '5', ramp: '1m', profile: 'soak' }))[1]).toBe('5 users for 1h, with a ramp of 1m')
  })

  test('keeps the order of scenarios, and does not repeat a single job', async () => {
    const scenarios = {
      seed: { load: { users: 1, iterationsPerUser: 1 } },
      day: { load: twenty },
      night: { load: { ...twenty, startAfter: '6m' } },
    }
    expect(await planOf({ scenarios }, { profile: 'soak', duration: '2h' })).toEqual([
      'Soak test',
      'seed: 1 user, 1 iteration',
      'day: 20 users for 2h',
      'night: wait 2h1m, 20 users for 2h',
    ])
  })
})

test.each([
  [{ scale: '2' }, ['iterations>=500', 'succeeded>=600/h']],
  [{ profile: 'soak' }, ['succeeded>=600/h']],
  [{ scale: '0.5' }, ['requests<9000']],
  [{ profile: 'smoke' }, ['requests<9000']],
])('%j leaves out the thresholds that count another load, and says so', async (flags, kept) => {
  const always = ['p95<1s', 'requests{status:5xx}<10', 'iterations>0']
  const thresholds = [...always, 'iterations>=500', 'succeeded>=600/h', 'requests<9000']
  const { spec, warnings } = await prepare({ load: twenty, thresholds }, flags)
  expect(spec.thresholds).toEqual([...always, ...kept])
  expect(warnings).toMatchObject([{ path: 'thresholds', changesResult: true }])
})

test('a threshold on logins in an excluded ramp is refused', async () => {
  const steps = [
    { name: 'login', once: 'user', request },
    { name: 'list', request },
  ]
  const task = { load: { ...twenty, ramp: '1m' }, steps, thresholds: ['login: p95<1s', 'list: p95<1s'] }
  expect((await prepare(task, {})).spec.thresholds).toEqual(task.thresholds)
  await expect(prepare(task, { excludeRamp: true })).rejects.toThrow('login: p95<1s would have no values')
})

test.each(['setup', 'teardown'])('a threshold on a step of the %s is refused', async (once) => {
  const steps = [
    { name: 'seed', once, request },
    { name: 'list', request },
  ]
  const thresholds = ['list: p95<1s', 'seed: p95<1s']
  for (const task of [{ load: twenty, steps }, { scenarios: { a: { load: twenty, steps } } }])
    await expect(prepare({ ...task, thresholds }, {})).rejects.toThrow('seed: p95<1s would have no values')
})
