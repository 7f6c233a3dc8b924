import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { Redis } from 'ioredis'
import { WebSocketServer } from 'ws'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { SHOP_PROTO, startGrpcServer, type GrpcServer } from '../support/grpc-server.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import { startRedis, type RedisServer } from '../support/redis.ts'
import { openTab } from './editor-places.ts'
import { open, type Host } from './host.ts'
import { openSections } from './sections.ts'
import { TIMEOUT } from '../support/until.ts'

// Fills in the editor for each protocol, runs the task against an independent server and compares the counts.

/** Iterations of each run: 100/s for 2 s. */
const TOTAL = 200

let host: Host
let page: Page
let nginx: Nginx
let redis: RedisServer
let grpc: GrpcServer
let chat: WebSocketServer
let shop: Server
let messages: string[] = []
let received: string[] = []

beforeAll(async () => {
  ;[nginx, redis, grpc] = await Promise.all([startNginx(), startRedis(), startGrpcServer({ reflection: true })])
  chat = new WebSocketServer({ port: 0, host: '127.0.0.1' })
  chat.on('connection', (socket) =>
    socket.on('message', (data: Buffer) => (messages.push(data.toString()), socket.send(data.toString()))),
  )
  shop = createServer((request, response) => {
    received.push(`${request.url ?? ''} ${request.headers['authorization'] ?? ''}`)
    response.setHeader('content-type', 'application/json')
    if (request.url === '/login') return void response.end(`{"token":"t${String(received.length)}"}`)
    response.end('{"items":[{"sku":"A-1029","qty":2}],"total":12345678901234567890}')
  }).listen(0, '127.0.0.1')
  await Promise.all([once(chat, 'listening'), once(shop, 'listening')])
  host = await open('console')
  page = host.page
})
beforeEach(() => Object.assign(grpc, { calls: {}, metadata: [] }))
afterAll(async () => {
  await host.close()
  for (const socket of chat.clients) socket.terminate()
  chat.close()
  shop.closeAllConnections()
  shop.close()
  await Promise.all([nginx.stop(), redis.stop(), grpc.stop()])
})

const portOf = (server: { address(): unknown }): number => (server.address() as AddressInfo).port
const field = (path: string) => page.locator(`[data-path="${path}"]`)

/** Opens an empty task, without the draft of an earlier test. */
async function newTask(): Promise<void> {
  await page.keyboard.press('ControlOrMeta+1')
  await page.getByTestId('import').waitFor(TIMEOUT)
  await page.evaluate(() => localStorage.clear())
  await page.reload()
  await page.getByTestId('import').waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+n')
  await page.getByTestId('protocol-select').waitFor(TIMEOUT)
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe('')
}
async function tab(name: RegExp): Promise<void> {
  // The response can have a tab of the same name. The tab of the request comes first.
  await page.getByRole('tab', { name }).first().click()
}
async function choose(trigger: string, option: string): Promise<void> {
  await page.getByTestId(trigger).click()
  await page.getByRole('option', { name: option, exact: true }).click()
}
/** Runs the task in the editor to its end. Returns the text of the error tile, e.g. `0 of 200`. */
async function run(): Promise<string> {
  await tab(/^Load/)
  await field('load.rate').fill('100')
  await field('load.duration').fill('2s')
  await page.keyboard.press('ControlOrMeta+Enter')
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  return (await page.getByTestId('tile-errors').innerText()).replace(/\s+/g, ' ')
}

test('WebSocket: sends messages and waits for the expected one; the server counts the same number', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`ws://127.0.0.1:${String(portOf(chat))}/room`)
  await page.getByTestId('send-input').fill('{"say":"hello","n":{{se')
  await page.getByRole('option', { name: /^seq/ }).waitFor(TIMEOUT)
  await page.keyboard.press('Enter')
  await page.keyboard.type('}')
  await expect.poll(() => page.getByTestId('send-input').innerText()).toBe('{"say":"hello","n":{{seq}}}')
  await choose('expect-answer', 'a message containing text')
  await field('request.expect').fill('hello')
  messages = []
  expect(await run()).toContain(`0 of ${String(TOTAL)}`)
  expect(messages).toHaveLength(TOTAL)
  expect(new Set(messages).size).toBe(TOTAL)
})

