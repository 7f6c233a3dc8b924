import { expect, it } from 'vitest'
import { runFlow } from '../../../../support/flow-run.ts'
import { manualExample } from '../../../../support/manual-example.ts'
import { startSite } from '../../../../support/site.ts'
import { tryOnce } from '../../../../../src/main/engine/try/try-once.ts'
import { requireTaskSpec } from '../../../../../src/shared/task/schema/task-schema.ts'

const load = { connections: 1, requests: 2 }

/** The polling example of the manual, against jobs that are done at the third poll. */
async function polling() {
  const polls: number[] = []
  const site = await startSite(({ asked, path }) =>
    asked === 'POST /jobs'
      ? { json: { id: polls.push(0) - 1 } }
      : { json: { state: ++polls[Number(path.split('/')[2])]! >= 3 ? 'done' : 'running' } },
  )
  const example = manualExample('flow.md', 'until:', site)
  const steps = (example['steps'] as object[]).map((step) => ({ ...step, thinkTime: '1ms' }))
  return { polls, task: { ...example, steps, load } }
}

/** Sends each value that `ids` extracts from a page. */
async function tryEach(html: string, ids: string, more: object = {}, body = '{{step.id}}') {
  const sent: string[] = []
  const site = await startSite(({ path, text }) => {
    if (path === '/item') sent.push(text)
    return { html, headers: { link: '<a>, <b>' } }
  })
  const steps = [
    { name: 'list', once: 'user', request: { url: site }, extract: { ids } },
    { name: 'item', request: { method: 'POST', url: `${site}/item`, body } },
  ]
  const flow = [{ forEach: 'step.ids', as: 'id', do: ['item'], ...more }]
  return { ...(await tryOnce(requireTaskSpec({ load, steps, flow }))), sent }
}

it('polls until the job is done', async () => {
  const { polls, task } = await polling()
  const { aggregate } = await runFlow(task)
  expect(polls).toEqual([3, 3])
  expect(aggregate.ledger()).toMatchObject({ completed: 2, failed: 0 })
})

it('fails the iteration and its transaction at the limit of a loop', async () => {
  const { polls, task } = await polling()
  const loop = { until: 'step.state == "done"', limit: 2, do: ['poll'] }
  const { aggregate } = await runFlow({ ...task, flow: ['submit', { transaction: 'wait', do: [loop] }, 'submit'] })
  expect(polls).toEqual([2, 2])
  expect(aggregate.ledger()).toMatchObject({ completed: 2, failed: 2 })
  expect(aggregate.steps().map(({ failed }) => failed)).toEqual([0, 0, 2])
  expect(aggregate.errors()).toMatchObject([
    { count: 2, message: 'The loop reached its limit of 2 before step.state == "done" was true' },
  ])
})

it.each([
  [{ until: 'step.state == "done"', limit: 3 }, 3, true],
  [{ until: 'step.id exists' }, 1, true],
  [{ while: 'step.state != "done"', limit: 3 }, 3, true],
  [{ while: 'step.state != "done"', limit: 2 }, 2, false],
  [{ while: 'step.id not exists' }, 0, true],
])('executes %j %i times', async (loop, times, ok) => {
  const { polls, task } = await polling()
  const result = await tryOnce(requireTaskSpec({ ...task, flow: ['submit', { ...loop, do: ['poll'] }] }))
  expect([polls, result.ok]).toEqual([[times], ok])
})

it('goes through all items of all pages', async () => {
  const items: string[] = []
  const pages = [{ items: [{ id: 1 }, { id: 2 }], next: 1 }, { items: [], next: 2 }, { items: [{ id: 3 }] }]
  const site = await startSite(({ path, query }) => {
    if (path !== '/orders') items.push(path)
    return { json: path === '/start' ? { first: 0 } : pages[Number(query.get('page'))] }
  })
  const { ok } = await tryOnce(requireTaskSpec(manualExample('flow.md', 'forEach:', site)))
  expect([ok, items]).toEqual([true, ['/start', '/orders/1', '/orders/2', '/orders/3']])
})

it.each([
  ['$[*].id all', '[{"id":1790000000000000123},{"id":"a,\\"]"}]', ['1790000000000000123', 'a,"]']],
  ['$.ids', '{"ids": [ "张", [2] ]}', ['张', '[2]']],
  ['body "id=(\\S+)" all decoded', 'id=a%22 id=b', ['a"', 'b']],
  ['header link "<(\\w)>" all', '', ['a', 'b']],
  ['input id all', '<input name=id value=1><input name=id value=2>', ['1', '2']],
])('goes through the values of %s', async (ids, page, sent) => {
  expect(await tryEach(page, ids)).toMatchObject({ ok: true, sent })
})

it('keeps the type of each value', async () => {
  const { sent } = await tryEach('["4711",10.50]', '$[*] all', {}, '{"id":{{json step.id}}}')
  expect(sent).toEqual(['{"id":"4711"}', '{"id":10.50}'])
})

it.each([
  ['$[0]', /step.ids is not a list/],
  ['$[*] all', /more values than the limit of 2/],
  ['$[*].id all or "[]"', /sent no request/],
])('fails instead of skipping values with %s', async (ids, message) => {
  const { ok, sent, error } = await tryEach('[1,2,3]', ids, { limit: 2 })
  expect([ok, sent]).toEqual([false, []])
  expect(error?.message).toMatch(message)
})
