import { expect, it } from 'vitest'
import { openData } from '../../../../src/main/data/open-data.ts'
import { prepareSteps } from '../../../../src/main/engine/iteration/create-iteration-lane.ts'
import { Flight } from '../../../../src/main/engine/iteration/state/flight.ts'
import { Iteration } from '../../../../src/main/engine/iteration/state/iteration.ts'
import { VirtualUser } from '../../../../src/main/engine/iteration/state/virtual-user.ts'
import { cursorsOf, lastRowOf } from '../../../../src/main/engine/request/variables.ts'
import { withRunValues } from '../../../../src/main/task-files/prepare-run.ts'
import { ofEach } from '../../../../src/shared/records.ts'
import { totalIterations } from '../../../../src/shared/task/load/load.ts'
import { workloadsIn } from '../../../../src/shared/task/scenarios/scenarios.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { skippedOf } from '../imported.ts'
import { element, group, headers, importPlan, plan, readerOf } from './plan-text.ts'
import {
  extractor,
  action,
  counter,
  csv,
  defined,
  fragment,
  get,
  loop,
  module,
  once,
  random,
  timer,
  when,
} from './thread-elements.ts'
import { FILES, THREAD_PLANS } from './thread-plans.ts'

const imported = (groups: string) => importPlan(plan({}, groups), {}, readerOf(FILES))

/** The paths and pauses of all iterations. The engine goes through them without a network and without waiting. */
async function executed(groups: string): Promise<(string | number)[]> {
  const { spec: task, skipped } = await imported(groups)
  expect(skipped).toEqual([])
  const files = ofEach(task.data ?? {}, (file) => ({ content: FILES['codes.txt'], ...file }))
  const done: (string | number)[] = []
  for (const { spec } of workloadsIn(withRunValues(requireTaskSpec({ ...task, data: files })))) {
    const data = cursorsOf(await openData(spec), 1)
    const { compiled, requests, flights } = prepareSteps(
      { steps: [{ name: 'only', request: spec.request }], ...spec },
      { data },
    )
    const users = Array.from({ length: spec.load.connections! }, (_, i) => new VirtualUser(i + 1, compiled))
    const iteration = new Iteration(0)
    for (let n = 1; n <= Math.min(totalIterations(spec.load)!, lastRowOf(spec, data)); n++) {
      iteration.begin(users[(n - 1) % users.length]!, n, 0)
      ;(flights[0] ??= new Flight(0, true)).join(iteration)
      for (iteration.step = compiled.first(iteration); iteration.step >= 0; iteration.step = compiled.next(iteration)) {
        flights[0].moveTo(iteration)
        done.push(iteration.pauseMs, requests.requestFor(0).path.slice(1))
        iteration.pauseMs = compiled.steps[iteration.step]!.thinkMs(n)
      }
      done.push(iteration.pauseMs)
    }
  }
  return done.filter((one) => typeof one === 'string' || one > 1)
}

const [a, b, x] = [get('/a'), get('/b'), get('/${x}')]
const think = action(0, timer(1000))

// Conditions are code, see `with-code.test.ts`.
const WITHOUT_CODE = Object.entries(THREAD_PLANS).filter(([, [groups]]) => !groups.includes('<IfController'))

it.each(WITHOUT_CODE)('sends what JMeter sends for %s', async (_, [groups, sent]) => {
  expect((await executed(groups)).map(String).sort().join(' ')).toBe(sent)
})

it.each([
  ['under a Flow Control Action', group({}, a, think, b, think), ['a', 1000, 'b', 1000]],
  ['in a module', fragment('Think', think) + group({}, a, module('Think'), b), ['a', 1000, 'b']],
  ['before the first request, and before an action', group({}, timer(50), a, action(200), b), [50, 'a', 300, 'b']],
  ['in a loop', group({}, a, loop(2, timer(50), b), a), ['a', 50, 'b', 50, 'b', 'a']],
])('pauses for a timer %s', async (_, groups, expected) => {
  expect(await executed(groups)).toEqual(expected)
})

it('keeps apart the variables of thread groups, and the calls that store one name', async () => {
  const groups = group({}, random('x', 600, 800), x) + group({}, random('x', 10, 30), x)
  expect((await executed(groups)).join(' ')).toMatch(/^\d{3} \d{2}$/)
  const calls = group({}, get('/${__Random(1000,9999,x)}'), x, get('/${__Random(1,9,x)}'), x)
  expect((await executed(calls)).join(' ')).toMatch(/^(\d{4}) \1 (\d) \2$/)
})

it('evaluates a user defined variable once for the whole run', async () => {
  const sent = await executed(defined({ x: 'r${__UUID()}' }) + group({ users: 2, loops: 2 }, x) + group({}, x))
  expect([...new Set(sent)]).toEqual([expect.stringMatching(/^r[\da-f-]{36}$/)])
})

