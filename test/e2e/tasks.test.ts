import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli, WITHOUT_NAME_SERVER } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { open } from './host.ts'
import { chooseInMenu } from './menus.ts'
import { TIMEOUT } from '../support/until.ts'

/** Creates two tasks, called first and second. */
async function createTasks(dataDir: string, url: string, load: object): Promise<void> {
  for (const name of ['first', 'second']) {
    const input = JSON.stringify({ name, request: { url }, load })
    expect(await runCli(['task', 'create', '-'], { dataDir, input })).toMatchObject({ code: 0 })
  }
}

async function exportsTask(page: Page, url: string): Promise<void> {
  const elsewhere = temporaryFolder()
  try {
    await chooseInMenu(page, 'More actions for second', 'Export')
    const [file] = await Promise.all([
      page.waitForEvent('download', TIMEOUT),
      page.getByRole('menuitem', { name: 'Export as JSON' }).click(),
    ])
    expect(file.suggestedFilename()).toBe('second.json')
    const path = join(elsewhere.path, 'second.json')
    await file.saveAs(path)
    expect(JSON.parse(readFileSync(path, 'utf8'))).toMatchObject({ name: 'second', request: { url } })
    expect(await runCli(['run', path, '-Q', '--allow-saturated'], { dataDir: elsewhere.path })).toMatchObject({
      code: 0,
    })
  } finally {
    elsewhere.remove()
  }
}

test('several tasks can be run together, compared, deleted and restored, and one can be exported', async () => {
  // The runs wait for their responses, so they cannot end before the test has seen them.
  const seenRunning = Promise.withResolvers<void>()
  const [folder, target] = [temporaryFolder(), await serve(() => seenRunning.promise.then(() => 'ok'))]
  await createTasks(folder.path, target.url, { rate: 100, duration: '4s' })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const rows = page.getByRole('checkbox')
  const running = page.getByRole('region', { name: 'Running' }).getByTestId('task-row')
  const selectBoth = async (): Promise<void> => {
    for (const task of ['first', 'second']) await page.getByRole('checkbox', { name: `Select ${task}` }).press('Space')
  }
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^Tasks/ })
      .click()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(2)

    await selectBoth()
    await page.getByTestId('run-together').press('Enter')
    await expect.poll(() => running.count(), TIMEOUT).toBe(2)
    seenRunning.resolve()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(2)
    expect(target.seen).toHaveLength(2 * 400)

    await selectBoth()
    await page.getByTestId('compare-tasks').press('Enter')
    await page.getByTestId('comparison-verdict').waitFor(TIMEOUT)
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^Tasks/ })
      .click()

    await exportsTask(page, target.url)

    await selectBoth()
    await page.getByTestId('delete-tasks').press('Enter')
    await expect.poll(() => rows.count(), TIMEOUT).toBe(0)
    await page.getByRole('button', { name: 'Undo' }).click()
    await expect.poll(() => rows.count(), TIMEOUT).toBe(2)
  } finally {
    seenRunning.resolve()
    await host.close()
    folder.remove()
  }
})

test('a deleted task comes back by Undo and from the bin, which asks before it is emptied', async () => {
  const folder = temporaryFolder()
  await createTasks(folder.path, 'http://127.0.0.1:9/', { rate: 1, duration: '1s' })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  onTestFinished(() => host.close().finally(() => folder.remove()))
  const { page } = host
  const [bin, count] = [page.getByTestId('bin'), () => page.getByRole('checkbox', { includeHidden: true }).count()]
  const remove = async (name, left): Promise<void> => {
    await chooseInMenu(page, `More actions for ${name}`, 'Delete')
    await expect.poll(count, TIMEOUT).toBe(left)
    await page.getByText(`${name} was deleted.`).first().waitFor()
  }
  await page
    .getByRole('navigation')
    .getByRole('link', { name: /^Tasks/ })
    .click()
  await remove('first', 1)
  await page.keyboard.press('Control+z')
  await expect.poll(count, TIMEOUT).toBe(2)

  await remove('first', 1)
  await remove('second', 0)
  await page.reload()
  await page.getByRole('button', { name: '2 tasks in the bin' }).click()
  await bin.getByRole('button', { name: 'Restore second from the bin' }).click()
  await expect.poll(count, TIMEOUT).toBe(1)
  await bin.getByTestId('empty-bin').click()
  await bin.getByText('Delete this task and its secrets for good?').waitFor()
  await bin.getByTestId('erase').click()
  await bin.getByText('The bin is empty.').waitFor()
})

