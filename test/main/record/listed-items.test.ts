import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { answerOf } from '../../../src/main/record/traffic/recorded-request.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { extracted } from '../../../src/main/record/values/sources.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

const item = (id: number, name: string) => ({ id, name, slug: name.toLowerCase().replace(' ', '-'), price: id * 100 })
type Item = ReturnType<typeof item>
type Reply = { html: string } | { json: unknown }
const links = (link: (one: Item) => string) => (items: Item[]) => ({
  html: `<a href="/items/new">New</a>${items.map((one) => `<a href="${link(one)}"><b>${one.name}</b></a>`).join('')}`,
})

/** Records a visit that opens the red lamp and buys it. Runs it with "any item" when the list has only the blue vase. */
async function buyAny(list: (items: Item[]) => Reply, page: string, sent: object) {
  let items = [item(2, 'Old chair'), item(3, 'Red lamp')]
  const seen: string[] = []
  const site = await startSite(({ asked, path, query, text }) => {
    seen.push(`${path}${query.size === 0 ? '' : `?${query}`} ${text}`.trim())
    if (path === '/') return list(items)
    return { html: asked === 'POST /cart' ? `<p>${items.at(-1)!.name} was added</p>` : 'Item' }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('GET', `${site}${page}`)
  await visitor.send('POST', `${site}/cart`, { json: sent })
  const correlated = await correlateRecording(readRecording(visitor.har), { play: createPlayer() })
  const offered = taskOf(correlated).review.filter(({ choices }) => choices.includes('any'))
  expect(offered).toMatchObject([{ listStep: 1, as: expect.not.stringMatching('any') }])
  const { spec } = taskOf(correlated, { choices: new Map([[offered[0]!.id, 'any']]) })
  expect(Object.values(spec.steps![0]!.extract!)[0]).toContain(' random')
  items = [item(7, 'Blue vase')]
  expect((await executeOnce(spec, [])).steps!.filter(({ ok }) => !ok)).toEqual([])
  return seen.slice(-2).join(' ')
}

const ofId = { item_id: 3, count: 3, shop_id: 3 }
const asOther = '/cart {"item_id":7,"count":3,"shop_id":3}'

test.each([
  [links(({ id }) => `/items/${id}`), '/items/3', ofId, `/items/7 ${asOther}`],
  [
    links(({ id }) => `show?do=item&amp;item_id=${id}`),
    '/show?do=item&item_id=3',
    ofId,
    `/show?do=item&item_id=7 ${asOther}`,
  ],
  [links(({ id, slug }) => `/items/${slug}/${id}`), '/items/red-lamp/3', {}, '/items/blue-vase/7 /cart {}'],
  [
    links(({ slug }) => `/items/${slug}`),
    '/items/red-lamp',
    { item: 'red-lamp' },
    '/items/blue-vase /cart {"item":"blue-vase"}',
  ],
  [
    (items: Item[]) => ({ json: { items: [{ heading: 'All' }, ...items] } }),
    '/api/items/3',
    { item_id: 3, price: 300, count: 3 },
    '/api/items/7 /cart {"item_id":7,"price":700,"count":3}',
  ],
])('any item of a list is used by all later steps, and passes their checks: %#', async (list, page, sent, expected) => {
  expect(await buyAny(list, page, sent)).toBe(expected)
})

test('no other item is offered if the visit opens a part of the recorded one', async () => {
  const site = await startSite(({ path }) =>
    path === '/' ? links(({ id }) => `/items/${id}`)([item(2, 'a'), item(3, 'b')]) : { html: 'Item' },
  )
  const visitor = new Visitor()
  for (const page of ['/', '/items/3', '/items/3/photos/81']) await visitor.send('GET', `${site}${page}`)
  const { review } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  expect(review.flatMap(({ choices }) => choices)).not.toContain('any')
})

const inList = (ids: number[], link: (id: number) => string) => ids.map(link).join('\n')
const plain = (id: number) => `<li><a href="/posts/${id}">Post ${id}</a>`
const sidebar = `<div id="sidebar"><ul>${inList([7, 3, 8], plain)}</ul></div>`
const results = `<div id="results"><ul>${inList([2, 3], plain)}</ul></div>`
const headings = inList([2, 3], (id) => `<h2 class="title"><a href="/posts/${id}">Post ${id}</a></h2>`)

test.each([
  ['other markup', `${sidebar}<main>${headings}</main>`],
  ['the same markup before it', sidebar + results],
  ['the same markup after it', results + sidebar],
  ['items whose tags stay open', sidebar + results.replace('</a>', '</a><p>New')],
  ['a sign of greater than in an attribute', sidebar + results.replace('</a>', '</a><img alt="a > b </ul>">')],
])('any item comes only from the clicked list, beside a sidebar with %s', async (_, html) => {
  const site = await startSite(({ path }) => ({ html: path === '/' ? html : 'Post' }))
  const visitor = new Visitor()
  for (const page of ['/', '/posts/3']) await visitor.send('GET', `${site}${page}`)
  const correlated = await correlateRecording(readRecording(visitor.har), { play: createPlayer() })
  const { id, listItems } = taskOf(correlated).review.find(({ choices }) => choices.includes('any'))!
  expect(listItems).toEqual({ count: 2, examples: ['2', '3'] })
  const [expression] = Object.values(taskOf(correlated, { choices: new Map([[id, 'any']]) }).spec.steps![0]!.extract!)
  expect(extracted(answerOf(200, [], html), expression!.replace(/random$/, 'all'))).toBe('["2","3"]')
})

const form = (id: number) => `<form><input type="hidden" value="${id}" name="item_id"></form>`
const card = (id: number) => `<div><ul>${plain(id)}${plain(id)}</ul></div>`

test.each([
  ['two lists with the same markup', `<ul>${inList([2, 3], plain)}</ul><ul>${inList([7, 8], plain)}</ul>`, true],
  [
    'a list without a mark of its own',
    `<div><ul>${inList([7, 8], plain)}</ul></div><ul>${plain(2)}${plain(3)}</ul>`.repeat(2),
    true,
  ],
  ['forms in a sidebar', `<main>${inList([2, 3], form)}</main><aside>${form(7)}</aside>`, true],
  ['rows without their table', `<tr><td>${form(2)}<td>${form(3)}<tr class="recent"><td>${form(7)}`, true],
  ['a page whose body names a sidebar', `<body class="has-sidebar">${inList([2, 3], plain)}`, undefined],
  ['one list of forms', inList([2, 3], form), undefined],
  ['cards that have a list each', inList([2, 3], card), undefined],
])('the review says whether any item includes other lists: %s', async (_, html, isMixed) => {
  const site = await startSite(({ path }) => ({ html: path === '/' ? html : 'Post' }))
  const visitor = new Visitor()
  await visitor.send('GET', site)
  if (html.includes('<form>')) await visitor.send('POST', `${site}/cart`, { form: { item_id: '3' } })
  else await visitor.send('GET', `${site}/posts/3`)
  const { review } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  const { listItems } = review.find(({ choices }) => choices.includes('any'))!
  expect([listItems!.isMixed, listItems!.count > 2]).toEqual([isMixed, isMixed === true])
})
