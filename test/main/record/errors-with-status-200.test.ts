import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { executeOnce } from '../../../src/main/engine/try/try-once.ts'
import { createPlayer } from '../../../src/main/record/traffic/player.ts'
import { correlateRecording, readRecording, taskOf } from '../../../src/main/record/recorded-task.ts'
import { closing, portOf } from '../../support/closing.ts'
import { startSite } from '../../support/site.ts'
import { Visitor } from '../../support/visitor.ts'

/** A shop with a GraphQL API and a form. Both report errors in a response with status 200. */
async function startShop() {
  const products: { id: string; name: string; price?: number }[] = []
  const tickets: string[] = []
  const server = createServer(async (request, response) => {
    const sent = await text(request)
    const json = (value: object) => response.setHeader('content-type', 'application/json').end(JSON.stringify(value))
    if (request.url === '/api/module.js') return response.setHeader('content-type', 'text/javascript').end('x = 1')
    if (request.url === '/tickets') {
      if (request.headers.referer === undefined) return response.setHeader('content-type', 'text/html').end('Forged?')
      tickets.push(new URLSearchParams(sent).get('Name')!)
      return response.writeHead(302, { location: 'thanks.html' }).end()
    }
    const { name, productId, price } = (
      JSON.parse(sent) as { variables: { name?: string; productId?: string; price?: number } }
    ).variables
    if (name !== undefined) {
      const id = String(501 + 7 * products.length)
      products.push({ id, name })
      return json({ data: { createProduct: { id } } })
    }
    const product = products.find(({ id }) => id === productId)
    if (product === undefined || product.price !== undefined) return json({ errors: [{ message: 'It has a price.' }] })
    product.price = price!
    json({ data: { setPrice: true } })
  })
  const port = await portOf(server)
  return { url: `http://127.0.0.1:${port}`, products, tickets, close: () => server.close() }
}

test('a request that is refused with status 200 is detected and corrected', async () => {
  const shop = closing(await startShop())
  const visitor = new Visitor()
  const query = (variables: object) =>
    visitor.send('POST', `${shop.url}/api`, { json: { query: 'mutation …', variables } })
  await visitor.send('GET', `${shop.url}/api/module.js`)
  await query({ name: visitor.type('Name', 'Trail shoes') })
  await query({ productId: '501', price: 90 })
  const form = { Name: visitor.type('Name', 'Broken trail shoes') }
  await visitor.send('POST', `${shop.url}/tickets`, { form, headers: { referer: `${shop.url}/` } })

  const { spec, different } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  expect(different).toEqual([])
  expect(spec.steps!.map(({ checks }) => checks)).toEqual([
    ['status == 200', '$.errors not exists'],
    ['status == 200', '$.errors not exists'],
    ['status == 302', 'header location contains "thanks.html"'],
  ])
  const result = await executeOnce(spec, [])
  expect(result.steps!.filter(({ ok }) => !ok)).toEqual([])
  expect(shop.products.map(({ price }) => price)).toEqual([90, 90, 90])
  expect(new Set(shop.products.map(({ name }) => name)).size).toBe(3)
  expect(new Set(shop.tickets).size).toBe(3)
})

test('checks that a call has no error, and that something was saved', async () => {
  let isBusy = false
  const site = await startSite(({ asked, text }) => {
    if (asked === 'GET /') return { html: '<div id="app">' }
    if (asked === 'POST /save') return { json: { data: [], errors: [], meta: { success: !isBusy } } }
    return { json: isBusy ? { id: 1, error: ['database is locked'] } : { id: 1, result: JSON.parse(text).params } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  await visitor.send('POST', `${site}/rpc`, { json: { id: 1, method: 'note.write', params: ['Milk'] } })
  await visitor.send('POST', `${site}/save`, { json: { note: 'Milk' } })

  const { spec } = taskOf(await correlateRecording(readRecording(visitor.har), { play: createPlayer() }))
  const play = async () => (await executeOnce(spec, [])).steps!.map(({ ok }) => ok)
  expect(await play()).toEqual([true, true, true])
  isBusy = true
  expect(await play()).toEqual([true, false])
  expect(spec.steps!.at(-1)!.checks).toEqual(['status == 200', '$.meta.success == true'])
})
