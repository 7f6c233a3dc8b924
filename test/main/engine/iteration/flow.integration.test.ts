import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runFlow } from '../../../support/flow-run.ts'
import { holdRefusingPort } from '../../../support/refusing-port.ts'

/** Runs tasks with a flow through the whole engine, against a server that records the steps of each iteration. */

async function shop() {
  /** The names of the requested steps, by the number of the iteration. */
  const ways = new Map<string, string[]>()
  const server = createServer((request, response) => {
    const [, step = '', n = ''] = (request.url ?? '').split('/')
    ways.set(n, [...(ways.get(n) ?? []), step])
    response.setHeader('content-type', 'application/json')
    response.end(
      JSON.stringify({
        role: Number(n) % 4 === 0 ? 'admin' : 'guest',
        n: Number(n),
        ...(Number(n) % 2 ? { odd: 1 } : {}),
      }),
    )
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(
    () =>
      new Promise((resolve) => {
        server.close(() => resolve())
        server.closeAllConnections()
      }),
  )
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const step = (name: string, more: object = {}): object => ({
    name,
    request: { url: `${url}/${name}/{{seq}}` },
    ...more,
  })
  return { ways, step, url }
}

const load = { rate: 800, duration: '500ms' }

describe('a flow', () => {
  it('gives repeated steps new random values, but keeps the values of "draw" for the whole iteration', async () => {
    const { ways, step } = await shop()
    const { aggregate } = await runFlow({
      load: { connections: 2, requests: 10 },
      draw: { user: '{{string 8}}{{now}}' },
      steps: [step('{{string 8}}-{{draw.user}}', { name: 'drawn' })],
      flow: [{ repeat: 3, do: ['drawn'] }],
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 10, failed: 0 })
    const values = [...ways.values()].map((way) => way.map((one) => one.split('-')))
    expect(new Set(values.flat().map(([random]) => random)).size).toBe(30)
    for (const way of values) expect(new Set(way.map(([, user]) => user)).size).toBe(1)
  })

  it('repeats blocks, also nested ones, and counts each execution of a step', async () => {
    const { ways, step } = await shop()
    const { aggregate } = await runFlow({
      load: { rate: 40, duration: '500ms' },
      steps: ['a', 'b', 'c'].map((name) => step(name)),
      flow: ['a', { repeat: 2, do: ['b', { repeat: 3, do: ['c'] }] }, 'a'],
    })
    expect(aggregate.ledger()).toMatchObject({ planned: 20, completed: 20, failed: 0 })
    expect(aggregate.steps().map(({ name, requests }) => [name, requests])).toEqual([
      ['a', 40],
      ['b', 40],
      ['c', 120],
    ])
    expect(new Set([...ways.values()].map((way) => way.join('')))).toEqual(new Set(['abcccbccca']))
    expect(ways.size).toBe(20)
  })

  it('follows conditions on extracted values', async () => {
    const { ways, step } = await shop()
    await runFlow({
      load: { connections: 2, requests: 40 },
      steps: [
        step('login', { extract: { role: '$.role', n: '$.n', odd: '$.odd' }, onFailure: 'continue' }),
        ...['admin', 'guest', 'few', 'odd'].map((name) => step(name)),
      ],
      flow: [
        'login',
        { if: 'step.role == "admin"', do: ['admin'], else: ['guest'] },
        { if: 'step.n <= 8', do: ['few'] },
        { if: 'step.odd exists', do: ['odd'] },
      ],
    })
    const expected = Array.from({ length: 40 }, (_, i) => i + 1).map((n) => [
      String(n),
      ['login', n % 4 === 0 ? 'admin' : 'guest', ...(n <= 8 ? ['few'] : []), ...(n % 2 === 1 ? ['odd'] : [])],
    ])
    expect(Object.fromEntries(ways)).toEqual(Object.fromEntries(expected))
  })

  it('chooses by weight and repeats at random in the same way on any number of threads', async () => {
    const run = async (threads: number) => {
      const { ways, step } = await shop()
      const { aggregate } = await runFlow(
        {
          load,
          steps: ['a', 'b', 'c'].map((name) => step(name)),
          flow: [
            'a',
            {
              choose: [
                { weight: 3, do: ['b'] },
                { weight: 1, do: [] },
              ],
            },
            { repeat: '0-3', do: ['c'] },
          ],
        },
        { threads },
      )
      return { ways, counts: aggregate.steps().map(({ requests }) => requests) }
    }
    const [one, two] = [await run(1), await run(2)]
    expect(Object.fromEntries(two.ways)).toEqual(Object.fromEntries(one.ways))
    expect(two.counts).toEqual(one.counts)
    const [a, b, c] = one.counts as [number, number, number]
    expect(a).toBe(400)
    expect(b).toBeGreaterThan(260)
    expect(b).toBeLessThan(340)
    expect(c).toBeGreaterThan(520)
    expect(c).toBeLessThan(680)
    const repetitions = [...one.ways.values()].map((way) => way.filter((name) => name === 'c').length)
    expect(new Set(repetitions)).toEqual(new Set([0, 1, 2, 3]))
  })

  it('draws again each time that a choice is repeated', async () => {
    const { ways, step } = await shop()
    await runFlow({
      load: { rate: 100, duration: '500ms' },
      steps: ['a', 'b'].map((name) => step(name)),
      flow: [{ repeat: 4, do: [{ choose: [{ do: ['a'] }, { do: ['b'] }] }] }],
    })
    expect(new Set([...ways.values()].map((way) => way.join(''))).size).toBeGreaterThan(10)
  })

  it('ends with a step that fails, or continues with the next one if the step allows it', async () => {
    const { ways, step } = await shop()
    const wrong = { checks: ['status == 404'] }
    const { aggregate } = await runFlow({
      load: { connections: 1, requests: 5 },
      steps: [step('a', { ...wrong, onFailure: 'continue' }), step('b', wrong)],
      flow: [
        { repeat: 3, do: ['a'] },
        { repeat: 3, do: ['b'] },
      ],
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 5, failed: 5 })
    expect(new Set([...ways.values()].map((way) => way.join('')))).toEqual(new Set(['aaab']))
  })

  it('can repeat a step 999 times that is not sent because a value is missing', async () => {
    const { ways, step, url } = await shop()
    const { aggregate } = await runFlow({
      load: { connections: 2, requests: 20 },
      steps: [
        step('a', { extract: { gone: '$.gone' }, onFailure: 'continue' }),
        step('b', { request: { url: `${url}/b/{{step.gone}}` }, onFailure: 'continue' }),
      ],
      flow: ['a', { repeat: 999, do: ['b'] }],
    })
    expect(aggregate.ledger()).toMatchObject({ completed: 20, failed: 0 })
    expect(aggregate.steps().map(({ requests, failed }) => [requests, failed])).toEqual([
      [20, 20],
      [19_980, 19_980],
    ])
    expect(ways.size).toBe(20)
  })
})

describe('a transaction', () => {
  it('is counted once each time, and its times are the sums of its steps without pauses', async () => {
    const { step } = await shop()
    const { aggregate } = await runFlow({
      load: { rate: 40, duration: '500ms' },
      steps: [step('a', { thinkTime: '300ms' }), step('b'), step('c')],
      flow: [{ repeat: 2, do: [{ transaction: 'outer', do: ['a', { transaction: 'inner', do: ['b', 'c'] }] }] }, 'c'],
    })
    const steps = aggregate.steps()
    expect(steps.map(({ name, transaction, requests, failed }) => [name, transaction, requests, failed])).toEqual([
      ['a', undefined, 40, 0],
      ['b', undefined, 40, 0],
      ['c', undefined, 60, 0],
      ['outer', true, 40, 0],
      ['inner', true, 40, 0],
    ])
    const [a, b, , outer, inner] = steps.map(({ serviceTime }) => serviceTime.min!)
    expect(inner).toBeGreaterThan(b!)
    expect(outer).toBeGreaterThan(a!)
    expect(aggregate.metrics()[0]).toHaveProperty(
      'min',
      expect.toSatisfy((ms) => ms >= 600),
    )
    expect(steps[3]!.responseTime.min).toBeLessThan(300)
  })

  it('fails with one of its steps, also when that ends the iteration', async () => {
    const { step } = await shop()
    const odd = { checks: ['$.odd exists'] }
    const { aggregate } = await runFlow({
      load: { connections: 2, requests: 20 },
      steps: [step('a', { ...odd, onFailure: 'continue' }), step('b'), step('c', odd), step('d')],
      flow: [
        { transaction: 'continued', do: ['a', 'b'] },
        { transaction: 'stopped', do: ['c', 'd'] },
        { transaction: 'last', do: ['d', { choose: [{ do: ['b'] }] }] },
      ],
    })
    expect(
      aggregate
        .steps()
        .slice(4)
        .map(({ name, requests, failed }) => [name, requests, failed]),
    ).toEqual([
      ['continued', 20, 10],
      ['stopped', 20, 10],
      ['last', 10, 0],
    ])
  })

  it('is not counted if it executes no step, and has no times without a response', async () => {
    const { step } = await shop()
    const silent = await holdRefusingPort()
    onTestFinished(silent.release)
    const { aggregate } = await runFlow({
      load: { connections: 1, requests: 20 },
      steps: [
        step('a', { extract: { odd: '$.odd' }, onFailure: 'continue' }),
        step('gone', { request: { url: silent.url }, onFailure: 'continue' }),
      ],
      flow: [
        'a',
        { transaction: 'even', do: [{ if: 'step.odd not exists', do: ['a'] }] },
        { transaction: 'none', do: ['gone'] },
      ],
    })
    const [, , even, none] = aggregate.steps()
    expect(even).toMatchObject({ name: 'even', requests: 10, failed: 10 })
    expect(none).toMatchObject({ name: 'none', requests: 20, failed: 20, responseTime: { p50: null } })
  })
})

describe('Try once', () => {
  it('follows the flow without pauses, and shows at most 500 steps', async () => {
    const { step } = await shop()
    const tried = async (flow: unknown[]) => {
      const steps = [step('login', { extract: { role: '$.role' }, thinkTime: '10m' }), step('b'), step('c')]
      const result = await tryOnce(requireTaskSpec({ load: { rate: 1, duration: '1s' }, steps, flow }))
      return result.steps!.map(({ name }) => name)
    }
    expect(
      await tried(['login', { repeat: 2, do: ['b'] }, { if: 'step.role == "admin"', do: ['b'], else: ['c'] }]),
    ).toEqual(['login', 'b', 'b', 'c'])
    expect(await tried(['login', { repeat: 300, do: ['b', 'c'] }])).toHaveLength(500)
  })
})
