import { expect, onTestFinished, test } from 'vitest'
import { stage } from '../main/imports/jmeter/code-plans.ts'
import { element, group, plan } from '../main/imports/jmeter/plan-text.ts'
import { get } from '../main/imports/jmeter/thread-elements.ts'
import { serve } from '../support/answering-server.ts'
import { ACCOUNT, describedShop } from '../support/described-shop.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { dropFiles } from './drop.ts'
import { openTab } from './editor-places.ts'
import { open } from './host.ts'

async function openWith(files: Record<string, string>, shown = 'import-strip') {
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  await host.page.getByTestId('run-button').waitFor(TIMEOUT)
  await dropFiles(host.page, files)
  await host.page.getByTestId(shown).waitFor(TIMEOUT)
  return host.page
}

const file = (name: string, content: object) => ({
  name,
  mimeType: 'application/json',
  buffer: Buffer.from(JSON.stringify(content)),
})

test('a collection without its environment warns once, and takes a server and an environment in the strip', async () => {
  const collection = {
    info: { name: 'Blog', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    auth: { type: 'bearer', bearer: [{ key: 'token', value: '{{token}}' }] },
    item: [{ name: 'Read', request: { method: 'GET', url: '{{baseUrl}}/posts' } }],
  }
  const page = await openWith({ 'blog.postman_collection.json': JSON.stringify(collection) })
  const strip = page.getByTestId('import-strip')
  // The warnings of the saved task arrive with its servers.
  await page.getByTestId('loaded-servers').getByText('Requests go to').waitFor(TIMEOUT)
  const shown = await page.locator('main').innerText()
  expect(shown.match(/Its host has no value|This secret has no value/g)).toEqual([
    'Its host has no value',
    'This secret has no value',
  ])
  expect(shown).not.toMatch(/--[a-z]/)
  expect(await strip.innerText()).toMatch(/^▲[^✓]*The task starts with p99<200ms, errors<1%/)
  expect(await strip.getByTestId('manual-link').getAttribute('href')).toBe('manual/reference/postman.html')
  expect(await violations(page)).toEqual([])

  await page.getByTestId('missing-server').fill('nowhere at all')
  await page.keyboard.press('Enter')
  await strip.getByRole('alert').waitFor(TIMEOUT)
  await page.getByTestId('missing-server').fill('http://127.0.0.1:9')
  await page.keyboard.press('Enter')
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('http://127.0.0.1:9/posts')
  await page.getByTestId('missing-server').waitFor({ ...TIMEOUT, state: 'detached' })

  await page.getByTestId('missing-environment').setInputFiles(file('other.json', collection))
  await strip.getByText('other.json is not an environment.').waitFor(TIMEOUT)
  const environment = { name: 'Local', values: [{ key: 'token', value: 't-1' }] }
  await page.getByTestId('missing-environment').setInputFiles(file('local.json', environment))
  await expect.poll(() => strip.innerText(), TIMEOUT).toMatch(/^✓/)
  expect(await page.getByTestId('url-input').inputValue()).toBe('http://127.0.0.1:9/posts')
})

test('a task file that takes a secret from the shell opens, and the editor asks for the secret', async () => {
  const page = await openWith({
    'shop.yaml': `schema: stampede.task/1
load: { rate: 1, duration: 1s }
request: { url: 'http://127.0.0.1:9/?key={{env.KEY}}' }`,
  })
  await page.getByTestId('run-button').click()
  await page.getByText('Give KEY a value under “Variables”').first().waitFor(TIMEOUT)
  await openTab(page, 'variables')
  await page.getByRole('button', { name: 'Set value' }).waitFor(TIMEOUT)
})

test('a JMeter plan asks for the property that its load needs, and takes others in the strip', async () => {
  const script = "props.put('users', prev.getResponseDataAsString())"
  const setup = stage(
    'Setup',
    1,
    get('/size'),
    element('JSR223Sampler', 'Script', { scriptLanguage: 'groovy', script }),
  )
  const shop = group({ name: 'Shop', users: '${__P(users,1)}', loops: '${__P(loops)}' }, get('/a'))
  const page = await openWith({ 'shop.jmx': plan({}, setup, shop) }, 'import-properties')
  const [lines, strip] = [page.getByTestId('import-properties'), page.getByTestId('import-strip')]
  expect(await lines.inputValue()).toBe('users=')
  expect(await violations(page)).toEqual([])
  await lines.fill('users=37')
  await page.getByTestId('properties-take').click()
  await strip.getByText('enter it under “Properties…”').waitFor(TIMEOUT)

  await page.getByTestId('open-properties').click()
  expect(await lines.inputValue()).toBe('users=37\nloops=')
  await lines.fill('loops=4')
  await page.getByTestId('properties-take').click()
  await page.getByRole('alert').getByText('depends on the property users').waitFor(TIMEOUT)
  await lines.fill('users=37\nloops=4')
  await page.getByTestId('properties-take').click()
  await lines.waitFor({ ...TIMEOUT, state: 'detached' })
  expect(await strip.innerText()).not.toContain('No value yet')
  await openTab(page, 'yaml')
  await expect.poll(() => page.getByTestId('task-text').innerText(), TIMEOUT).toMatch(/users: 37\b[^]*: 4\b/)
})

test('a task with a gap starts only after the gap is dropped', async () => {
  const { seen, url } = await serve()
  const ensure = { thresholds: [{ orders: 5 }, { refunds: 1 }] }
  const script = { config: { target: url, ensure }, scenarios: [{ flow: [{ get: { url: '/' } }] }] }
  const page = await openWith({ 'shop.yml': JSON.stringify(script) }, 'gaps')
  await page.getByTestId('loaded-servers').getByText('Requests go to').waitFor(TIMEOUT)
  expect((await page.locator('main').innerText()).match(/ensure: \w+/g)).toEqual(['ensure: orders', 'ensure: refunds'])
  expect(await violations(page)).toEqual([])
  await page.getByRole('button', { name: 'Drop ensure: orders < 5' }).click()
  await page.getByTestId('run-button').click()
  await page.getByText('Nothing was sent.').first().waitFor(TIMEOUT)
  expect(seen).toEqual([])
  await page.getByRole('button', { name: 'Drop ensure: refunds < 1' }).click()
  await page.getByTestId('run-button').click()
  await expect.poll(() => seen.length, TIMEOUT).toBe(1)
})

test('a write to a made-up id is sent only after the id is given', async () => {
  const { seen, url } = await serve()
  const paths = { '/users/{id}': { get: {}, delete: {}, put: {} }, '/orders/{id}': { delete: {} } }
  const api = { openapi: '3.0.3', info: { title: 'API' }, servers: [{ url }], paths }
  const page = await openWith({ 'api.json': JSON.stringify(api) }, 'made-up-ids')
  await page.getByTestId('loaded-servers').getByText('Requests go to').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await page.getByTestId('made-up-ids').getByLabel('users_id').fill('77')
  await page.keyboard.press('Enter')
  await page.getByText('1 request would change a record').waitFor(TIMEOUT)
  await page.getByTestId('run-button').click()
  const sent = () => [...new Set(seen.map(({ method, path }) => `${method} ${path}`))].toSorted()
  await expect.poll(sent, TIMEOUT).toEqual(['DELETE /users/77', 'GET /users/77', 'PUT /users/77'])
})

test('a description becomes chains, which a trial with an account proves', async () => {
  const shop = await describedShop()
  const before = shop.records()
  const page = await openWith({ 'shop.json': shop.document() })
  const strip = page.getByTestId('import-strip')
  expect(await strip.innerText()).toContain('not tried on the server')
  expect(shop.seen).toEqual([])
  await page.getByTestId('try-chains').click()
  await page.getByLabel('User name').fill(ACCOUNT.name)
  await page.getByLabel('Password').fill('wrong')
  await page.getByTestId('chains-try').click()
  await page.getByTestId('chains-trial').getByText('has failed: 401').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await page.getByLabel('Password').fill(ACCOUNT.password)
  await page.getByTestId('chains-try').click()
  await strip.getByText('Only in the enterprise plan').waitFor(TIMEOUT)
  expect(shop.records()).toEqual(before)
  shop.seen.length = 0
  await page.getByTestId('run-button').click()
  await expect.poll(() => shop.seen.some(({ headers }) => headers.authorization !== undefined), TIMEOUT).toBe(true)
})
