import { describe, expect, it } from 'vitest'
import { imported, skippedOf } from '../imported.ts'
import { group, http, importPlan, plan, readerOf } from '../jmeter/plan-text.ts'

/** @param at adds settings to the object with this number. */
const configWith = (at: (place: number) => object): object => ({
  ...at(0),
  execution: [{ ...at(1), executor: 'jmeter', scenario: 'shop', concurrency: 2, 'hold-for': '${TIME}' }],
  settings: { env: { TIME: '2m' }, 'artifacts-dir': 'out' },
  modules: { console: { disable: true }, jmeter: { ...at(2), version: '5.6', properties: { ...at(3), path: 'b' } } },
  services: [{ module: 'monitoring', local: [{ interval: '5s' }] }],
  reporting: [{ module: 'final-stats', summary: true }],
  scenarios: {
    unused: { requests: ['/x'] },
    shop: {
      ...at(4),
      'default-address': 'http://shop.test',
      requests: [
        {
          ...at(5),
          url: '/a',
          assert: [{ ...at(6), contains: 'ok' }],
          'extract-regexp': { v: { ...at(7), regexp: '(a)' } },
        },
        { ...at(8), loop: 2, do: [{ ...at(9), url: '/${__P(path)}/${v}' }] },
      ],
    },
  },
})

describe('a Taurus configuration', () => {
  it('has no notes for what does not affect the load, which can use variables', async () => {
    const result = await imported(configWith(() => ({})))
    expect(skippedOf(result)).toEqual({})
    expect(result.spec.load).toEqual({ connections: 2, duration: '2m', cutOff: true })
  })

  it.each([...Array(10).keys()])('lists an unknown setting in object %i', async (place) => {
    const { skipped } = await imported(configWith((at) => (at === place ? { planted: 1 } : {})))
    expect(skipped.map(({ what }) => what)).toEqual([expect.stringContaining('planted')])
  })

  it('changes the variables and elements of a plan, and keeps its ramp-up and its action on errors', async () => {
    const users = group({ ramp: 5 }, http('A', 'GET /${v}'), http('Admin page', 'GET /admin'))
    const scenario = {
      script: 'a.jmx',
      variables: { v: 'new' },
      modifications: { disable: 'Admin*', 'set-prop': { 'A>x': 1 } },
    }
    const result = await importPlan(
      JSON.stringify({ execution: [{ concurrency: 3, iterations: 2, scenario }] }),
      {},
      readerOf({ 'a.jmx': plan({ v: 'old' }, users.replace('>continue<', '>stoptest<')) }),
    )
    expect(result.spec).toMatchObject({
      load: { ramp: '5s' },
      vars: { v: 'new' },
      steps: [{ name: 'A' }],
      abortOnFail: true,
    })
    expect(Object.keys(skippedOf(result))).toEqual(['execution.1.scenario.modifications.set-prop'])
  })
})
