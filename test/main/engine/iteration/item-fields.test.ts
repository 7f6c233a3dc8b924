import { expect, it } from 'vitest'
import { tryOnce } from '../../../../src/main/engine/try/try-once.ts'
import { parseTaskSpec, requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'
import { runGenerated, sharingEngine } from '../../../generated/execute.ts'
import { startSite } from '../../../support/site.ts'

const load = { users: 1, iterations: 2 }
const IDS = [1, 2, 3]
const JSON_PAGE = JSON.stringify({ items: IDS.map((id) => ({ id, sku: `s${id}` })) })
const PAGE = `<ul>${IDS.map((id) => `<li id="${id}"><b>s${id}</b></li>`).join('')}</ul>`
const BOTH = '{{step.item.id}} {{step.item.sku}}'

async function shop(html: string, extract: object, body = BOTH, once?: string) {
  const sent: string[] = []
  const site = await startSite(({ path, text }) => {
    if (path === '/use') sent.push(text)
    return { html, headers: { link: ['1=s1, 2=s2', '3=s3'] } }
  })
  const steps = [
    { name: 'list', request: { url: site }, extract, once },
    { name: 'use', request: { method: 'POST', url: `${site}/use`, body }, onFailure: 'continue' },
  ]
  const attempt = (flow?: unknown[]) => tryOnce(requireTaskSpec({ load, steps, flow }))
  return { sent, steps, attempt }
}

it.each([
  [JSON_PAGE, '$.items[*]', []],
  [PAGE, 'css "li"', ['css "li" @id', 'css "b"']],
  [PAGE, 'xpath "//li"', ['xpath "@id"', 'xpath "string(b)"']],
  [PAGE, String.raw`body "id=.(\d).><b>(?P<sku>\w+)"`, ['group 1', 'group sku']],
  [PAGE, String.raw`header link "(\d)=(\w+)"`, ['group 1', 'group 2 decoded']],
])('keeps the fields of a random and of each item together (%#)', async (page, items, [id, sku]) => {
  const extract = (name: string, which: string) => ({
    [name]: `${items} ${which}`,
    ...(id && { [`${name}.id`]: id, [`${name}.sku`]: sku }),
  })
  const { sent, attempt } = await shop(page, { ...extract('item', 'random'), ...extract('items', 'all') })
  await attempt([
    { repeat: 20, do: ['list', 'use'] },
    { forEach: 'step.items', as: 'item', do: ['use'] },
  ])
  expect(sent.slice(20)).toEqual(['1 s1', '2 s2', '3 s3'])
  expect(new Set(sent).size).toBe(3)
  expect(new Set(sent.slice(0, 20)).size).toBeGreaterThan(1)
})

it('does not fill a missing field from another item', async () => {
  const extract = { items: 'css "li" all', 'items.id': 'css "li" @id or "none"', 'items.sku': 'css "b"' }
  const { sent, attempt } = await shop('<li id=1><b>a</b><li id=2><li><b>c</b>', extract)
  const { steps } = await attempt(['list', { forEach: 'step.items', as: 'item', do: ['use'] }])
  expect(sent).toEqual(['1 a', 'none c'])
  expect(steps![2]!.error!.message).toBe('not sent: step.item.sku has no value')
})

it('reads the fields of a value that the flow sets', async () => {
  const { sent, attempt } = await shop(JSON_PAGE, { items: '$.items' })
  await attempt(['list', { set: 'item', value: '{{step.items.1}}' }, 'use'])
  expect(sent).toEqual(['2 s2'])
})

it('uses fields in conditions and inner loops', async () => {
  const page = '[{"on":true,"tags":[{"id":1},{"id":2}]},{"tags":[{"id":3}]}]'
  const { sent, attempt } = await shop(page, { items: '$' }, '{{step.tag.id}}/{{step.item.tags.0.id}}')
  const inner = { if: 'step.item.on == true', do: [{ forEach: 'step.item.tags', as: 'tag', do: ['use'] }] }
  await attempt(['list', { forEach: 'step.items', as: 'item', do: [inner] }])
  expect(sent).toEqual(['1/1', '2/1'])
})

it.each(['user', 'setup'])('keeps the fields of a step with once: %s, and their types', async (once) => {
  const body = '[{{json step.item.a}},{{json step.item.b}},{{json step.item.c}},{{json step.item.d}}]'
  const { sent, steps } = await shop(
    '{"a":"12","b":10.50,"c":null,"d":12345678901234567890}',
    { item: '$' },
    body,
    once,
  )
  await runGenerated(sharingEngine(), { load, steps } as never, 1, 1)
  expect(sent).toEqual(Array(2).fill('["12",10.50,null,12345678901234567890]'))
})

it('authenticates with a field, and masks it', async () => {
  const seen: unknown[] = []
  const site = await startSite(({ path, headers }) => {
    seen.push(headers['authorization'])
    return path === '/' ? { json: { a: 'hidden-value' } } : { status: 500, html: 'hidden-value' }
  })
  const steps = [
    { once: 'user', request: { url: site }, extract: { me: '$' } },
    { request: { url: `${site}/{{step.me.a}}` } },
  ]
  const [run] = await runGenerated(
    sharingEngine(),
    { load, steps, auth: { type: 'bearer', token: '{{step.me.a}}' } } as never,
    1,
    1,
  )
  expect(seen).toEqual([undefined, 'Bearer hidden-value', 'Bearer hidden-value'])
  expect(JSON.stringify([run!.log, run!.aggregate.errors()])).not.toContain('hidden')
})

const parse = (extract: object, path = '') =>
  parseTaskSpec({
    load,
    steps: [{ request: { url: 'http://127.0.0.1/' }, extract }, { request: { url: `http://127.0.0.1/${path}` } }],
  })

it.each([
  [
    { id: '$.list[*].id random', code: '$.list[*].sku random' },
    "extract 'item: $.list[*] random', and use {{step.item.sku}}",
  ],
  [{ id: 'css "li" @id random', sku: 'css "li b" random' }, 'different items'],
  [{ id: 'group 1' }, 'A group can only be a field'],
  [{ item: '$.a', 'item.id': '$.id' }, 'need no extraction'],
  [{ item: 'xpath "//li"', 'item.id': 'xpath "//b"' }, 'inside the match'],
  [{ item: 'css "li"', 'item.id': 'group 1' }, 'inside the match'],
  [{ item: 'css "li" @id', 'item.id': 'css "b"' }, 'cannot be used here'],
  [{ item: 'css "li"', 'item.ids': 'css "b"' }, 'has no field'],
])('explains %j', (extract, text) => {
  expect(JSON.stringify(parse(extract, 'item' in extract ? '{{step.item.id}}' : ''))).toContain(text)
})

it('accepts two draws of the same field, and from other lists', () => {
  expect(parse({ from: '$.a[*].id random', to: '$.a[*].id random', by: '$.b[*].x random' }).warnings).toEqual([])
})

it('refuses a group that does not exist', async () => {
  const { attempt } = await shop('', { item: 'body "(a)"', 'item.id': 'group 1', 'item.sku': 'group 2' })
  await expect(attempt()).rejects.toThrow('no group 2')
})