test('WebSocket: a held connection gets a heartbeat, which Try once sends', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`ws://127.0.0.1:${String(portOf(chat))}/room`)
  await page.getByRole('combobox', { name: 'Stay connected' }).click()
  await page.getByRole('option').nth(1).click()
  await page.getByText('Heartbeat', { exact: true }).click()
  await field('request.heartbeat.reply.to').fill('contains "hello"')
  await field('request.heartbeat.reply.send').fill('alive')
  await page.getByTestId('send-input').fill('hello')
  await choose('expect-answer', 'a message containing text')
  await field('request.expect').fill('alive')
  messages = []
  await page.keyboard.press('ControlOrMeta+Shift+Enter')
  await expect.poll(() => messages, TIMEOUT).toEqual(['hello', 'alive'])
})

test('TCP: sends PING to Redis with the selected line ending', async () => {
  const counter = new Redis(redis.port)
  const pings = async (): Promise<number> =>
    Number(/cmdstat_ping:calls=(\d+)/.exec(await counter.info('commandstats'))?.[1] ?? 0)
  await newTask()
  await choose('protocol-select', 'TCP')
  await page.getByTestId('url-input').fill(`tcp://127.0.0.1:${String(redis.port)}`)
  await page.getByTestId('send-input').fill('PING\n')
  await page.getByRole('radio', { name: 'CRLF' }).click()
  await choose('expect-answer', 'data up to a text')
  await page.getByText(String.raw`6 bytes: PING\r\n`).waitFor(TIMEOUT)
  const before = await pings()
  await page.keyboard.press('ControlOrMeta+Shift+Enter')
  await expect.poll(() => page.getByTestId('try-status').innerText(), TIMEOUT).toContain('OK')
  expect(await run()).toContain(`0 of ${String(TOTAL)}`)
  expect((await pings()) - before).toBe(TOTAL + 1)
  counter.disconnect()
})

test('HTTP/2 over TLS: accepts a self-signed certificate if selected', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(nginx.http2Url)
  await openTab(page, 'transport')
  await page.getByRole('radio', { name: 'HTTP/2' }).click()
  await page.getByRole('switch', { name: /Accept any certificate/ }).click()
  const before = await nginx.requests()
  expect(await run()).toContain(`0 of ${String(TOTAL)}`)
  expect((await nginx.requests()) - before).toBe(TOTAL)
  await openSections(page, 'generators')
  await expect.poll(() => page.getByText('http2').count(), TIMEOUT).toBeGreaterThan(0)
})

test('data file without a header: its encoding can be chosen, and its columns can be named', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`http://127.0.0.1:${String(portOf(shop))}/{{users.user}}`)
  await openTab(page, 'data')
  await page
    .getByTestId('data-file')
    .setInputFiles({ name: 'users.csv', mimeType: 'text/csv', buffer: Buffer.from('jörg,pw1\nbob,pw2\n', 'latin1') })
  const entry = page.getByTestId('data-entry')
  await expect.poll(() => entry.innerText(), TIMEOUT).toContain('Line 1 of users.csv is not text in UTF-8.')
  await choose('data-encoding', 'WINDOWS-1252 · Western European')
  await choose('data-first-row', 'data')
  await page.getByTestId('data-columns').fill('user, password')
  await page.getByTestId('data-columns').blur()
  await expect.poll(() => entry.innerText(), TIMEOUT).toContain('2 rows, 2 columns')
  await expect.poll(() => entry.getByRole('cell').allInnerTexts()).toEqual(['jörg', 'pw1', 'bob', 'pw2'])
  received = []
  await run()
  expect(new Set(received.map((line) => decodeURIComponent(line.trim())))).toEqual(new Set(['/jörg', '/bob']))
})