test('tasks are moved into folders, which can be closed and filtered', async () => {
  const [folder, target] = [temporaryFolder(), await startCountingTarget()]
  for (const task of ['first', 'second'])
    await runCli(['run', target.url, '--name', task, '-r', '10', '-d', '1s', '-Q'], { dataDir: folder.path })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const rows = page.getByTestId('task-row')
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^Tasks/ })
      .click()
    await page.getByRole('button', { name: 'More actions for second' }).press('Enter')
    await page.getByRole('menuitem', { name: 'Move to group…' }).press('Enter')
    await page.getByTestId('folder-name').fill('Shop')
    await page.keyboard.press('Enter')
    await expect.poll(() => page.getByTestId('folder-row').allInnerTexts(), TIMEOUT).toHaveLength(2)
    await expect.poll(() => rows.first().innerText()).toContain('second')
    await page.getByRole('button', { name: /^Shop/ }).press('Enter')
    await expect.poll(() => rows.allInnerTexts(), TIMEOUT).toEqual([expect.stringContaining('first')])
    await page.getByLabel('Filter').fill('shop')
    await expect.poll(() => rows.allInnerTexts(), TIMEOUT).toEqual([expect.stringContaining('second')])

    await rows.first().click()
    await page.getByRole('button', { name: 'Shop', exact: true }).press('Enter')
    await page.getByRole('button', { name: 'Remove from the group' }).press('Enter')
    await expect.poll(() => page.getByRole('button', { name: 'Shop', exact: true }).count(), TIMEOUT).toBe(0)
  } finally {
    await host.close()
    await target.stop()
    folder.remove()
  }
})

test('starting several tasks for the same public host asks for permission once', async () => {
  const folder = temporaryFolder()
  // This name never exists (RFC 6761), and no name server is asked for it, so nothing is sent.
  vi.stubEnv('NODE_OPTIONS', WITHOUT_NAME_SERVER)
  onTestFinished(() => void vi.unstubAllEnvs())
  await createTasks(folder.path, 'http://stampede.invalid/', { rate: 5, duration: '1s' })
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  const allow = page.getByRole('button', { name: 'Allow stampede.invalid and run' })
  const runs = page.getByTestId('history-row')
  try {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^Tasks/ })
      .click()
    for (const task of ['first', 'second']) await page.getByRole('checkbox', { name: `Select ${task}` }).press('Space')
    await page.getByTestId('run-together').press('Enter')
    await allow.waitFor(TIMEOUT)
    await expect.poll(() => allow.count()).toBe(1)
    await allow.click()
    await page
      .getByRole('navigation')
      .getByRole('link', { name: /^History/ })
      .click()
    await expect.poll(() => runs.count(), TIMEOUT).toBe(2)
  } finally {
    await host.close()
    folder.remove()
  }
})

test('rows of a long list are drawn when the user scrolls to them', async () => {
  const host = await open('console', { locale: 'en' })
  const { page } = host
  try {
    await page.evaluate(() => {
      const create = (_: unknown, n: number): Promise<Response> => {
        const spec = { name: `task ${n}`, load: { rate: 1, duration: '1s' }, request: { url: 'http://127.0.0.1:9/' } }
        const headers = { 'content-type': 'application/json' }
        return fetch('api/task.create', { method: 'POST', headers, body: JSON.stringify({ spec }) })
      }
      return Promise.all(Array.from({ length: 130 }, create)).then(() => undefined)
    })
    await page.reload()
    const rows = page.getByTestId('task-row')
    await rows.first().waitFor()
    // At first, only the visible rows and the next ones below them are rendered.
    await expect.poll(() => rows.count(), TIMEOUT).toBe(80)
    await expect
      .poll(async () => {
        await rows.last().scrollIntoViewIfNeeded()
        return rows.count()
      }, TIMEOUT)
      .toBe(130)
  } finally {
    await host.close()
  }
})
