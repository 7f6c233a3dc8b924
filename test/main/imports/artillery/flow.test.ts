import { describe, expect, it } from 'vitest'
import { imported, requestsOf, skippedOf } from '../imported.ts'
import { importFlow, importScript } from './scripts.ts'

const [a, b, c] = ['a', 'b', 'c'].map((name) => ({ get: { url: `/${name}`, name } })) as [object, object, object]
const login = {
  post: {
    url: '/login',
    name: 'login',
    capture: [
      { json: '$.role', as: 'role' },
      { json: '$.ids', as: 'ids' },
    ],
  },
}

describe('the scenarios of an Artillery script', () => {
  it('are chosen by weight, and measured by name if they send several requests', async () => {
    const imported = await importScript({
      scenarios: [
        { name: 'Buy', weight: 3, flow: [a, b] },
        { name: 'Browse', flow: [c] },
        { name: 'Old', weight: 0, flow: [c] },
        { name: 'Chat', engine: 'kafka', flow: [{ send: 'hello' }] },
        { name: 'Visit', engine: 'playwright', testFunction: 'visit' },
      ],
    })
    expect(imported.spec.flow).toEqual([
      { choose: [{ weight: 3, do: [{ transaction: 'Buy', do: ['a', 'b'] }] }, { do: ['c'] }] },
    ])
    expect(skippedOf(imported)).toEqual({ Old: 'disabled', 'Chat: kafka': 'not-http', 'Visit: playwright': 'not-http' })
  })

  it('can use what is extracted before the test', async () => {
    const imported = await importScript({
      before: { flow: [{ post: { url: '/login', capture: { json: '$.token', as: 'token' } } }] },
      scenarios: [{ flow: [{ get: { url: '/orders', headers: { Authorization: 'Bearer {{ token }}' } } }] }],
      after: { flow: [{ post: '/logout' }] },
    })
    expect(imported.spec.steps).toMatchObject([
      { name: 'POST /login', once: 'setup', extract: { token: '$.token' } },
      { name: 'GET /orders', request: { headers: { Authorization: 'Bearer {{step.token}}' } } },
      { name: 'POST /logout', once: 'teardown' },
    ])
    expect(skippedOf(imported)).toEqual({})
  })
})

