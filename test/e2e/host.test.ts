import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { refusingUrl } from '../support/refusing-port.ts'
import { HOSTS, open, type Host } from './host.ts'
import { command } from './command.ts'

describe.each(HOSTS)('%s', (name) => {
  let host: Host
  beforeAll(async () => {
    host = await open(name)
  })
  afterAll(() => host.close())

  test('opens with an empty profile without errors on the page', async () => {
    const complaints: string[] = []
    host.page.on('pageerror', (error) => complaints.push(error.message))
    host.page.on('console', (message) => {
      if (message.type() === 'error') complaints.push(message.text())
    })
    await host.page.reload()
    await host.page.locator('#app > *').first().waitFor()
    await expect.poll(() => host.page.title()).toContain('Stampede')
    expect(await command(host.page, 'settings.get', {})).toMatchObject({ theme: 'system', allowedHosts: [] })
    expect(complaints).toEqual([])
  })

  test('gives the page no access to Node, and blocks scripts from other origins', async () => {
    expect(await host.page.evaluate(() => [typeof require, typeof process])).toEqual(['undefined', 'undefined'])
    const refused = host.page.evaluate(
      (url) =>
        new Promise<string>((resolve) => {
          document.addEventListener('securitypolicyviolation', (event) => resolve(event.effectiveDirective))
          const script = document.createElement('script')
          script.src = url
          document.head.append(script)
        }),
      `${await refusingUrl()}other.js`,
    )
    expect(await refused).toMatch(/^script-src/)
  })
})