test('data rows, a secret and a check created from a value of the response', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`http://127.0.0.1:${String(portOf(shop))}/`)
  await openTab(page, 'data')
  const rows = Array.from({ length: TOTAL }, (_, i) => `${String(i + 1)};user ${String(i + 1)}`).join('\r\n')
  await page
    .getByTestId('data-file')
    .setInputFiles({ name: 'users.csv', mimeType: 'text/csv', buffer: Buffer.from(`id;name\r\n${rows}\r\n`) })
  const entry = page.getByTestId('data-entry')
  await expect.poll(() => entry.innerText(), TIMEOUT).toContain('200 rows, 2 columns')
  await expect.poll(() => entry.innerText()).toContain('{{users.name}}')
  await expect.poll(() => entry.innerText()).toContain('semicolon')
  await choose('data-mode', 'each row once')
  await tab(/^Request/)
  await page.getByTestId('url-input').click()
  await page.keyboard.press('End')
  await page.keyboard.type('{{users.i')
  await page.keyboard.press('Tab')
  await expect.poll(() => page.getByTestId('url-input').inputValue()).toMatch(/\/\{\{users\.id\}\}$/)
  await tab(/^Headers/)
  await page.getByLabel('Header 1', { exact: true }).fill('authorization')
  await page.getByLabel('Value of authorization').fill('Bearer {{env.TOKEN}}')
  await openTab(page, 'variables')
  await page.getByRole('button', { name: 'Set value' }).click()
  await page.getByLabel('Value of TOKEN').fill('s3cret-token')
  await page.getByLabel('Value of TOKEN').blur()
  expect(await page.getByLabel('Value of TOKEN').inputValue()).toBe('')

  received = []
  await page.keyboard.press('ControlOrMeta+Shift+Enter')
  await expect.poll(() => page.getByTestId('try-status').innerText(), TIMEOUT).toContain('200')
  await page.getByRole('button', { name: '"A-1029"' }).click()
  await page.getByTestId('check-value').click()
  await page.getByRole('button', { name: '12345678901234567890' }).waitFor(TIMEOUT)
  await tab(/^Checks/)
  await expect.poll(() => field('checks[0]').first().inputValue(), TIMEOUT).toBe('$.items[0].sku')
  await expect.poll(() => field('checks[0]').last().inputValue()).toBe('"A-1029"')
  expect(received).toEqual(['/1 Bearer s3cret-token'])

  received = []
  expect(await run()).toContain(`0 of ${String(TOTAL)}`)
  expect(received).toHaveLength(TOTAL)
  expect(new Set(received).size).toBe(TOTAL)
  expect(await page.evaluate(() => JSON.stringify(localStorage))).not.toContain('s3cret')
})

test('gRPC: reads methods from a .proto file or by reflection, and shows the number of streamed messages', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`${grpc.url}Fail`)
  await page.getByTestId('proto-file').setInputFiles(SHOP_PROTO)
  await choose('grpc-method', 'shop.v1.Cart/Watch')
  await expect.poll(() => page.getByTestId('url-input').inputValue()).toBe(`${grpc.url}Watch`)
  await page.getByRole('button', { name: 'Use server reflection' }).click()
  await page.getByTestId('message-input').fill('{"sku":"A-1","count":3}')
  await tab(/^Metadata/)
  await page.getByLabel('Name 1', { exact: true }).fill('x-tenant')
  await page.getByLabel('Value of x-tenant').fill('blue')
  expect(await run()).toContain(`0 of ${String(TOTAL)}`)
  expect(grpc.calls).toEqual({ Watch: TOTAL })
  expect(grpc.metadata[0]?.get('x-tenant')).toEqual(['blue'])
  expect((await page.getByTestId('table-streams').innerText()).replace(/\s+/g, ' ')).toContain(
    `${String(TOTAL * 3)} chunks`,
  )
})