describe('the flow of an Artillery scenario', () => {
  it.each<[string, object, unknown[]]>([
    ['a loop', { loop: [a, b], count: 3 }, [{ repeat: 3, do: ['a', 'b'] }]],
    ['a loop of random length', { loop: [a], count: '2-4' }, [{ repeat: 2, do: ['a'] }]],
    ['parallel requests on the one connection of a user', { parallel: [a, b] }, ['a', 'b']],
    [
      'a probability',
      { get: { url: '/a', name: 'a', probability: 30 } },
      [
        {
          choose: [
            { weight: 30, do: ['a'] },
            { weight: 70, do: [] },
          ],
        },
      ],
    ],
    [
      'a comparison',
      { get: { url: '/a', name: 'a', ifTrue: 'role == "admin"' } },
      [{ if: 'step.role == "admin"', do: ['a'] }],
    ],
    ['nested lists', [[a], [b]], ['a', 'b']],
  ])('%s becomes part of the flow', async (_, step, flow) => {
    const imported = await importFlow([login, step, c])
    const order = imported.spec.flow ?? imported.spec.steps!.map(({ name }) => name)
    expect(order).toEqual(['login', ...flow, 'c'])
    expect(skippedOf(imported)).toEqual({})
  })

  it.each([
    ['buys', false],
    ['not buys', true],
    ['shop == "eu"', true],
    ['items > 2', false],
    ['items >= 2', true],
  ])('decides the condition %s at once, because its variable is fixed', async (ifTrue, isSent) => {
    const variables = { buys: false, shop: 'eu', items: 2 }
    const imported = await importFlow([b, { get: { url: '/a', name: 'a', ifTrue } }, c], { variables })
    expect(imported.spec.flow).toBeUndefined()
    expect(Object.keys(requestsOf(imported))).toEqual(isSent ? ['b', 'a', 'c'] : ['b', 'c'])
  })

  it('keeps the condition if a response changes its variable', async () => {
    const flow = [login, { get: { url: '/a', name: 'a', ifTrue: 'role == "admin"' } }]
    const { spec } = await importFlow(flow, { variables: { role: 'guest' } })
    expect(spec.flow).toEqual(['login', { if: 'step.role == "admin"', do: ['a'] }])
  })

  it('takes an empty text, 0 and false as false', async () => {
    const { spec } = await importFlow([login, { get: { url: '/a', ifTrue: 'role' } }])
    const [, pattern] = /step.role matches "(.*)"/.exec((spec.flow![1] as { if: string }).if)!
    const values = ['', '0', 'false', 'true', '01', 'f', 'fals', 'falsy', 'false1', 'friend']
    expect(values.filter((value) => !new RegExp(pattern!).test(value))).toEqual(['', '0', 'false'])
  })

  it('gives each user a connection and accepts compression, and shares the connections of a pool', async () => {
    expect((await importFlow([a, b])).spec).toMatchObject({
      headers: { 'Accept-Encoding': 'gzip, deflate, br' },
      transport: { connectionScope: 'iteration' },
    })
    expect((await importFlow([{ parallel: [a, b] }], { http: { pool: 5 } })).spec).toMatchObject({
      flow: [{ parallel: ['a', 'b'] }],
      transport: { connectionScope: 'shared' },
    })
  })

  it('joins the target and a path as they are', async () => {
    expect((await importFlow([a], { target: 'http://shop.test/' })).spec.request.url).toBe('http://shop.test//a')
  })

  it('takes weights from variables, and reports what Artillery executes differently', async () => {
    const imported = await importScript({
      variables: { often: 3 },
      config: { phases: [2, 5].map((maxVusers) => ({ duration: 1, arrivalRate: 1, maxVusers })) },
      scenarios: [{ weight: '{{ often }}', flow: [a, { think: 0.5 }, b] }, { flow: [{ loop: [c], count: 2000 }] }],
    })
    expect(imported.spec.flow).toMatchObject([{ choose: [{ weight: 3 }, {}] }])
    expect(Object.values(skippedOf(imported))).toEqual(['outside-config', 'fraction', 'fewer-rounds', 'all-phases'])
  })

  it('unrolls loops whose requests differ', async () => {
    const imported = await importFlow([
      {
        loop: [
          { get: '/orders/{{ $loopElement.id }}' },
          { loop: [{ post: { url: '/x', json: '{{ $loopElement }}' } }], over: [7] },
        ],
        over: [{ id: 'x' }, { id: 'y' }],
      },
      { loop: [{ get: '/pages/{{ $loopCount }}' }], count: 2 },
    ])
    expect(Object.values(requestsOf(imported)).map(({ url, body }) => [url, body])).toEqual([
      ['http://shop.test/orders/x', undefined],
      ['http://shop.test/x', '7'],
      ['http://shop.test/orders/y', undefined],
      ['http://shop.test/x', '7'],
      ['http://shop.test/pages/0', undefined],
      ['http://shop.test/pages/1', undefined],
    ])
    expect(skippedOf(imported)).toEqual({})
  })

  it('gives each user one of the lists of a variable to loop over', async () => {
    const flow = [{ loop: [{ get: '/orders/{{ $loopElement }}' }], over: 'ids' }]
    const one = await importFlow(flow, { variables: { ids: [[1, 2]] } })
    expect(one.spec.steps!.map(({ name }) => name)).toEqual(['GET /orders/1', 'GET /orders/2'])
    const several = await importFlow(flow, { variables: { ids: [[1, 2], [3]] } })
    expect(several.spec.flow).toEqual([
      { choose: [{ do: ['GET /orders/1', 'GET /orders/2'] }, { do: ['GET /orders/3'] }] },
    ])
    expect(skippedOf(several)).toEqual({})
  })

  it('treats lists in a field of a variable as the elements of the loop', async () => {
    const flow = [{ loop: [{ get: '/orders/{{ $loopElement[0] }}' }], over: 'shop.ids' }]
    const { spec } = await importFlow(flow, { variables: { shop: { ids: [[1, 2], [3]] } } })
    expect(spec.steps!.map(({ name }) => name)).toEqual(['GET /orders/1', 'GET /orders/3'])
    expect(spec.flow).toBeUndefined()
  })

  it('draws the elements at random if the lists of a loop are too long to unroll', async () => {
    const ids = Array.from({ length: 500 }, (_, index) => [index, index + 500])
    const imported = await importFlow([{ loop: [{ get: '/{{ $loopElement }}' }], over: 'ids' }], { variables: { ids } })
    expect(imported.spec.flow).toEqual([{ repeat: 2, do: [imported.spec.steps![0]!.name] }])
    expect(skippedOf(imported)).toEqual({ 'scenario 1: loop': 'at-random' })
  })

  it('goes through a captured list', async () => {
    const { spec, skipped } = await importFlow([
      login,
      { loop: [{ get: '/orders/{{ $loopElement.id }}/{{ $loopElement.tags[0] }}' }], over: 'ids' },
    ])
    expect(spec.steps).toMatchObject([
      { extract: { ids_list: '$.ids[*] all or "[]"' } },
      { request: { url: 'http://shop.test/orders/{{step.ids_item.id}}/{{step.ids_item.tags.0}}' } },
    ])
    expect(spec.flow![1]).toMatchObject({ forEach: 'step.ids_list', as: 'ids_item' })
    expect(skipped).toEqual([])
  })

  it('reports loops that it cannot repeat exactly', async () => {
    const imported = await importFlow([
      login,
      { loop: [{ get: '/orders/{{ $loopElement.id }}/{{ $loopCount }}' }], over: 'ids' },
      { loop: [{ get: '/pages/{{ $loopCount }}' }], count: 200 },
      { loop: [a], whileTrue: 'isWaiting' },
    ])
    expect(imported.spec.steps![0]!.extract).toMatchObject({ ids_0_id: '$.ids[0].id' })
    expect(Object.values(requestsOf(imported)).map(({ url }) => url)).toEqual([
      'http://shop.test/login',
      'http://shop.test/orders/{{step.ids_0_id}}/0',
      'http://shop.test/pages/{{int 0 199}}',
      'http://shop.test/a',
    ])
    expect(skippedOf(imported)).toEqual({
      'scenario 1: loop over ids': 'first-element',
      'scenario 1: loop': 'at-random',
      'scenario 1: loop whileTrue isWaiting': 'once-per-iteration',
    })
  })

  it('keeps the pauses between requests', async () => {
    const { spec } = await importFlow([
      a,
      { think: 1 },
      { think: '500ms', jitter: '20%' },
      b,
      { think: '{{ $randomNumber(1, 3) }}' },
      c,
      { think: 5 },
    ])
    expect(spec.steps!.map(({ thinkTime }) => thinkTime)).toEqual(['1.4s-1.6s', '1s-3s', undefined])
  })

  it('keeps the last pause within the iteration if the number of users is limited', async () => {
    const config = { target: 'http://shop.test', phases: [{ duration: 1, arrivalRate: 5, maxVusers: 2 }] }
    const { spec, skipped } = await imported({ config, scenarios: [{ flow: [a, { think: 5 }] }] })
    expect([spec.flow?.at(-1), skipped]).toEqual([{ pause: '5s' }, []])
  })

  it('keeps pauses at the start, within and after a loop, and after a request that may be skipped', async () => {
    const maybe = { get: { url: '/m', probability: 5 } }
    const loop = { loop: [{ think: 2 }, a], count: 3 }
    const { spec, skipped } = await importFlow([{ think: 1 }, c, loop, { think: 3 }, maybe, { think: 4 }, b])
    expect(spec.flow).toMatchObject([
      { pause: '1s' },
      'c',
      { do: [{ pause: '2s' }, 'a'] },
      { pause: '3s' },
      {},
      { pause: '4s' },
      'b',
    ])
    expect(skipped).toEqual([])
  })

  it('reports all custom code, and imports the rest', async () => {
    const imported = await importScript({
      config: { processor: './code.js', plugins: { expect: {}, fuzzer: {} } },
      scenarios: [
        {
          name: 'Buy',
          beforeScenario: 'prepare',
          flow: [
            { log: 'start' },
            { function: 'choose' },
            { get: { url: '/{{ item }}', name: 'item', beforeRequest: 'sign' } },
            { emit: 'x' },
          ],
        },
      ],
    })
    expect(imported.spec.request.url).toBe('http://shop.test/{{env.item}}')
    expect(skippedOf(imported)).toEqual({
      'plugins: fuzzer': 'unsupported',
      './code.js': 'processor-unreadable',
      'Buy: prepare': 'script',
      'Buy: choose': 'script',
      'Buy: item: beforeRequest sign': 'script',
      'Buy: emit': 'unsupported',
      '{{ item }}': 'no-property',
    })
  })

  it('refuses a script without a request that can be sent', async () => {
    await expect(importScript({ scenarios: [{ name: 'Chat', engine: 'kafka', flow: [] }] })).rejects.toMatchObject({
      hint: expect.stringContaining('Chat: kafka') as string,
    })
    await expect(importScript({ config: { phases: [{ duration: 1 }] } })).rejects.toMatchObject({
      message: 'This Artillery file contains no scenarios.',
    })
  })
})
