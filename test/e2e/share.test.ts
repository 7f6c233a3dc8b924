import { readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { EXPORT_FORMATS } from '../../src/shared/contract/contract.ts'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { violations } from './axe.ts'
import { open, openPage } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

/** Creates the link in the open dialog. */
async function linkOf(page: Page): Promise<string> {
  await page.getByTestId('share-create').press('Enter')
  return page.getByTestId('share-link').innerText()
}

/** Opens a link as a colleague who has never seen the console. */
async function openAsColleague(link: string): Promise<{ page: Page; status: number }> {
  const { page, context } = await openPage('about:blank')
  const response = await page.goto(link)
  expect(await context.cookies()).toEqual([])
  return { page, status: response?.status() ?? 0 }
}

test('a result and a comparison are shared by a link that shows only them, until it is deleted', async () => {
  const [folder, target] = [temporaryFolder(), await startCountingTarget()]
  const run = async (release: string): Promise<string> => {
    const flags = [
      '-r',
      '100',
      '-d',
      '2s',
      '--json',
      '-H',
      'x-api-key: hunter2',
      '--name',
      'checkout',
      '--tag',
      `release=${release}`,
    ]
    return summaryOf(await runCli(['run', `${target.url}?token=hunter2`, ...flags], { dataDir: folder.path })).run.id
  }
  const ids = [await run('1.4.1'), await run('1.4.2')]
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  const { page } = host
  try {
    await page.goto(`${new URL(page.url()).origin}/#/runs/${ids[1]}`)
    await page.getByTestId('share-button').press('Enter')
    const link = await linkOf(page)
    expect.soft(await violations(page), 'dialog').toEqual([])

    const colleague = await openAsColleague(link)
    expect(colleague.status).toBe(200)
    await expect.poll(() => colleague.page.locator('h1').innerText()).toBe('checkout')
    await expect.poll(() => colleague.page.locator('main').innerText()).toContain('release=1.4.2')
    expect(await colleague.page.content()).not.toContain('hunter2')
    await colleague.page.getByRole('button', { name: '中文' }).click()
    await expect.poll(() => colleague.page.locator('html').getAttribute('lang')).toBe('zh-CN')
    await colleague.page.locator('#fold-task > summary').click()
    const [data] = await Promise.all([
      colleague.page.waitForEvent('download'),
      colleague.page.getByRole('button', { name: '下载数据' }).click(),
    ])
    expect(JSON.parse(readFileSync(await data.path(), 'utf8'))).toMatchObject({ run: { id: ids[1] } })
    // Neither the page itself nor its address gives access to the console.
    expect(await colleague.page.evaluate(() => fetch('/api/run.list').then(String, () => 'refused'))).toBe('refused')
    expect((await openAsColleague(new URL('/', link).href)).status).toBe(401)

    // The dialog that created the link shows it again, and can revoke it.
    await page.keyboard.press('Escape')
    await page.getByTestId('share-button').click()
    await expect.poll(() => page.getByTestId('share-link').innerText()).toBe(link)
    await page.getByTestId('share-revoke').click()
    await page.getByTestId('share-create').waitFor(TIMEOUT)
    const late = await openAsColleague(link)
    expect([late.status, await late.page.locator('h1').innerText()]).toEqual([404, 'This link does not work.'])

    await page.goto(`${new URL(page.url()).origin}/#/compare/${ids.join(',')}`)
    await page.getByTestId('share-button').click()
    const both = await openAsColleague(await linkOf(page))
    await expect
      .poll(() => both.page.locator('.runs').innerText())
      .toMatch(/run A.*release=1\.4\.1[^]*run B.*release=1\.4\.2/)
    expect(await both.page.content()).not.toContain('hunter2')
    for (const colorScheme of ['light', 'dark'] as const) {
      await both.page.emulateMedia({ colorScheme })
      expect.soft(await violations(both.page), colorScheme).toEqual([])
    }
    const file = page.waitForEvent('download')
    await page.getByTestId('report-button').click()
    expect(readFileSync(await (await file).path(), 'utf8')).toContain('release=1.4.2')
  } finally {
    await host.close()
    await target.stop()
    folder.remove()
  }
})

test('Share and the palette save a run in every format of the command', async () => {
  const [folder, target] = [temporaryFolder(), await startCountingTarget()]
  const { run } = summaryOf(await runCli(['run', target.url, '-n', '3', '--json'], { dataDir: folder.path }))
  const host = await open('console', { dataDir: folder.path, locale: 'en' })
  onTestFinished(async () => void (await Promise.all([host.close(), target.stop()])))
  const { page } = host
  async function saved(act: () => Promise<unknown>): Promise<[name: string, text: string]> {
    const [file] = await Promise.all([page.waitForEvent('download'), act()])
    return [file.suggestedFilename(), readFileSync(await file.path(), 'utf8')]
  }
  await page.evaluate((id) => (location.hash = `#/runs/${id}`), run.id)
  await page.getByTestId('share-button').waitFor()
  await page.keyboard.press('ControlOrMeta+k')
  await page.getByTestId('palette-input').fill('junit')
  const [, junit] = await saved(() => page.getByTestId('palette-entry').getByText('Export as JUnit').click())
  expect(junit).toContain('<testsuite')

  await page.getByTestId('share-button').click()
  const endings = []
  for (const format of EXPORT_FORMATS) {
    const button = { html: 'report-button', stampede: 'run-file-button' }[format] ?? `export-${format}`
    const [name, text] = await saved(() => page.getByTestId(button).click())
    if (format === 'junit') expect(text).toBe(junit)
    endings.push(name.split(run.id.slice(-8))[1])
  }
  expect(endings).toEqual(['.html', '.md', '.xml', '.csv', '.json', '.k6.json', '.hgrm', '.stampede'])
})
