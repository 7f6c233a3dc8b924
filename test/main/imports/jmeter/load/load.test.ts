import { describe, expect, it } from 'vitest'
import { skippedOf } from '../../imported.ts'
import { element, group, http, importPlan, plan } from '../plan-text.ts'

const home = http('Home', 'GET /')
const timer = (type: string, settings: object): string => element(type, type, settings as never)

async function loadOf(...children: string[]): Promise<unknown> {
  return (await importPlan(plan({}, ...children))).spec.load
}

describe('the load of a thread group', () => {
  it.each([
    [{ users: 1 }, { connections: 1, requests: 1 }],
    [
      { users: 5, ramp: 1 },
      { connections: 5, iterationsPerUser: 1, ramp: '1s' },
    ],
    [
      { users: 100, loops: -1, ramp: 100, seconds: 10 },
      { connections: 10, ramp: '9s', duration: '10s' },
    ],
    [
      { users: 2, loops: -1, ramp: 60, seconds: 120 },
      { connections: 2, ramp: '30s', duration: '2m' },
    ],
    [
      { users: 5, ramp: 100 },
      { connections: 5, iterationsPerUser: 1, ramp: '1m40s' },
    ],
    [
      { users: 10, loops: -1, seconds: 60, ramp: 10 },
      { connections: 10, duration: '1m', ramp: '10s' },
    ],
    [
      { users: 10, ramp: 20, loops: 3 },
      { connections: 10, iterationsPerUser: 3, ramp: '20s' },
    ],
    [
      { users: 10, loops: 3, seconds: 60 },
      { connections: 10, iterationsPerUser: 3, duration: '1m' },
    ],
    [
      { users: '${__P(users,20)}', loops: '${__P(loops)}', ramp: '${__P(ramp,4)}' },
      { connections: 20, iterationsPerUser: 1, ramp: '4s' },
    ],
  ])('%o becomes %o', async (users, load) => {
    expect(await loadOf(group(users, home))).toEqual(load)
  })

  it('of a Stepping Thread Group without steps is that of an ordinary one', async () => {
    const settings = { 'ThreadGroup.num_threads': '3', 'Start users count': '0', flighttime: '0' }
    const stepping = element('kg.apc.jmeter.threads.SteppingThreadGroup', 'Users', settings, home)
    expect(await loadOf(stepping)).toEqual({ connections: 3, iterationsPerUser: 1 })
  })

  it('has no ramp if its users wait for each other', async () => {
    const together = (users: object, groupSize: number) =>
      importPlan(plan({}, group(users, timer('SyncTimer', { groupSize }), home)))
    for (const size of [0, 50]) {
      const { spec, skipped } = await together({ users: 50, ramp: 10 }, size)
      expect(spec.load).toEqual({ connections: 50, iterationsPerUser: 1 })
      expect(skipped).toEqual([])
    }
    expect(skippedOf(await together({ users: 50, ramp: 10 }, 5))).toEqual({ 'Users / SyncTimer': 'sync-timer' })
    expect(skippedOf(await together({ users: 50, loops: 2 }, 0))).toEqual({ 'Users / SyncTimer': 'sync-timer' })
  })

  it('gets an end if the plan has none', async () => {
    const result = await importPlan(plan({}, group({ users: 2, loops: -1 }, home)))
    expect(result.spec.load).toEqual({ connections: 2, duration: '5m' })
    expect(skippedOf(result)).toEqual({ 'Users: ∞': 'endless' })
  })

  it.each([
    [
      'kg.apc.jmeter.threads.UltimateThreadGroup',
      { ultimatethreadgroupdata: [['1', '0', '0', '300', '30']] },
      { connections: 1, duration: '5m' },
    ],
    [
      'kg.apc.jmeter.threads.UltimateThreadGroup',
      {
        ultimatethreadgroupdata: [
          ['10', '0', '10', '60', '10'],
          ['20', '30', '0', '20', '0'],
        ],
      },
      {
        stages: [
          { duration: '10s', users: 10 },
          { duration: '20s', users: 10 },
          { duration: '0s', users: 30 },
          { duration: '20s', users: 30 },
          { duration: '0s', users: 10 },
          { duration: '20s', users: 10 },
          { duration: '10s', users: 0 },
        ],
      },
    ],
    [
      'com.blazemeter.jmeter.threads.concurrency.ConcurrencyThreadGroup',
      { TargetLevel: '30', RampUp: '1', Steps: '3', Hold: '2', Unit: 'M' },
      {
        stages: [
          { duration: '0s', users: 10 },
          { duration: '20s', users: 10 },
          { duration: '0s', users: 20 },
          { duration: '20s', users: 20 },
          { duration: '0s', users: 30 },
          { duration: '2m20s', users: 30 },
        ],
      },
    ],
    [
      'kg.apc.jmeter.threads.SteppingThreadGroup',
      {
        'ThreadGroup.num_threads': '20',
        'Threads initial delay': '0',
        'Start users count': '10',
        'Start users period': '30',
        rampUp: '5',
        flighttime: '60',
        'Stop users count': '20',
        'Stop users period': '1',
      },
      {
        stages: [
          { duration: '5s', users: 10 },
          { duration: '30s', users: 10 },
          { duration: '5s', users: 20 },
          { duration: '1m', users: 20 },
        ],
      },
    ],
    [
      'com.blazemeter.jmeter.threads.arrivals.ArrivalsThreadGroup',
      { TargetLevel: '600', RampUp: '0', Steps: '', Hold: '5', Unit: 'M' },
      { rate: 10, duration: '5m' },
    ],
    [
      'OpenModelThreadGroup',
      {
        'OpenModelThreadGroup.schedule':
          'rate(60/min) even_arrivals(2 min) rate(3/sec) even_arrivals(10 s) /* break */ pause(5 sec) even_arrivals(10 sec)',
      },
      {
        stages: [
          { duration: '0s', target: 1 },
          { duration: '2m', target: 3 },
          { duration: '10s', target: 3 },
          { duration: '0s', target: 0 },
          { duration: '5s', target: 0 },
          { duration: '0s', target: 3 },
          { duration: '10s', target: 3 },
        ],
      },
    ],
    [
      'OpenModelThreadGroup',
      { 'OpenModelThreadGroup.schedule': 'rate(600 per minute) random_arrivals(1 min 30 seconds)' },
      { rate: 10, duration: '1m30s', arrivals: 'poisson' },
    ],
  ])('of the plugin %s is the same over time', async (type, settings, load) => {
    expect(await loadOf(element(type, 'Users', settings as never, home))).toEqual(load)
  })

  it('lets users leave as they have come if a Runtime controller is all that they execute', async () => {
    const hold = element('RunTime', 'Hold', { 'RunTime.seconds': '30' }, home)
    expect(await loadOf(group({ users: 5, ramp: 10, loops: 2 }, hold))).toEqual({
      stages: [
        { duration: '8s', users: 5 },
        { duration: '52s', users: 5 },
        { duration: '8s', users: 0 },
      ],
    })
  })

  it('ends with the first error if the plan says so', async () => {
    const stopping = (action: string, users: object): string =>
      plan({}, group(users, home)).replace('on_sample_error">continue', `on_sample_error">${action}`)
    const { spec, skipped } = await importPlan(stopping('stoptest', { loops: 5 }))
    expect(spec).toMatchObject({ thresholds: ['errors<=0%'], abortOnFail: true })
    expect(skipped).toEqual([])
    expect((await importPlan(stopping('stopthread', { users: 9 }))).skipped).toEqual([])
    expect(await importPlan(stopping('stopthread', { users: 2, loops: 5 }))).toMatchObject({
      spec: { steps: [{ onFailure: 'stop-user' }] },
      skipped: [],
    })
  })

  it('ends an iteration after an error where an element says so', async () => {
    const onError = (action: string): string => timer('ResultAction', { 'OnError.action': action })
    const stepsFor = async (action: string) =>
      importPlan(plan({}, group({ users: 2 }, http('A', 'GET /a', {}, onError(action)), http('B', 'GET /b'))))
    const next = await stepsFor('4')
    expect(next.spec.steps!.map(({ onFailure }) => onFailure)).toEqual([undefined, 'fail-at-end'])
    expect(next.skipped).toEqual([])
    expect((await stepsFor('0')).spec.steps![0]).toMatchObject({ onFailure: 'fail-at-end' })
    expect((await stepsFor('2')).spec).toMatchObject({ thresholds: ['A: errors<=0%'], abortOnFail: true })
    expect(skippedOf(await stepsFor('6'))).toEqual({})
  })

  it('begins later if thread groups run one after the other', async () => {
    const groups = (...names: object[]): string =>
      plan({}, ...names.map((users) => group(users, home))).replace(
        'testname="Shop" enabled="true">',
        'testname="Shop" enabled="true"><boolProp name="TestPlan.serialize_threadgroups">true</boolProp>',
      )
    const timed = await importPlan(groups({ name: 'A', loops: -1, seconds: 60 }, { name: 'B' }))
    expect(timed.spec.scenarios).toMatchObject({ A: {}, B: { load: { after: ['A'] } } })
    expect(timed.skipped).toEqual([])
    const counted = await importPlan(groups({ name: 'A', users: 2, loops: 20, ramp: 4 }, { name: 'B' }))
    expect(counted.spec.scenarios).toMatchObject({ A: {}, B: { load: { after: ['A'] } } })
    expect(counted.skipped).toEqual([])
  })
})
