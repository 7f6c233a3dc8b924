import { expect, it } from 'vitest'
import { skippedOf } from '../../imported.ts'
import { stage } from '../code-plans.ts'
import { element, group, http, importPlan, plan } from '../plan-text.ts'

const [a, b] = [http('A', 'GET /a'), http('B', 'GET /b')]
const ENDLESS = { users: 3, loops: -1, seconds: 60 }
const constant = (throughput: string, calcMode: number | string = 0, name = 'Pace'): string =>
  element('ConstantThroughputTimer', name, { throughput, calcMode })
const shaping = (...rows: string[][]): string =>
  element('kg.apc.jmeter.timers.VariableThroughputTimer', 'Shape', { load_profile: rows })
const specOf = async (...children: string[]) => (await importPlan(plan({}, ...children))).spec

it.each([
  [constant('6'), { rate: '6/m', per: 'user' }],
  [constant('240', 1), { rate: 4, mode: 'equal-parts' }],
  [constant('240', 'calcMode.3'), { rate: 4, per: 'scenario', mode: 'equal-parts' }],
  [constant('100', 'all active threads (shared)'), { rate: '100/m', mode: 'lenient' }],
  [constant('0.5', 4), { rate: '30/h', per: 'scenario', mode: 'lenient' }],
  [
    element('PreciseThroughputTimer', 'Pace', { throughput: '7200', throughputPeriod: 3600 }),
    { rate: 2, per: 'scenario', mode: 'catch-up' },
  ],
  [
    element('PreciseThroughputTimer', 'Pace', { throughput: '1', throughputPeriod: 3, duration: '4', exactLimit: 9 }),
    { rate: '30/m', per: 'scenario', mode: 'catch-up' },
  ],
])('a throughput timer is a rate limit, and leaves the users as they are (%#)', async (timer, pace) => {
  const result = await importPlan(plan({}, group(ENDLESS, timer, a, b)))
  expect(result.spec.rateLimits).toEqual({ pace })
  expect(result.spec.load).toEqual({ connections: 3, duration: '1m', cutOff: true })
  expect(result.spec.steps!.map(({ rateLimit }) => rateLimit)).toEqual(['pace', 'pace'])
  expect(skippedOf(result)).toEqual({})
})

it('a timer limits only the samplers in its scope', async () => {
  const { steps } = await specOf(group(ENDLESS, a, http('B', 'GET /b', {}, constant('6'))))
  expect(steps!.map(({ rateLimit }) => rateLimit)).toEqual([undefined, 'pace'])
})

it.each([element('DebugSampler', 'Debug'), element('TestAction', 'Wait')])(
  'a sampler that sends nothing takes a turn too (%#)',
  async (sampler) => {
    expect((await specOf(group(ENDLESS, constant('240', 3), a, sampler))).flow).toEqual(['A', { rateLimit: 'pace' }])
  },
)

it('a user takes its turn before the pause of a sampler, whether that sends a request or not', async () => {
  const pause = element('ConstantTimer', 'Wait', { 'ConstantTimer.delay': '500' })
  const spec = await specOf(group(ENDLESS, constant('60'), pause, a, element('DebugSampler', 'Debug')))
  const waits = [{ rateLimit: 'pace' }, { pause: '500ms' }]
  expect(spec.flow).toEqual([...waits, 'A', ...waits])
  expect(spec.steps![0]).not.toHaveProperty('rateLimit')
})

it('a setUp group with pauses of its own needs code', async () => {
  const pause = element('ConstantTimer', 'Wait', { 'ConstantTimer.delay': '500' })
  const first = async (...parts: string[]) => (await importPlan(plan({}, ...parts))).spec.steps![0]!.before
  expect(await first(stage('Setup', 1, pause, a), group(ENDLESS, b))).toContain('await sleep(500)')
  expect(await first(stage('Setup', 1, a), group(ENDLESS, pause, b))).toBeUndefined()
})

it('Start Next Thread Loop skips the remaining pauses, and repeats a Once Only controller that has failed', async () => {
  const pause = element('ConstantTimer', 'Wait', { 'ConstantTimer.delay': '500' })
  const restarting = (...parts: string[]) =>
    importPlan(plan({}, group({ ...ENDLESS, name: 'G' }, ...parts).replace('>continue<', '>startnextloop<')))
  const paused = await restarting(pause, a, b)
  expect(paused.spec.steps!.map(({ onFailure }) => onFailure)).toEqual(['next-iteration', 'next-iteration'])
  expect(skippedOf(paused)).toEqual({})
  expect((await restarting(a, b)).spec.steps!.map(({ onFailure }) => onFailure)).toEqual([undefined, undefined])
  const later = await restarting(b, element('OnceOnlyController', 'Once', {}, a))
  expect(later.spec.flow).toMatchObject(['B', { do: ['A', { value: 'done' }] }])
})

it('timers with a shared mode are one limit, and are reported if their rates differ', async () => {
  const groups = (other: string): string[] => [
    group({ ...ENDLESS, name: 'G1' }, constant('240', 3), a),
    group({ ...ENDLESS, name: 'G2' }, constant(other, 3, 'Other'), b),
  ]
  expect(Object.keys((await specOf(...groups('240'))).rateLimits!)).toEqual(['pace'])
  expect(skippedOf(await importPlan(plan({}, ...groups('60'))))).toEqual({ 'G2 / Other': 'one-schedule' })
})

it('the schedule of a shaping timer ends its thread group', async () => {
  const stages = [
    { duration: '0s', target: 1 },
    { duration: '10s', target: 20 },
  ]
  const spec = await specOf(group(ENDLESS, shaping(['1', '20', '10']), a))
  expect(spec).toMatchObject({ rateLimits: { shape: { stages } }, load: { connections: 3, duration: '10s' } })
  const rising = element(
    'kg.apc.jmeter.threads.UltimateThreadGroup',
    'Users',
    { ultimatethreadgroupdata: [['40', '0', '20', '10', '5']] },
    shaping(['1', '20', '10']),
    a,
  )
  expect((await specOf(rising)).load).toEqual({ stages: [{ duration: '10s', users: 20 }] })
})

it('timer.factor scales the random timers only', async () => {
  const timers = [
    element('UniformRandomTimer', 'Random', { 'ConstantTimer.delay': 2000, 'RandomTimer.range': 0 }),
    element('ConstantTimer', 'Fixed', { 'ConstantTimer.delay': 100 }),
  ]
  const files = (path: string) => (path === 'user.properties' ? Buffer.from('timer.factor=0.25') : null)
  const { spec } = await importPlan(plan({}, group(ENDLESS, ...timers, a)), {}, files)
  expect(spec.flow).toEqual([{ pause: '600ms' }, 'A'])
})
