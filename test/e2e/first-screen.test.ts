import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import type { RunBundle } from '../../src/shared/result-files/run-bundle.ts'
import { violations } from './axe.ts'
import { command } from './command.ts'
import { open } from './host.ts'
import { openSections, section } from './sections.ts'

const SIZE = { width: 1366, height: 768 }
const NAME = 'Peak hour of the web shop, with orders'
const LOGIN = 'POST /index.php/Special:UserLogin?returnto=Main_Page'
const FINDING =
  'From 13 virtual users on, requests wait in haproxy_backend_current_queue{proxy="orders"} of the monitor "balancer": ' +
  'it held 41 of the 43 waiting requests. The target reached 12 requests per second, and "Save" slowed down from 204 ms ' +
  'to 6.02 s. What makes the backend slow is unknown. Monitor next: its CPU, its connection pools and its query times.'

function shopOf(url: string): object {
  const step = (name: string, more = {}) => ({ name, request: { url: `${url}/${name}` }, thinkTime: '50ms', ...more })
  const load = { stages: ['3s:6users', '3s:6users'] }
  const alone = (name: string) => ({ transaction: name.toUpperCase(), do: [name] })
  const pages = ['home', 'search', 'item', 'help']
  return {
    name: NAME,
    thresholds: ['p95<200ms', 'errors<1%'],
    scenarios: {
      browsing: {
        load,
        steps: [step('login', { name: LOGIN, once: 'user' }), ...pages.map((name) => step(name))],
        flow: pages.map(alone),
        thresholds: [`"${LOGIN}": p95<30s`],
      },
      writing: {
        load,
        steps: [step('login', { once: 'user' }), step('order'), step('receipt')],
        flow: [{ transaction: 'Save', do: ['order', 'receipt'] }],
        thresholds: ['Save: p95<300ms'],
      },
    },
  }
}

/** A copy of the run with long findings and many warnings, because real ones depend on the speed of the machine. */
function crowded({ schema, run, summary }: RunBundle): RunBundle {
  const finding = {
    rule: 'queue',
    text: FINDING,
    sentence: { key: 'later', params: {} },
    fromMs: 0,
    toMs: 3000,
    series: [0],
  }
  const warnings = Array.from({ length: 8 }, (_, i) => ({
    kind: 'preparation',
    text: `Warning ${i} is about this run.`,
  }))
  const monitoring = {
    monitors: [{ name: 'balancer', recognized: [], reads: 6, failedReads: 0 }],
    series: [{ monitor: 'balancer', name: 'haproxy_backend_current_queue', subject: 'proxy="orders"', unit: '' }],
  }
  const points = summary.points.map((point) => ({ ...point, monitored: [41] }))
  const ending = { ...summary.ending!, warnings }
  return {
    schema,
    run: { ...run, id: 'copy', ending },
    summary: {
      ...summary,
      ending,
      monitoring,
      points,
      run: { ...summary.run, id: 'copy' },
      diagnosis: { findings: [finding, finding] },
    },
  } as RunBundle
}

function msIn(text: string): number {
  const [, value, unit] = /([\d.]+)\s(s|ms|µs)\b/.exec(text)!
  return Number(value) * { s: 1000, ms: 1, µs: 0.001 }[unit!]!
}

async function expectInSight(page: Page, ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    const { y, height } = (await page.getByTestId(id).last().boundingBox())!
    expect(y, id).toBeGreaterThanOrEqual(0)
    expect(y + height, id).toBeLessThanOrEqual(SIZE.height)
  }
}

test('the first screen of a ramp of users with two scenarios holds the whole answer, and the rest is folded', async () => {
  let orderMs = 0
  const target = createServer(({ url }, response) => setTimeout(() => response.end(), url === '/order' ? orderMs : 0))
  await once(target.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => target.close().closeAllConnections())
  const host = await open('console', { locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.setViewportSize(SIZE)
  await page.getByRole('navigation').waitFor()
  const show = (runId: string) => page.goto(new URL(`/#/runs/${runId}`, page.url()).href)
  const spec = shopOf(`http://127.0.0.1:${(target.address() as AddressInfo).port}`)
  const { id } = await command(page, 'task.create', { spec })

  await show((await command(page, 'task.start', { id })).runId)
  await page.getByTestId('scenario-row').nth(2).waitFor()
  await expectInSight(page, ['verdict', 'tile-users', 'chart-overview', 'slowest-parts', 'scenario-row'])
  const scenario = page.getByTestId('scenario-row').getByRole('button', { name: 'browsing', exact: true })
  expect(await scenario.evaluate((name) => name.scrollWidth - name.clientWidth)).toBe(0)
  await page.getByTestId('baseline-button').click()
  await page.getByRole('button', { name: '★ baseline' }).waitFor()

  orderMs = 600
  const { runId } = await command(page, 'task.start', { id })
  await show(runId)
  await page.getByTestId('baseline-change').waitFor()
  await command(page, 'run.import', { text: JSON.stringify(crowded(await command(page, 'run.export', { id: runId }))) })
  await show('copy')
  await page.getByTestId('finding').getByText('haproxy_backend_current_queue').waitFor()
  await page.getByTestId('baseline-change').waitFor()

  const parts = ['verdict', 'goals', 'warnings', 'key-figures', 'chart-overview', 'slowest-parts', 'finding']
  await expectInSight(page, [...parts, 'baseline-change'])
  expect((await page.getByTestId('chart-overview').boundingBox())!.height).toBeGreaterThan(200)
  expect(await page.getByRole('heading', { name: NAME }).evaluate((h1) => h1.scrollWidth <= h1.clientWidth)).toBe(true)
  await expect.poll(() => page.getByTestId('tile-users').innerText()).toMatch(/^Users\s+12\b/)
  // Save is the slowest part, except for those that a stall has made slower still.
  const slowest = await page.getByTestId('slowest-parts').getByRole('listitem').allInnerTexts()
  const firstOfRest = slowest.find((text) => text.startsWith('Save') || msIn(text) < orderMs)
  if (firstOfRest !== undefined) expect(firstOfRest).toMatch(/^Save\s/)
  expect(msIn(slowest[0]!)).toBeGreaterThanOrEqual(orderMs)
  // On a busy machine, the rate of a scenario can be among the changes since the baseline.
  const shown = (await page.getByTestId('first-screen').innerText()).replace(/^.*\(Achieved rate\).* → .*$/gm, '')
  expect(shown).not.toMatch(/iter\/s|service|lag/i)
  expect(await page.locator('canvas, [data-testid="step-result"]').count()).toBe(0)
  expect(await violations(page)).toEqual([])

  await page.getByRole('button', { name: 'Show chart' }).click()
  await expect
    .poll(() => page.getByTestId('series-chart').innerText())
    .toMatch(/haproxy_backend_current_queue\s+balancer · proxy="orders"\s+max 41/)

  await page.getByTestId('more-warnings').click()
  await expect.poll(() => page.getByTestId('warnings').getByRole('listitem').count()).toBeGreaterThanOrEqual(8)

  await openSections(page, 'steps')
  await page.reload()
  const rows = section(page, 'steps').locator('td.name')
  await page.getByRole('button', { name: 'Steps of writing › Save' }).click()
  expect((await rows.allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim())).toEqual([
    `browsing › ${LOGIN}`,
    ...['home', 'search', 'item', 'help'].map((name) => `browsing › ${name.toUpperCase()} ${name}`),
    'writing › login',
    'writing › Save',
    'order',
    'receipt',
  ])
  await openSections(page)
  expect(await violations(page)).toEqual([])
})
