import { describe, expect, it } from 'vitest'
import { skippedOf } from '../../imported.ts'
import { element, group, http, importGroup, importPlan, plan, readerOf } from '../plan-text.ts'

const [a, b, c] = ['a', 'b', 'c'].map((name) => http(name, `GET /${name}`)) as [string, string, string]
const extracted = (name: string): string =>
  element('JSONPostProcessor', name, {
    'JSONPostProcessor.referenceNames': name,
    'JSONPostProcessor.jsonPathExprs': `$.${name}`,
  })
const token = extracted('token') + extracted('role')
const login = http('login', 'POST /login', {}, token)

describe('controllers of a JMeter plan', () => {
  it.each([
    ['a loop', element('LoopController', 'L', { 'LoopController.loops': '3' }, a, b), [{ repeat: 3, do: ['a', 'b'] }]],
    ['a transaction', element('TransactionController', 'Buy', {}, a, b), [{ transaction: 'Buy', do: ['a', 'b'] }]],
    ['a random part', element('RandomController', 'R', {}, a, b), [{ choose: [{ do: ['a'] }, { do: ['b'] }] }]],
    [
      'a random order',
      element('RandomOrderController', 'R', {}, a, b),
      [{ choose: [{ do: ['a', 'b'] }, { do: ['b', 'a'] }] }],
    ],
    ['a random part of one', element('RandomController', 'R', {}, a), undefined],
    ['parallel requests', element('com.blazemeter.ParallelSampler', 'P', {}, a, b), [{ parallel: ['a', 'b'] }]],
    [
      'a weighted part',
      element(
        'com.blazemeter.jmeter.control.WeightedSwitchController',
        'W',
        {
          weights: [
            ['a', '3'],
            ['b', '1'],
          ],
        },
        a,
        b,
      ),
      [
        {
          choose: [
            { weight: 3, do: ['a'] },
            { weight: 1, do: ['b'] },
          ],
        },
      ],
    ],
    ['a fixed switch', element('SwitchController', 'S', { 'SwitchController.value': '1' }, a, b), undefined],
  ])('%s becomes part of the flow', async (_, controller, flow) => {
    const { spec, skipped } = await importGroup(controller, c)
    expect(spec.flow).toEqual(flow === undefined ? undefined : [...flow, 'c'])
    expect(skipped).toEqual([])
  })

  it('a constant condition is evaluated during the import, and an unsupported one is reported', async () => {
    const when = (name: string, condition: string, ...inside: string[]): string =>
      element('IfController', name, { 'IfController.condition': condition }, ...inside)
    const text = plan(
      { env: 'test', saves: '0' },
      group(
        {},
        when('yes', '"${env}" == "test"', a),
        when('no', '"${env}" == "live"', b),
        when('off', '"${saves}" != false', b),
        when('odd', '${__groovy(foo())}', c),
      ),
    )
    const result = await importPlan(text)
    expect(result.spec.steps!.map(({ name }) => name)).toEqual(['a', 'c'])
    expect(skippedOf(result)).toEqual({ 'Users / odd': 'untranslated' })
  })

  it('a loop around all requests repeats the iterations, with the same cookies', async () => {
    const cookies = element('CookieManager', 'Cookies', { 'CookieManager.clearEachIteration': true })
    const loop = element('LoopController', 'Loop', { 'LoopController.loops': '5' }, a, b)
    const { spec } = await importPlan(plan({}, group({ users: 3 }, cookies, loop)))
    expect(spec).toMatchObject({ load: { connections: 3, iterationsPerUser: 5 }, cookies: 'user' })
    expect(spec.flow).toBeUndefined()
  })

  it('requests before an endless loop or in a Once Only Controller are sent once per user', async () => {
    const forever = element('LoopController', 'Forever', { 'LoopController.loops': -1 }, a)
    const { spec } = await importPlan(plan({}, group({ users: 5, seconds: 60 }, login, forever)))
    expect(spec).toMatchObject({
      load: { connections: 5, duration: '1m' },
      steps: [{ name: 'login', once: 'user' }, { name: 'a' }],
    })
    expect(spec.flow).toBeUndefined()
    const once = element('OnceOnlyController', 'Once', {}, login)
    const looped = await importPlan(plan({}, group({ users: 5, loops: 9 }, once, a, b)))
    expect(looped.spec.steps!.map(({ name, once: when }) => [name, when])).toEqual([
      ['login', 'user'],
      ['a', undefined],
      ['b', undefined],
    ])
  })

  it('a request that needs a value of another branch sends its last value, or its name', async () => {
    const maybe = element('RandomController', 'Maybe', {}, login, a)
    const { spec } = await importGroup(maybe, http('use', 'GET /use/${token}'))
    expect(spec.flow).toEqual([
      { if: 'step.token not exists', do: [{ set: 'token', value: '${token}' }] },
      { choose: [{ do: ['login'] }, { do: ['a'] }] },
      'use',
    ])
  })

  it('modules and included plans are executed where a controller refers to them', async () => {
    const module = element('ModuleController', 'Use login', {
      'ModuleController.node_path': ['Test Plan', 'Shop', 'Parts', 'login'],
    })
    const include = element('IncludeController', 'More', { 'IncludeController.includepath': 'parts/more.jmx' })
    const text = plan({}, element('TestFragmentController', 'Parts', {}, login), group({}, module, include, a))
    const more = `<jmeterTestPlan><hashTree>${element('TestFragmentController', 'F', {}, b)}</hashTree></jmeterTestPlan>`
    const result = await importPlan(text, {}, readerOf({ 'more.jmx': more }))
    expect(result.spec.steps!.map(({ name }) => name)).toEqual(['login', 'b', 'a'])
    expect(result.skipped).toEqual([])
  })

  it('an included plan brings its own variables and values', async () => {
    const include = element('IncludeController', 'Log in', { 'IncludeController.includepath': 'parts/login.jmx' })
    const use = http('use', 'GET /${shop}?token=${token}')
    const other = plan({ shop: 'books' }, login, use)
    const result = await importPlan(plan({}, group({}, include)), {}, readerOf({ 'parts/login.jmx': other }))
    expect(result.spec.steps).toMatchObject([
      { name: 'login', extract: { token: '$.token or ""' } },
      { request: { url: 'http://shop.test:8080/{{vars.shop}}?token={{step.token}}' } },
    ])
    expect(result.skipped).toEqual([])
    const missing = await importPlan(plan({}, group({}, include, a)), {}, readerOf({}))
    expect(skippedOf(missing)).toEqual({ 'Log in: parts/login.jmx': 'unreadable' })
    expect(skippedOf(await importPlan(plan({}, group({}, include, a))))).toEqual({
      'Log in: parts/login.jmx': 'file-part',
    })
  })

  it('thread groups for setup and teardown are executed once per run, and share values as properties', async () => {
    const share = element('JSR223PostProcessor', 'Share', { script: 'props.put("key", vars.get("token"));' })
    const setup = element('SetupThreadGroup', 'Before', {}, http('create', 'POST /accounts', {}, token, share))
    const teardown = element('PostThreadGroup', 'After', {}, http('delete', 'DELETE /accounts/${__P(key)}'))
    const result = await importPlan(
      plan({}, setup, group({ users: 2, ramp: 20 }, http('use', 'GET /?key=${__P(key)}')), teardown),
    )
    expect(result.spec).toMatchObject({
      load: { connections: 2, iterationsPerUser: 1 },
      steps: [{ name: 'create', once: 'setup' }, { name: 'use' }, { name: 'delete', once: 'teardown' }],
    })
    expect(result.spec.flow).toBeUndefined()
    expect(result.skipped).toEqual([])
  })

  it.each([
    [
      'a property',
      element('BeanShellAssertion', 'Share', { 'BeanShellAssertion.query': '${__setProperty(key,${token})}' }),
      '${__P(key,)}',
    ],
    [
      'a variable of a script',
      element('JSR223PostProcessor', 'Share', { script: 'String key = vars.get("token")\nprops.put("key", key)' }),
      '${__P(key,)}',
    ],
    [
      'a part of the response',
      element('JSR223PostProcessor', 'Share', {
        script:
          'def all = new groovy.json.JsonSlurper().parseText(prev.getResponseDataAsString())\nprops.put("token", all.token)',
      }),
      '${__property(token)}',
    ],
  ])('a thread group that logs in once for others is part of the setup, with %s', async (_, share, value) => {
    const use = group({ users: 2, loops: 5 }, http('use', `GET /?key=${value}`))
    const result = await importPlan(plan({}, group({}, http('log in', 'POST /login', {}, token, share)), use))
    expect(result.spec).toMatchObject({
      load: { connections: 2, iterationsPerUser: 5 },
      steps: [{ name: 'log in', once: 'setup' }, { name: 'use' }],
    })
    expect(result.skipped).toEqual([])
  })

  it('a loop over variables repeats its requests for each of them', async () => {
    const loop = (input: string): string =>
      element(
        'ForeachController',
        'Each',
        { 'ForeachController.inputVal': input, 'ForeachController.returnVal': 'colour' },
        http('get', 'GET /${colour}'),
      )
    const result = await importPlan(plan({ c_1: 'red', c_2: 'blue' }, group({}, loop('c'))))
    expect(result.spec.flow).toEqual([
      { set: 'colour', value: '{{vars.c_1}}' },
      'get',
      { set: 'colour', value: '{{vars.c_2}}' },
      'get',
    ])
    expect(result.skipped).toEqual([])
    const extracted = await importGroup(login, loop('role'))
    expect(extracted.spec.steps!.map(({ request }) => request.url)).toEqual([
      'http://shop.test:8080/login',
      'http://shop.test:8080/{{step.colour}}',
    ])
    expect(extracted.spec.steps![0]!.extract).toEqual({ role_all: '$.role all or "[]"' })
    expect(extracted.spec.flow).toMatchObject(['login', { forEach: 'step.role_all', as: 'colour', do: ['get'] }])
    expect(extracted.skipped).toEqual([])
  })

  it('a thread group beside the test plan is executed as well', async () => {
    const text = plan({}, group({}, a)).replace(
      '</hashTree></jmeterTestPlan>',
      `${element('PostThreadGroup', 'After', {}, http('end', 'GET http://a.test/end'))}</hashTree></jmeterTestPlan>`,
    )
    expect((await importPlan(text)).spec.steps).toMatchObject([{ name: 'a' }, { name: 'end', once: 'teardown' }])
  })

  it.each([
    [{}, [{ transaction: 'Buy', includePauses: true, do: [{ pause: '1s' }, 'a', { pause: '2s' }] }, 'b']],
    [
      { 'TransactionController.includeTimers': true, 'TransactionController.parent': true },
      [{ transaction: 'Buy', includePauses: true, do: [{ pause: '1s' }, 'a'] }, 'b'],
    ],
    [{ 'TransactionController.includeTimers': false }, [{ pause: '1s' }, { transaction: 'Buy', do: ['a'] }, 'b']],
  ])('a transaction with %j keeps the pauses that it measures', async (settings, flow) => {
    const timed = http('a', 'GET /a', {}, element('ConstantTimer', 'Timer', { 'ConstantTimer.delay': '1000' }))
    const pause = element('TestAction', 'Wait', { 'ActionProcessor.action': 1, 'ActionProcessor.duration': '2000' })
    const imported = await importGroup(element('TransactionController', 'Buy', settings, timed, pause), b)
    expect([imported.spec.flow, imported.skipped]).toEqual([flow, []])
  })

  it('transactions keep their names, unless one is inside another', async () => {
    const buy = (...inside: string[]): string => element('TransactionController', 'Buy', {}, ...inside)
    const { spec } = await importGroup(buy(a), buy(b, buy(c)))
    expect(spec.flow).toEqual([
      { transaction: 'Buy', do: ['a'] },
      { transaction: 'Buy', do: ['b', { transaction: 'Buy 2', do: ['c'] }] },
    ])
  })
})
