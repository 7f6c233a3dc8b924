import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SHOP_PROTO, startGrpcServer, type GrpcServer } from '../support/grpc-server.ts'
import { TIMEOUT } from '../support/until.ts'
import { addToTree, openTab } from './editor-places.ts'
import { HOSTS, open, type Host } from './host.ts'
import { openSections } from './sections.ts'
import { chooseInMenu } from './menus.ts'

// Builds a task by mouse; the keyboard only fills in text fields.

const USERS = 3

let host: Host
let page: Page
let grpc: GrpcServer
let shop: Server
const tokens: string[] = []
const feeds = { opened: 0, closed: 0 }

beforeAll(async () => {
  grpc = await startGrpcServer({ lets: (metadata) => tokens.includes(String(metadata.get('x-token')[0])) })
  shop = createServer((request, response) => {
    if (request.url === '/login') {
      tokens.push(`t${String(tokens.length + 1)}`)
      response.writeHead(200, { 'content-type': 'application/json', 'x-backend': '42' })
      return void response.end(JSON.stringify({ token: tokens.at(-1) }))
    }
    feeds.opened++
    response.on('close', () => feeds.closed++)
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: hello\n\n')
  }).listen(0, '127.0.0.1')
  await once(shop, 'listening')
  host = await open(HOSTS[0]!)
  page = host.page
})
afterAll(async () => {
  await host.close()
  shop.closeAllConnections()
  shop.close()
  await grpc.stop()
})

const field = (path: string) => page.locator(`[data-path="${path}"]`)
const tab = (name: RegExp) => page.getByRole('tab', { name })
const textOf = async (testId: string): Promise<string> =>
  (await page.getByTestId(testId).allInnerTexts()).join(' | ').replace(/\s+/g, ' ')

async function choose(label: string, option: string): Promise<void> {
  await page.getByRole('combobox', { name: label, exact: true }).last().click()
  await page.getByRole('option', { name: option, exact: true }).click()
}

async function tryOnce(): Promise<void> {
  await page.getByTestId('try-button').click()
}

test('a user logs in, calls gRPC with the token and holds a stream; a number from a header gets a threshold', async () => {
  const url = `http://127.0.0.1:${String((shop.address() as AddressInfo).port)}`
  const steps = page.getByTestId('step-row')
  await chooseInMenu(page, 'More', 'New task')
  await page.getByTestId('protocol-select').waitFor()
  await page.getByTestId('url-input').fill(`${url}/login`)
  await tryOnce()
  await page.getByRole('button', { name: '"t1"' }).click()
  await page.getByTestId('extract-value').click()
  await tab(/^Headers/)
    .last()
    .click()
  await page.getByRole('button', { name: '42', exact: true }).click()
  await page.getByTestId('extract-value').click()
  await tab(/^Checks/)
    .first()
    .click()
  await choose('Record as a metric', 'Metric: time in ms')

  await steps.last().click()
  await choose('Protocol', 'gRPC')
  await page.getByTestId('url-input').fill(grpc.url)
  await page.getByTestId('proto-file').setInputFiles(SHOP_PROTO)
  await expect.poll(() => page.getByTestId('url-input').inputValue(), TIMEOUT).toBe(`${grpc.url}Add`)
  await page.getByTestId('message-input').fill('{"sku":"{{step.to')
  await page.getByRole('option', { name: /^step\.token/ }).click()
  await page.keyboard.type('"}')
  await tab(/^Metadata/)
    .first()
    .click()
  await page.getByLabel('Name 1', { exact: true }).fill('x-token')
  await page.getByLabel('Value of x-token').fill('{{step.token}}')

  await addToTree(page, 'step')
  await page.getByTestId('url-input').fill(`${url}/feed`)
  await openTab(page, 'answer')
  await page.getByRole('radio', { name: 'SSE' }).click()
  await choose('Stay connected', 'until the load ends')
  await steps.last().getByRole('img', { name: 'Stays connected: until the load ends' }).waitFor()

  await tryOnce()
  await expect.poll(() => textOf('step-row'), TIMEOUT).toMatch(/200.* \| gRPC .* OK \| .* 200/)
  await steps.nth(1).click()
  await expect.poll(() => textOf('try-status')).toMatch(/^OK /)
  await tab(/^Body/).click()
  await page.getByRole('button', { name: '"t2"' }).waitFor()
  await tab(/^Sent/).click()
  await expect.poll(() => textOf('sent-body')).toContain('"sku": "t2"')

  await tab(/^Load/).click()
  await page.getByRole('radio', { name: 'Virtual users' }).click()
  await field('load.connections').fill(String(USERS))
  await field('load.duration').fill('2s')
  for (let i = 0; i < 2; i++) await page.locator('.line').getByRole('button', { name: 'Remove' }).first().click()
  await page.getByRole('button', { name: 'Add threshold' }).click()
  await choose('Metric', 'Lost connections')
  await page.getByRole('button', { name: 'Add threshold' }).click()
  await choose('Applies to', 'Metric: x-backend')
  await field('thresholds[1]').first().fill('50')

  await page.getByTestId('run-button').click()
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  expect(await textOf('tile-errors')).toContain(`0 of ${String(3 * USERS)}`)
  expect(await textOf('verdict')).toMatch(/stream\.lost < 1 0 .*x-backend: p95 < 50 ms 42\.0 ms/)
  await openSections(page, 'steps')
  expect((await textOf('step-result')).match(/step \d \d+/g)).toEqual([1, 2, 3].map((n) => `step ${n} ${USERS}`))
  // Try once has logged in twice, and has reached the other steps once.
  expect(grpc.items.map(({ sku }) => sku).sort()).toEqual(tokens.slice(1))
  expect(tokens).toHaveLength(2 + USERS)
  await expect.poll(() => feeds, TIMEOUT).toEqual({ opened: 1 + USERS, closed: 1 + USERS })
})
