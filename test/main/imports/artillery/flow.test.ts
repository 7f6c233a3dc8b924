import { describe, expect, it } from 'vitest'
import { requestsOf, skippedOf } from '../imported.ts'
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
    ['parallel requests', { parallel: [a, b] }, [{ parallel: ['a', 'b'] }]],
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
    ['a value that exists', { get: { url: '/a', name: 'a', ifTrue: 'role' } }, [{ if: 'step.role exists', do: ['a'] }]],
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
      { loop: [{ get: '/orders/{{ $loopElement.id }}' }], over: 'ids' },
    ])
    expect(spec.steps).toMatchObject([
      { extract: { ids_id_list: '$.ids[*].id all or "[]"' } },
      { request: { url: 'http://shop.test/orders/{{step.ids_id}}' } },
    ])
    expect(spec.flow![1]).toMatchObject({ forEach: 'step.ids_id_list', as: 'ids_id' })
    expect(skipped).toEqual([])
  })

  it('reports loops that it cannot repeat exactly', async () => {
    const imported = await importFlow([
      login,
      { loop: [{ get: '/orders/{{ $loopElement.id }}/{{ $loopCount }}' }], over: 'ids' },
      { loop: [{ get: '/pages/{{ $loopCount }}' }], count: 200 },
      { loop: [a], whileTrue: 'isWaiting' },
    ])
    expect(imported.spec.steps![0]!.extract).toEqual({ ids_0_id: '$.ids[0].id' })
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

  it('reports a pause between a loop and the next request, which it cannot keep', async () => {
    const loop = { loop: [a], count: 3 }
    expect(skippedOf(await importFlow([loop, { think: 2 }, b]))).toEqual({ 'scenario 1: think 2': 'pause-after-loop' })
    expect(skippedOf(await importFlow([{ think: 1 }, loop, { think: 2 }]))).toEqual({})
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
