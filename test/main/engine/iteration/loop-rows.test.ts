import { expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runGenerated, sharingEngine } from '../../../generated/execute.ts'
import { startSite } from '../../../support/site.ts'

const engine = sharingEngine()
const load = { users: 1, iterations: 2 }
const upTo = (count: number) => Array.from({ length: count }, (_, i) => i + 1)
const codes = (mode: string, rows: number) => ({
  codes: { csv: 'a.csv', mode, content: ['id', ...upTo(rows)].join('\n') },
})
const loop = (repeat: number | string, ...parts: unknown[]) => ({ repeat, nextRow: 'codes', do: parts })
const stepsTo = (site: string) => [{ name: 'use', request: { url: `${site}/{{codes.id}}` } }]

async function rowsSent(task: (steps: object[], site: string) => object, threads = 1): Promise<number[]> {
  const sent: number[] = []
  const site = await startSite(({ path }) => ({ json: { count: sent.push(Number(path.slice(1))) } }))
  await runGenerated(engine, task(stepsTo(site), site) as never, 1, threads)
  return sent
}

it.each([
  ['sequential', 6, [loop(4, 'use')], [1, 2, 3, 4, 5, 6, 1, 2]],
  ['unique', 7, [loop(4, 'use')], [1, 2, 3, 4]],
  ['user', 9, [loop(3, 'use')], [1, 2, 3, 1, 2, 3]],
  ['unique', 9, ['use', loop(2, 'use'), 'use'], [1, 1, 2, 2, 3, 3, 4, 4]],
  ['unique', 10, [{ repeat: 2, do: [loop(2, 'use')] }, loop(1, 'use')], upTo(10)],
  ['unique', 4, [loop(2, { parallel: ['use', 'use'] })], [1, 1, 2, 2, 3, 3, 4, 4]],
])('takes %s rows of %i in %j', async (mode, rows, flow, expected) => {
  expect(await rowsSent((steps) => ({ load, steps, flow, data: codes(mode, rows) }))).toEqual(expected)
})

it('draws a random row in each round, which drawn values follow', async () => {
  const sent = await rowsSent((steps, site) => ({
    load,
    data: codes('random', 5000),
    draw: { code: '{{codes.id}}' },
    steps: [...steps, { name: 'drawn', request: { url: `${site}/{{draw.code}}` } }],
    flow: [loop(4, 'use', 'drawn')],
  }))
  expect(sent).toEqual([...new Set(sent)].flatMap((row) => [row, row]))
})

it('takes sequential rows one after the other if the number of rounds varies', async () => {
  const task = { load: { users: 2, iterations: 8 }, flow: [loop('1-5', 'use')], data: codes('sequential', 50) }
  const sent = await rowsSent((steps) => ({ ...task, steps }))
  expect(sent.sort((a, b) => a - b)).toEqual(upTo(sent.length))
})

it('masks a password inside a value of a JSON row', async () => {
  const site = await startSite(() => ({ status: 500, json: { error: 'opensesame is wrong' } }))
  const data = { codes: { jsonl: 'a.jsonl', content: '{"id":1,"user":{"password":"opensesame"}}' } }
  expect((await tryOnce(requireTaskSpec({ load, data, steps: stepsTo(site) }))).body).toContain('••• is wrong')
})

it('reaches all sequential rows although a loop ends before its limit', async () => {
  const flow = [{ until: 'codes.id exists', nextRow: ['codes'], do: ['use'] }]
  const task = { load: { users: 1, iterations: 5 }, flow, data: codes('sequential', 5) }
  expect((await rowsSent((steps) => ({ ...task, steps }))).sort()).toEqual(upTo(5))
})

it.each([
  { users: 4, duration: '1m' },
  { rate: 200, duration: '1m' },
  { users: 4, iterationsPerUser: 9 },
])('uses each unique row once on two threads, and then ends: %j', async (long) => {
  const sent = await rowsSent((steps) => ({ load: long, steps, flow: [loop(3, 'use')], data: codes('unique', 25) }), 2)
  expect(sent.sort((a, b) => a - b)).toEqual(upTo(24))
})

it('gives the users of two scenarios separate rows', async () => {
  const each = { users: 2, iterationsPerUser: 1 }
  const sent = await rowsSent((steps) => ({
    data: codes('user', 8),
    scenarios: { one: { load: each, steps, flow: [loop(2, 'use')] }, two: { load: each, steps } },
  }))
  expect(sent.sort()).toEqual([1, 2, 3, 4, 5, 7])
})

it('logs in again with the first row, and repeats the refused step with its own', async () => {
  const sent: string[] = []
  const site = await startSite(({ path }) => ({ status: sent.push(path) === 3 ? 401 : 200 }))
  const steps = [{ name: 'login', once: 'user', request: { url: `${site}/login{{codes.id}}` } }, ...stepsTo(site)]
  await tryOnce(
    requireTaskSpec({ load, steps, flow: [loop(3, 'use')], data: codes('user', 3), relogin: { status: 401 } }),
  )
  expect(sent).toEqual(['/login1', '/1', '/2', '/login1', '/2', '/3'])
})

it('masks the secrets of every round', async () => {
  const site = await startSite(({ path }) => ({ status: 500, json: { path } }))
  const content = ['id', ...upTo(5000).map((i) => `${i}-hidden-${i}`)].join('\n')
  const data = { codes: { csv: 'a.csv', mode: 'random', secret: ['id'], content } }
  const task = { load, data, steps: [{ ...stepsTo(site)[0], onFailure: 'continue' }], flow: [loop(3, 'use')] }
  const [run] = await runGenerated(engine, task as never, 1, 1)
  expect(JSON.stringify([run!.log, run!.aggregate.errors(), await tryOnce(requireTaskSpec(task))])).not.toContain(
    'hidden',
  )
})

it.each([
  ['unique', 3, loop(4, 'use'), 'can take 4 unique rows, but codes has only 3'],
  ['unique', 99, loop('1-4', 'use'), 'Each iteration uses up 4 rows'],
  ['unique', 7, loop(4, 'use'), 'only rows for 1 iteration'],
  ['user', 3, loop(4, 'use'), 'need 4 each'],
  ['random', 3, loop(2, { ...loop(2, 'use'), nextRow: ['code'] }), 'flow[0].do[0].nextRow'],
  ['random', 3, { ...loop(2, 'use'), nextRow: true }, 'not the name of a data file'],
])('explains %s rows: %i for %j', (mode, rows, block, text) => {
  const task = { load, steps: stepsTo('http://127.0.0.1'), flow: [block], data: codes(mode, rows) }
  expect(JSON.stringify(parseTaskSpec(task))).toContain(text)
})
