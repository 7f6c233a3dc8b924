import type { BrowserContext, Page } from 'playwright-core'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { ClusterProcesses } from '../support/cluster.ts'
import { constantLoad, startRun } from '../support/cluster-runs.ts'
import { startNginx, type Nginx } from '../support/nginx.ts'
import type { NodeProcess, ServeProcess } from '../support/node-process.ts'
import { until, TIMEOUT } from '../support/until.ts'
import { openPage } from './host.ts'
import { watch } from './watch.ts'

const RATE = 120

let cluster: ClusterProcesses
let nginx: Nginx
let chief: ServeProcess
let desk: ServeProcess
let hand: NodeProcess
let dataOfHand: string
let context: BrowserContext
let page: Page

/** Opens the page on a node that is neither master nor killed. */
beforeEach(async () => {
  cluster = await ClusterProcesses.start()
  nginx = await startNginx()
  chief = await cluster.serve('chief', { priority: 9 })
  await until('chief to be master', async () => (await cluster.master())?.name === 'chief')
  desk = await cluster.serve('desk', { priority: 5 })
  dataOfHand = cluster.newDataDir()
  hand = await cluster.worker('hand', { dataDir: dataOfHand })
  await cluster.joined(desk, 'chief', 'desk', 'hand')
  const opened = await openPage(desk.url)
  page = opened.page
  context = opened.context
})

afterEach(async () => {
  await context?.close()
  await cluster?.stop()
  await nginx?.stop()
})

async function idOf(name: string): Promise<string> {
  return until(`node ${name}`, async () => (await cluster.nodes()).find((node) => node.name === name)?.id)
}

function row(id: string) {
  return page.locator(`[data-testid="node-row"][data-node-id="${id}"]`)
}

/** Clicks an action in the menu of a node's row. */
async function choose(name: string, action: string): Promise<void> {
  await page.getByRole('button', { name: `Actions for ${name}` }).click()
  await page.getByRole('menuitem', { name: action }).click()
}

/** Returns the achieved rate in the live view, requests per second. */
async function achieved(): Promise<number> {
  return Number(/([\d.,]+)\s*req\/s/.exec(await page.getByTestId('tile-rate').innerText())?.[1]?.replaceAll(',', ''))
}

async function openRun(): Promise<string> {
  const { runId } = await startRun(desk, constantLoad(nginx.url, RATE, '10m'))
  await page.getByRole('link', { name: 'History' }).click()
  await page.getByTestId('history-row').first().click()
  await page.getByTestId('chart-overview').waitFor(TIMEOUT)
  await expect.poll(achieved, TIMEOUT).toBeGreaterThan(RATE * 0.9)
  return runId
}

