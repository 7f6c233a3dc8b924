import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { dropFiles } from './drop.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

async function startTarget() {
  const paths = new Set<string>()
  const server = createServer((request, response) => {
    paths.add(request.url ?? '')
    response.end('{}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, paths }
}

const scriptFor = (url: string): string => `import http from 'k6/http'
import { check } from 'k6'

const [user] = JSON.parse(open('./data/users.json'))

export const options = {
  scenarios: { buy: { executor: 'shared-iterations', vus: 2, iterations: 20 } },
  thresholds: { checks: ['rate>0.99'] },
}

export default function () {
  check(http.get('${url}/users/' + user), { 'is found': ({ status }) => status === 200 })
}
`

test('a dropped k6 script becomes a task that can be edited and run', async () => {
  const { url, paths } = await startTarget()
  const host = await open('console', { locale: 'en' })
  const { page } = host
  const users = page.getByLabel('Virtual users', { exact: true }).and(page.locator('input'))
  const source = page.getByTestId('script-source')
  const problems = page.getByTestId('script-problems')
  try {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await dropFiles(page, { 'shop.js': scriptFor(url) })
    await expect.poll(() => problems.innerText(), TIMEOUT).toMatch(/shop\.js:4 The file data\/users\.json is missing/)
    await dropFiles(page, { 'users.json': '["ann"]' }, '[data-testid=script-source]')
    await problems.waitFor({ ...TIMEOUT, state: 'detached' })
    await expect.poll(() => users.inputValue(), TIMEOUT).toBe('2')

    await source.fill(scriptFor(url).replace('buy: ', 'order: ').replace('vus: 2', 'vus: 3'))
    await expect.poll(() => users.inputValue(), TIMEOUT).toBe('3')
    await page.getByTestId('run-button').click()
    await page.getByText(/checks > 99%\s*100%/).waitFor(TIMEOUT)
    expect([...paths]).toEqual(['/users/ann'])
  } finally {
    await host.close()
  }
})

test('a dropped script with several scenarios runs them with the loads of the editor', async () => {
  const { url, paths } = await startTarget()
  const host = await open('console', { locale: 'en' })
  const { page } = host
  const scenario = (name: string) => page.getByRole('treeitem', { name, exact: true })
  const source = page.getByTestId('script-source')
  try {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    const script = `import http from 'k6/http'
export const options = {
  scenarios: {
    browse: { executor: 'constant-arrival-rate', rate: 20, duration: '2m', preAllocatedVUs: 5 },
    buy: { executor: 'constant-vus', vus: 2, duration: '2m', exec: 'buy' },
  },
}
export default () => http.get('${url}/browse')
export const buy = () => http.get('${url}/' + (__ENV.SHOP || 'buy'))
`
    await dropFiles(page, { 'shop.js': script })
    await scenario('buy').click(TIMEOUT)
    await page.getByLabel('Function of the script').waitFor(TIMEOUT)
    await expect.poll(() => page.getByLabel('Function of the script').inputValue()).toBe('buy')
    await source.fill(script.replace('vus: 2', 'vus: 3'))
    await expect.poll(() => page.locator('[data-path="load.connections"]').inputValue(), TIMEOUT).toBe('3')
    await page.getByLabel('Value of SHOP').fill('toys')
    await page.getByTestId('run-button').click()

    const achieved = expect.stringMatching(/\d/)
    await expect
      .poll(() => page.getByTestId('scenario-achieved').allInnerTexts(), TIMEOUT)
      .toEqual([achieved, achieved, achieved])
    await page.getByRole('button', { name: 'buy', exact: true }).click()
    await page.getByTestId('chart-step').first().waitFor(TIMEOUT)
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    expect([...paths].sort()).toEqual(['/browse', '/toys'])
  } finally {
    await host.close()
  }
})

test('a run whose script fails for one user shows the error instead of empty charts', async () => {
  const host = await open('console', { locale: 'en' })
  const { page, dataDir } = host
  const input = `import { fail } from 'k6'
if (__VU === 2) fail('No account')
export const options = { vus: 2, iterations: 2 }
export default function () {}`
  try {
    const { run } = summaryOf(await runCli(['run', '-', '--json'], { dataDir, input }))
    await page.goto(new URL(`#/runs/${run.id}`, page.url()).href)
    await expect.poll(() => page.getByTestId('verdict').innerText(), TIMEOUT).toMatch(/:2: No account What to do$/)
    await expect
      .poll(() => page.getByRole('main').getByRole('heading', { level: 2 }).allInnerTexts())
      .toEqual(['No load was sent'])
  } finally {
    await host.close()
  }
})
