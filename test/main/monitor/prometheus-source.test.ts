import { text } from 'node:stream/consumers'
import { describe, expect, test } from 'vitest'
import type { Monitor } from '../../../src/main/monitor/monitor.ts'
import { listen, monitorOf, valuesOf } from './monitored.ts'

const OWN = 'sum(jobs_waiting)'
const REFUSED = { status: 'error', error: '=~ is an unsupported matchtype for the __name__ label' }
const result = (series: object[], more = {}): object => ({
  status: 'success',
  data: { resultType: 'vector', result: series },
  ...more,
})
const three = (more = {}): object => result([{ metric: {}, value: [100, '3'] }], more)

/** @param answer gets the query, which is empty in a request for the names of all metrics. */
async function monitorWith(answer: (query: string) => object): Promise<Monitor> {
  const url = await listen((request, response) => {
    void text(request).then((form) => {
      const body = answer(new URLSearchParams(form).get('query') ?? '')
      response.writeHead(body === REFUSED ? 400 : 200).end(JSON.stringify(body))
    })
  })
  const auth = { type: 'bearer', token: 'secret-token' } as const
  return monitorOf(url, {
    type: 'prometheus',
    auth,
    labels: { job: 'shop' },
    series: [{ name: 'Waiting', query: OWN }],
  })
}

describe('an answer with data', () => {
  test.each([
    [
      { warnings: ['store\nsecret-token is down'] },
      expect.stringMatching(/Prometheus warns: store (?!secret)\S+ is down$/),
    ],
    [{ isPartial: true }, expect.stringContaining('may be incomplete')],
    [{ warnings: ['PromQL info: metric might not be a counter'], infos: ['a hint'] }, undefined],
    [{ warnings: null }, undefined],
  ])('and %j keeps its values', async (more, problem) => {
    const reading = await (await monitorWith((query) => (query === OWN ? three(more) : result([])))).read()
    expect(valuesOf(reading)).toEqual({ Waiting: 3 })
    expect(reading.text).toEqual(problem)
  })

  test('warns also if it is that for the known series', async () => {
    const monitor = await monitorWith((query) => (query === OWN ? three() : result([], { warnings: ['no store'] })))
    expect((await monitor.read()).text).toContain('no store')
  })
})

describe('a server that refuses patterns of names', () => {
  const CPU = '{__name__="process_cpu_seconds_total",job="shop"}'
  const metric = { __name__: 'process_cpu_seconds_total', job: 'shop', instance: 'a' }
  const names = { status: 'success', data: ['other', metric.__name__] }

  function answer(query: string): object {
    if (query.includes('=~')) return REFUSED
    if (query === OWN) return three()
    const values = [
      [80, '1'],
      [90, '3'],
    ]
    return result(query.startsWith(CPU) ? [{ metric, ...(query === CPU ? { value: [100, '3'] } : { values }) }] : [])
  }

  test('is asked for each known name that it lists', async () => {
    const asked: string[] = []
    const monitor = await monitorWith((query) => (asked.push(query), query === '' ? names : answer(query)))
    expect(valuesOf(await monitor.read())).toEqual({ Waiting: 3, 'process.cpu': 0.2 })
    asked.length = 0
    expect((await monitor.read()).text).toBeUndefined()
    expect(asked).toEqual([CPU, `${CPU}[21s]`, OWN])
  })

  test('is asked for all known names if it lists none', async () => {
    const monitor = await monitorWith((query) => (query === '' ? REFUSED : answer(query)))
    await expect
      .poll(async () => valuesOf(await monitor.read()), { timeout: 30_000 })
      .toEqual({ Waiting: 3, 'process.cpu': 0.2 })
  })

  test("still answers the user's queries if it refuses all others", async () => {
    const reading = await (await monitorWith((query) => (query === OWN ? three() : REFUSED))).read()
    expect(valuesOf(reading)).toEqual({ Waiting: 3 })
    expect(reading.text).toMatch(/only the results of your queries.*unsupported matchtype/)
  })
})
