import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { ClusterProcesses } from '../support/cluster.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { openPage } from './host.ts'
import { openSections } from './sections.ts'

const [SMALL_WINDOW, PHONE] = [800, 390]

/** What the user could reach only by scrolling sideways, or not at all. A table may scroll in a region of its own. */
function outOfSight(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const overflowing = [...document.querySelectorAll('html, nav, main, [role=dialog]')].filter(
      (one) => one.scrollWidth > one.clientWidth + 1,
    )
    const isCutOff = (control: Element): boolean => {
      const { left, right, width } = control.getBoundingClientRect()
      if (width <= 1 || control.closest('.sr-only') !== null) return false
      for (let outer = control.parentElement; outer !== null; outer = outer.parentElement) {
        if (getComputedStyle(outer).overflowX === 'visible') continue
        if (outer.tabIndex === 0 || outer.matches('.truncate')) return isCutOff(outer)
        const box = outer.getBoundingClientRect()
        if (left < box.left - 1 || right > box.right + 1) return true
      }
      return false
    }
    const controls = [...document.querySelectorAll('a, button, input, select, textarea, [role=slider]')]
    return [
      ...overflowing.map((one) => `${one.tagName} overflows`),
      ...controls.filter(isCutOff).map((one) => `${one.ariaLabel ?? one.textContent.trim()} is cut off`),
    ]
  })
}

test('all screens fit a small window, and runs and their lists fit a phone', async () => {
  const [cluster, target] = await Promise.all([ClusterProcesses.start(), startCountingTarget()])
  onTestFinished(async () => void (await Promise.all([cluster.stop(), target.stop()])))
  const [desk] = await Promise.all([cluster.serve('desk'), cluster.worker('worker-in-the-basement')])
  await cluster.joined(desk, 'desk', 'worker-in-the-basement')
  const { page, context } = await openPage(desk.url, { locale: 'en' })
  onTestFinished(() => context.close())
  async function look(name: string, ...widths: number[]): Promise<void> {
    for (const width of widths) {
      await page.setViewportSize({ width, height: 800 })
      await expect.poll(() => outOfSight(page), { message: `${name} at ${width} px` }).toEqual([])
    }
  }
  async function go(path: string, shown: string): Promise<void> {
    await page.evaluate((hash) => (location.hash = hash), `#/${path}`)
    await page.locator('main').locator(shown).first().waitFor()
  }

  const environment = 'staging-europe-west'
  await desk.call('environment.save', { environment: { name: environment, target: target.url }, secretValues: {} })
  const request = { url: `${target.url}/a/rather/long/path/to/the/orders/of/a/customer` }
  const steps = [
    { name: 'log in as a returning customer', once: 'user', request },
    { name: 'list all orders of the last twelve months', request, thinkTime: '200ms' },
  ]
  const scenarios = {
    customers: { load: { users: 2, duration: '10m' }, steps },
    crawlers: { load: { rate: 3, duration: '10m' }, request },
  }
  const spec = { name: 'Checkout of the shop before the sale', thresholds: ['p95<5s', 'errors<1%'], scenarios }
  const { id } = await desk.call('task.create', { spec })
  const plain = await desk.call('task.create', { spec: { name: 'Orders', load: { users: 2, duration: '10m' }, steps } })
  const runIds = []
  for (const task of [id, plain.id]) runIds.push((await desk.call('task.start', { id: task, environment })).runId)

  await go('tasks', '[data-testid=stop-button]')
  await look('running tasks', SMALL_WINDOW, PHONE)
  for (const [i, task] of [id, plain.id].entries()) {
    await go(`runs/${runIds[i]}`, `h1:text("${i === 0 ? spec.name : 'Orders'}")`)
    await page
      .getByTestId('verdict')
      .getByText(/\d+ ?(ms|req|user|iter)/)
      .first()
      .waitFor()
    await openSections(page)
    await look(`live run ${i}`, SMALL_WINDOW, PHONE)
    await desk.call('task.stop', { id: task })
    await page.getByTestId('rerun-button').waitFor()
    await openSections(page)
    await look(`result ${i}`, SMALL_WINDOW, PHONE)
  }
  await page.getByTestId('share-button').click()
  await page.getByTestId('share-create').waitFor()
  await look('share', SMALL_WINDOW, PHONE)
  await page.keyboard.press('Escape')

  for (const [path, shown, ...widths] of [
    ['tasks', 'tr[data-testid=task-row]', PHONE],
    ['history', '[data-testid=history-row]', PHONE],
    ['nodes', '[data-testid=present-master]', PHONE],
    [`compare/${runIds.join()}`, 'text=Swap'],
    ['capacity', 'input'],
    ['environments', '[data-testid=environment-new]'],
    ['settings', 'h1:text("Settings")'],
    ['record', 'h1:text("Record")'],
    ['tasks/new', '[data-testid=run-button]'],
    [`tasks/${id}`, 'text=crawlers'],
  ]) {
    await go(path, shown)
    await look(path.split(/\/\d/)[0], SMALL_WINDOW, ...widths)
  }
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: environment }).click()
  await look('editor with an environment', SMALL_WINDOW)
  await page.getByTestId('run-as').click()
  await page.getByRole('dialog').waitFor()
  await look('run as', SMALL_WINDOW)
}, 240_000)