it.each(['__Random(1,999999999)', '__RandomString(12,0123456789)', '__time()'])(
  'evaluates %s in a user defined variable once as well',
  async (call) => {
    const sent = await executed(defined({ x: `r\${${call}}` }) + group({ users: 2, loops: 2 }, x) + group({}, x))
    expect([...new Set(sent)]).toEqual([expect.stringMatching(/^r\d+$/)])
  },
)

it('knows the indexes of loops and thread groups', async () => {
  const groups = group({ loops: 2 }, loop(2, get('/${__jm__Users__idx}${__jm__LoopController__idx}${__iterationNum}')))
  expect(await executed(groups)).toEqual(['001', '011', '102', '112'])
})

it('executes all rounds of a long loop', async () => {
  expect(await executed(group({}, a, loop(1500, b)))).toHaveLength(1501)
})

it('reports shared rows that only some iterations read', async () => {
  const result = await imported(
    group({ users: 2, loops: 2 }, counter('n'), when('${n} == 2', csv('codes.txt', 'x'), x)),
  )
  expect(skippedOf(result)).toEqual({ 'IfController / codes.txt': 'skips-values' })
})

it('counts without a flow over TCP, and reports its timers', async () => {
  const tcp = element('TCPSampler', 'T', {
    'TCPSampler.server': 'a.test',
    'TCPSampler.port': '9',
    'TCPSampler.request': '${n}',
  })
  const result = await imported(group({ users: 2, loops: 2 }, timer(50), counter('n', { start: '5' }), tcp))
  expect(result.spec.data).toMatchObject({ Counter: { content: 'number\n5\n5\n6\n6\n' } })
  expect(skippedOf(result)).toMatchObject({ Users: 'only-request' })
})

it('falls back on an outer extractor if the nearest finds nothing', async () => {
  const { spec } = await imported(
    group({}, defined({ x: '' }), extractor('x', '(a)'), get('/a', extractor('x', '(b)')), x),
  )
  expect(spec.steps![0]!.extract).toEqual({
    x_outer_1: 'body "(a)" or "{{step.x}}"',
    x: 'body "(b)" or "{{step.x_outer_1}}"',
  })
})

const randomTimer = (kind: string, delay: number, range: number): string =>
  element(`${kind}RandomTimer`, kind, { 'ConstantTimer.delay': `${delay}`, 'RandomTimer.range': `${range}` })

it.each([
  ['a Gaussian timer', randomTimer('Gaussian', 500, 100), '327ms-673ms', {}],
  ['a Poisson timer', randomTimer('Poisson', 100, 300), '370ms-430ms', {}],
  ['two timers', timer(0, 300) + timer(0, 400), '100ms-600ms', {}],
  ['a wide Gaussian timer', randomTimer('Gaussian', 0, 100), '0s-159ms', { '/b / Gaussian': 'pause-spread' }],
])('keeps the mean and the spread of %s, or reports it', async (_, timers, range, notes) => {
  const result = await imported(group({}, a, get('/b', timers)))
  expect(result.spec.steps![0]!.thinkTime).toContain(range)
  expect(skippedOf(result)).toEqual(notes)
})

it('keeps an extracted value of a URL for the next iteration', async () => {
  const { spec } = await imported(group({ loops: 2 }, get('/a', extractor('x', '(a)')), x))
  expect(spec.flow![0]).toEqual({ if: 'step.x exists', do: [{ set: 'x', value: '{{step.x}}' }] })
  expect(spec.steps![0]!.extract).toEqual({ x: 'body "(a)" or keep' })
})

it('sends a header as it is written until the login has extracted its token', async () => {
  const { spec, skipped } = await imported(
    group({ loops: 2 }, headers({ T: '${x}' }), once(get('/a', extractor('x', '(a)'))), b),
  )
  expect(spec.steps).toMatchObject([
    { once: 'user', request: { headers: { T: '${x}' } } },
    { request: { headers: { T: '{{step.x}}' } } },
  ])
  expect(skipped).toEqual([])
})

it('waits as long as it can without a response timeout', async () => {
  expect((await imported(group({}, a))).spec.transport.timeout).toBe('10m')
})

it('defines the variables of thread groups that are all disabled', async () => {
  const { spec } = await imported(group({}, defined({ x: '7' }), x).replace('enabled="true"', 'enabled="false"'))
  expect(spec.vars).toEqual({ x: '7' })
})

it('needs no expected value for a JSON assertion that does not compare', async () => {
  const assertion = element('JSONPathAssertion', 'J', {
    JSON_PATH: '$.id',
    EXPECTED_VALUE: '${x}',
    JSONVALIDATION: false,
  })
  expect((await imported(group({}, get('/a', assertion)))).spec.checks).toEqual(['$.id exists'])
})