test('two steps: a click extracts a value from the first response for the second request, and each step has its results', async () => {
  await newTask()
  await page.getByTestId('url-input').fill(`http://127.0.0.1:${String(portOf(shop))}/login`)
  await page.getByTestId('add-step').click()
  const steps = page.getByTestId('step-row')
  await tab(/^Settings/)
  await field('steps[1].name').fill('order')
  await steps.first().click()
  await field('steps[0].name').fill('login')
  await steps.last().click()
  await page.keyboard.press('Alt+ArrowUp')
  await expect.poll(() => steps.first().innerText(), TIMEOUT).toContain('order')
  await page.keyboard.press('Alt+ArrowDown')
  await expect.poll(() => steps.first().innerText(), TIMEOUT).toContain('login')
  expect(await page.evaluate(() => document.activeElement?.textContent)).toContain('order')
  await page.keyboard.press('ControlOrMeta+Shift+Enter')
  await expect.poll(() => page.getByTestId('try-status').innerText(), TIMEOUT).toContain('200')
  await steps.filter({ hasText: 'login' }).click()
  await page.getByRole('button', { name: /^"t\d+"$/ }).click()
  await page.getByTestId('extract-value').click()
  await steps.filter({ hasText: 'order' }).click()
  await tab(/^Headers/)
  await page.getByLabel('Header 1', { exact: true }).fill('authorization')
  await page.getByLabel('Value of authorization').fill('Bearer {{st')
  await page.keyboard.press('Enter')
  await expect.poll(() => page.getByLabel('Value of authorization').inputValue()).toBe('Bearer {{step.token}}')
  received = []
  expect(await run()).toContain(`0 of ${String(2 * TOTAL)}`)
  expect(received.filter((line) => line.startsWith('/login'))).toHaveLength(TOTAL)
  expect(new Set(received.filter((line) => line.startsWith('/ Bearer t'))).size).toBe(TOTAL)
  await openSections(page, 'steps')
  const rows = await page.getByTestId('step-result').allInnerTexts()
  expect(rows.map((row) => row.split(/\s+/).slice(0, 2).join(' '))).toEqual([
    `login ${String(TOTAL)}`,
    `order ${String(TOTAL)}`,
  ])
})

test('Postman collection: becomes steps, and reports what was skipped', async () => {
  await page.keyboard.press('ControlOrMeta+1')
  await page.evaluate(() => localStorage.clear())
  const collection = {
    info: { name: 'shop', schema: 'https://schema.getpostman.com/json/collection/v2.1.0/collection.json' },
    item: ['login', 'orders'].map((name) => ({
      name,
      request: { method: 'GET', url: `http://127.0.0.1:${String(portOf(shop))}/${name}` },
      event: [{ listen: 'test', script: { exec: ['require("cheerio")'] } }],
    })),
  }
  await page
    .getByTestId('import-file')
    .setInputFiles({
      name: 'shop.postman_collection.json',
      mimeType: 'application/json',
      buffer: Buffer.from(JSON.stringify(collection)),
    })
  await page.getByTestId('import-strip').waitFor(TIMEOUT)
  await expect.poll(() => page.getByTestId('import-strip').innerText()).toMatch(/Imported from Postman: 2 requests/)
  await page.getByText('This task cannot run yet').waitFor(TIMEOUT)
  await expect
    .poll(() => page.getByTestId('step-row').allInnerTexts())
    .toEqual(expect.arrayContaining([expect.stringContaining('login'), expect.stringContaining('orders')]))
  await page.getByRole('button', { name: 'Undo', exact: true }).click()
  await expect.poll(() => page.getByTestId('task-tree').count(), TIMEOUT).toBe(0)
})