describe('console of a cluster', () => {
  test('when a worker is killed, its row shows it as lost, the chart marks the event, and the achieved rate recovers', async () => {
    const [chiefId, deskId, handId] = (await Promise.all(['chief', 'desk', 'hand'].map(idOf))) as [
      string,
      string,
      string,
    ]
    await page.getByRole('link', { name: 'Nodes' }).click()
    for (const id of [chiefId, deskId, handId]) await row(id).waitFor(TIMEOUT)
    await expect.poll(() => row(handId).getAttribute('data-state')).toMatch(/^(ok|hot)$/)
    await expect.poll(() => row(chiefId).getAttribute('data-role')).toBe('master')
    await openRun()
    await hand.kill()
    await page.getByTestId('event-flag').first().waitFor(TIMEOUT)
    await expect.poll(() => page.locator('[data-testid="generator-row"][data-state="lost"]').count(), TIMEOUT).toBe(1)
    await expect.poll(achieved, TIMEOUT).toBeGreaterThan(RATE * 0.9)
    await page.locator('[data-testid="generator-row"][data-state="lost"]').click()
    await expect.poll(() => row(handId).getAttribute('aria-current'), TIMEOUT).toBe('true')
    await expect.poll(() => row(handId).getAttribute('data-state')).toBe('lost')
    expect(await row(deskId).getAttribute('aria-current')).toBeNull()
  })

  test('when the master is killed, a banner shows the election, a new master has a higher epoch, and the run continues', async () => {
    await openRun()
    const before = await cluster.master()
    const banners = await watch(
      page,
      () => document.querySelector<HTMLElement>('[data-testid=cluster-banner]')?.dataset['kind'],
    )
    await chief.kill()
    await expect.poll(banners).toContain('masterless')
    await page
      .locator('[data-testid="cluster-banner"][data-kind="masterless"]')
      .waitFor({ state: 'detached', ...TIMEOUT })
    const next = await cluster.master()
    expect(next?.name).toBe('desk')
    expect(next?.epoch).toBeGreaterThan(before?.epoch ?? 0)
    await expect.poll(achieved, TIMEOUT).toBeGreaterThan(RATE * 0.9)
    await expect.poll(() => page.getByTestId('run-state').innerText(), TIMEOUT).toContain('Running')
    await page.getByRole('link', { name: 'Nodes' }).click()
    await expect.poll(async () => row(await idOf('desk')).getAttribute('data-role'), TIMEOUT).toBe('master')
    await page.getByTestId('present-master').getByText('desk is master.').waitFor()
  })

  test('a run says that it waits for drained nodes, and then fails, and a restart of a worker does not end its drain', async () => {
    for (const name of ['chief', 'desk', 'hand']) await desk.call('node.drain', { id: await idOf(name) })
    await until('all to be drained', async () => (await cluster.nodes()).every(({ drained }) => drained))
    const banners = await watch(page, () => document.querySelector('[data-testid=wait-banner]')?.textContent)
    const { id } = await desk.call('task.create', { spec: constantLoad(nginx.url, RATE, '10m') })
    const { runId } = await desk.call('task.start', { id })
    await page.evaluate((run) => (location.hash = `#/runs/${run}`), runId)
    await page.getByTestId('run-state').waitFor()
    const boots = (await cluster.nodes()).map(({ boot }) => boot)
    await hand.kill()
    await cluster.worker('hand', { dataDir: dataOfHand })
    await until('hand to be back', async () => (await cluster.nodes()).some(({ boot }) => !boots.includes(boot)))
    await page.getByTestId('verdict').getByText('No node could take the load within 15 s.').waitFor()
    expect(await page.getByTestId('verdict').innerText()).toMatch(/Drained: .*hand.*\. Resume a node/)
    expect(await banners()).toContainEqual(expect.stringContaining('The run waits for a node. Drained: desk, chief'))
    expect(await cluster.nodes()).toMatchObject([{ drained: true }, { drained: true }, { drained: true }])
  })

  test('nodes can be drained, resumed, prioritised and made master from their rows, with events, a log and commands to join', async () => {
    const [chiefId, deskId, handId] = (await Promise.all(['chief', 'desk', 'hand'].map(idOf))) as [
      string,
      string,
      string,
    ]
    await openRun()
    await page.getByRole('link', { name: 'Nodes' }).click()
    await choose('hand', 'Drain')
    await expect.poll(() => row(handId).getAttribute('data-state'), TIMEOUT).toBe('drained')
    await expect.poll(() => row(handId).getByTestId('node-share').innerText(), TIMEOUT).toMatch(/^0(\.0)?%$/)
    await choose('hand', 'Resume')
    await expect.poll(() => row(handId).getAttribute('data-state'), TIMEOUT).toMatch(/^(ok|hot)$/)

    const priority = row(deskId).getByTestId('node-priority')
    await priority.fill('500')
    await priority.press('Enter')
    await page.getByTestId('notice').getByText('“500” is not a priority.').waitFor()
    expect(await priority.inputValue()).toBe('5')
    await priority.fill('12')
    await priority.press('Tab')
    await until(
      'desk to be preferred',
      async () => (await cluster.nodes()).find(({ name }) => name === 'desk')?.priority === 12,
    )

    const epoch = Number(await page.getByTestId('cluster-chip').getAttribute('data-epoch'))
    await choose('desk', 'Make master…')
    await page.getByTestId('master-reason').fill('chief is to be updated')
    await page.getByTestId('make-master').click()
    await expect.poll(() => row(deskId).getAttribute('data-role'), TIMEOUT).toBe('master')
    expect(await row(chiefId).getAttribute('data-role')).not.toBe('master')
    await expect
      .poll(async () => Number(await page.getByTestId('cluster-chip').getAttribute('data-epoch')), TIMEOUT)
      .toBeGreaterThan(epoch)
    const log = page.locator('[data-testid="election-row"][data-kind="handover"]').first()
    await expect
      .poll(() => log.innerText(), TIMEOUT)
      .toMatch(/desk was chosen as master by chief, in a handover\. Reason: chief is to be updated/)

    await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
    const join = await page.getByTestId('join-command').innerText()
    expect(join).toBe(`stampede worker --may-lead --redis ${cluster.redis.url} --namespace ${cluster.namespace}`)
    await expect.poll(() => page.getByTestId('sentinel-command').innerText()).toContain('stampede sentinel --redis')
    await page.getByRole('button', { name: 'Copy', exact: true }).first().click()
    await page.getByRole('button', { name: 'Copied' }).waitFor(TIMEOUT)
    expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(join)

    await page.goBack()
    await page.getByTestId('all-events').click()
    const events = page.locator('.event-popup li')
    await expect
      .poll(() => events.evaluateAll((all) => all.map((one) => (one as HTMLElement).dataset['kind'])), TIMEOUT)
      .toEqual(expect.arrayContaining(['shares-moved', 'node-drained', 'master-changed']))
    const numbers = await events.locator('b').allInnerTexts()
    expect(numbers).toEqual(numbers.map((_, i) => String(i + 1)))
  })

  test('when Redis is killed, a banner counts down until the nodes stop, and the run continues after Redis is back', async () => {
    await openRun()
    await cluster.redis.crash()
    const banner = page.locator('[data-testid="cluster-banner"][data-kind="disconnected"]')
    await banner.waitFor(TIMEOUT)
    const first = await banner.innerText()
    expect(first).toMatch(/\d+ ?s/)
    await expect.poll(() => banner.innerText(), TIMEOUT).not.toBe(first)
    await cluster.redis.restart()
    await banner.waitFor({ state: 'detached', ...TIMEOUT })
    await expect.poll(achieved, TIMEOUT).toBeGreaterThan(RATE * 0.9)
    await expect.poll(() => page.getByTestId('run-state').innerText(), TIMEOUT).toContain('Running')
  })
})
