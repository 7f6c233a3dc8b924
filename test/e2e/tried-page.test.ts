import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { command } from './command.ts'
import { HOSTS, open } from './host.ts'

async function urlOf(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** A refused form that refers to another server in all the ways that pages do. */
function refusedForm(other: string): string {
  const links = ['stylesheet', 'preconnect', 'prefetch', 'preload', 'icon', 'dns-prefetch']
  return `<!doctype html><html lang="en"><title>Add order</title><base href="${other}/">
    <meta http-equiv="refresh" content="0;url=${other}/refresh">
    ${links.map((rel) => `<link rel="${rel}" as="image" href="${other}/${rel}">`).join('')}
    <style>@import "${other}/import"; @font-face { font-family: f; src: url(${other}/font) }
      h1 { color: rgb(0, 90, 0); font-family: f, sans-serif; background: \\75rl(${other}/escaped) }</style>
    <script src="${other}/script"></script><script>document.write('The script ran')</script>
    <body background="${other}/body" onload="fetch('${other}/onload')"><h1>Add order</h1>
    <a href="${other}/link" ping="${other}/ping">Home</a><img src="${other}/image" srcset="${other}/set 2x" alt="">
    <iframe src="${other}/frame"></iframe><object data="${other}/object"></object><video poster="${other}/poster"></video>
    <svg><image href="${other}/svg"/></svg>
    <form action="${other}/form" style="background: url(${other}/inline)"><p class="errornote">Select a valid choice.</p>
    <label>Product <input value="999"></label> <button>Save</button></form>`
}

test.each(HOSTS)('%s: a refused form is shown as its text, and as a page that loads and runs nothing', async (name) => {
  let connections = 0
  const other = await urlOf(createServer((_, response) => response.end()).on('connection', () => connections++))
  let requests = 0
  const shop = await urlOf(
    createServer((_, response) => {
      requests++
      response.writeHead(422, { 'content-type': 'text/html' }).end(refusedForm(other))
    }),
  )
  const host = await open(name, { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const tryOnce = async (): Promise<void> => {
    await page.getByTestId('url-input').fill(shop)
    await page.getByTestId('url-input').press('Enter')
  }
  await page.evaluate(() => (location.hash = '#/tasks/new'))
  await tryOnce()
  await expect.poll(() => page.getByTestId('page-errors').innerText(TIMEOUT)).toContain('Select a valid choice.')
  await expect
    .poll(() => page.getByTestId('page-text').innerText())
    .toBe('Add order\nAdd order\nHome\nSelect a valid choice.\nProduct Save')
  expect(await violations(page)).toEqual([])

  await page.getByTestId('response-pane').getByText('Page', { exact: true }).click()
  expect(await page.getByTestId('page-frame').getAttribute('sandbox')).toBe('')
  const frame = page.getByTestId('page-frame').contentFrame()
  expect(await frame.locator('h1').evaluate((title) => getComputedStyle(title).color)).toBe('rgb(0, 90, 0)')
  await frame.getByText('Home').click()
  await frame.getByRole('button', { name: 'Save' }).click()
  await expect.poll(() => frame.locator('body').innerText()).toContain('Select a valid choice.')
  expect(await frame.locator('body').innerText()).not.toContain('The script ran')

  await page.reload()
  await tryOnce()
  await frame.getByText('Select a valid choice.').waitFor(TIMEOUT)
  expect({ requests, connections }).toEqual({ requests: 2, connections: 0 })
})

/** Shows the title of a multipart form far down in a long page. */
function savingSite(): Server {
  return createServer(async (request, response) => {
    const title = /name="title"\r\n\r\n(.*)/.exec(await text(request))?.[1]
    const lines = Array.from({ length: 200 }, (_, i) => `<p>Line ${i}</p>`).join('\n')
    response.writeHead(200, { 'content-type': 'text/html' }).end(`<html>\n${lines}\n<h2>${title}</h2>\n</html>`)
  })
}

test('on a small screen, a saved text is found and checked, in panes that remember their size', async () => {
  const url = await urlOf(savingSite())
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.setViewportSize({ width: 1366, height: 718 })
  const multipart = ['title', 'a', 'b', 'c', 'd'].map((name) => ({ name, value: '{{draw.title}}' }))
  const steps = [{ name: 'save', request: { method: 'POST', url, multipart } }]
  const spec = { load: { users: 1, duration: '1s' }, draw: { title: 'Lamp {{digits 10}}' }, steps }
  const { id } = await command(page, 'task.create', { spec })
  const tryOnce = async (): Promise<void> => {
    await page.getByRole('button', { name: 'Try once' }).click()
    await page.getByTestId('find-in-body').waitFor(TIMEOUT)
  }
  const body = page.getByRole('region', { name: 'Body', exact: true })
  const heightOfBody = async () => (await body.boundingBox())!.height
  await page.evaluate((id) => (location.hash = `#/tasks/${id}`), id)
  await page.getByTestId('step-row').click()
  await page.getByRole('region', { name: 'Request' }).getByRole('tab', { name: /^Body/ }).click()
  await tryOnce()
  expect(await page.getByPlaceholder('File name').count()).toBe(0)
  const first = await heightOfBody()
  expect(first).toBeGreaterThan(10 * 18)

  const title = /Lamp \d+/.exec(await body.innerText())![0]
  await page.getByTestId('find-in-body').fill(title)
  await page.getByTestId('find-in-body').press('Enter')
  expect(await body.evaluate((box) => box.scrollTop + box.clientHeight)).toBeGreaterThan(202 * 18)
  await page.getByTestId('check-value').click()
  await page
    .getByRole('region', { name: 'Request' })
    .getByRole('tab', { name: /^Checks/ })
    .click()
  const value = page.getByTestId('check-row').getByPlaceholder('Value')
  await expect.poll(() => value.inputValue()).toBe('{{draw.title}}')
  await value.fill('{{dr')
  await page.getByRole('option', { name: /draw\.title/ }).waitFor(TIMEOUT)
  await value.press('Enter')
  await tryOnce()
  await page.getByTestId('response-pane').getByRole('tab', { name: /2\/2/ }).waitFor(TIMEOUT)

  const divider = (await page.getByTestId('divider-request-height').boundingBox())!
  await page.mouse.move(divider.x + 50, divider.y + 4)
  await page.mouse.down()
  await page.mouse.move(divider.x + 50, divider.y - 60)
  await page.mouse.up()
  await page.reload()
  await page.getByTestId('step-row').click()
  await tryOnce()
  expect(Math.abs((await heightOfBody()) - first - 60)).toBeLessThan(5)
  await page.getByTestId('enlarge-response').click()
  expect(await heightOfBody()).toBeGreaterThan(18 * 18)
  expect(await violations(page)).toEqual([])
})
