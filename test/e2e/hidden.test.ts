import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { open, type Host } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

let server: Server
let served: number
let host: Host | null

beforeEach(async () => {
  served = 0
  server = createServer((_request, response) => {
    served++
    response.end('ok')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  host = null
})
afterEach(async () => {
  await host?.close()
  server.closeAllConnections()
  server.close()
})

test('a frozen page does not slow the load, and shows every second when it is active again', async () => {
  host = await open('console')
  const { page } = host
  await page.getByTestId('run-button').waitFor(TIMEOUT)
  await page.keyboard.press('ControlOrMeta+n')
  await page.getByTestId('url-input').fill(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
  await page.locator('[data-tab="load"]').click()
  await page.locator('[data-path="load.rate"]').fill('50')
  await page.locator('[data-path="load.duration"]').fill('6s')
  await page.keyboard.press('ControlOrMeta+Enter')
  await expect.poll(() => page.getByTestId('tile-rate').innerText(), TIMEOUT).toMatch(/\d/)

  const session = await page.context().newCDPSession(page)
  await session.send('Page.setWebLifecycleState', { state: 'frozen' })
  await expect.poll(() => served, TIMEOUT).toBe(300)
  await session.send('Page.setWebLifecycleState', { state: 'active' })

  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  await page.getByRole('button', { name: 'Show as table' }).first().click()
  const seconds = (
    await page.locator('[aria-label="Show as table"].scroll tbody tr td:first-child').allInnerTexts()
  ).reverse()
  expect(seconds).toEqual(seconds.map((_, i) => `00:${String(i + 1).padStart(2, '0')}`))
  const completed = await page.locator('[aria-label="Show as table"].scroll tbody tr td:nth-child(3)').allInnerTexts()
  expect(completed.map(Number).reduce((sum, count) => sum + count, 0)).toBe(300)
})
