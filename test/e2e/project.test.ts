import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { openTab } from './editor-places.ts'
import { fillCode } from './fill-code.ts'
import { desktopTest, open } from './host.ts'
import { serve } from '../support/answering-server.ts'
import { runCli, summaryOf } from '../support/cli.ts'

const SHOP = '# ours\nname: shop\nload: { rate: 5/s, duration: 60s }\nrequest:\n  url: http://127.0.0.1:9/a\n'

function project(): { folder: string; write: (text: string) => void; read: (name?: string) => string } {
  const temporary = temporaryFolder()
  onTestFinished(() => temporary.remove())
  const write = (text: string): void => writeFileSync(join(temporary.path, 'shop.yaml'), text)
  write(SHOP)
  return {
    folder: temporary.path,
    write,
    read: (name = 'shop.yaml') => readFileSync(join(temporary.path, name), 'utf8'),
  }
}

test('the editor follows its file, asks in a conflict, and shows the error of a broken file', async () => {
  const { folder, write, read } = project()
  const host = await open('console', { folder })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('task-row').click()
  const [name, url] = [page.locator('[data-path="name"]'), page.getByTestId('url-input')]
  await url.waitFor()
  write(SHOP.replace('shop', 'pulled'))
  await expect.poll(() => name.inputValue(), TIMEOUT).toBe('pulled')

  // Without a URL the change stays a draft, which outlasts the page.
  await url.fill('')
  write(SHOP.replace('/a', '/theirs'))
  await page.reload()
  await url.fill('http://127.0.0.1:9/mine')
  await page.getByTestId('keep-mine').click()
  await expect.poll(() => read(), TIMEOUT).toBe(SHOP.replace('shop', 'pulled').replace('/a', '/mine'))
  expect(read('shop.conflict.yaml')).toBe(SHOP.replace('/a', '/theirs'))

  write(`${SHOP}name: twice\n`)
  await page.getByTestId('broken-file').getByText('line 6').waitFor()
  await page.getByTestId('conflict').waitFor()
  expect(await violations(page)).toEqual([])
})

test('an invalid text is not called saved, outlasts a reload, and is kept as a copy in a conflict', async () => {
  const { folder, write, read } = project()
  const host = await open('console', { folder, locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  const [text, state] = [page.getByTestId('task-text'), page.locator('header .saved')]
  await page.getByTestId('task-row').click()
  await openTab(page, 'yaml')
  await fillCode(text, SHOP.replace('shop', '[typed'))
  await expect.poll(() => state.innerText(), TIMEOUT).toBe('not saved')
  await page.reload()
  await page.getByRole('tab', { name: /^YAML/ }).click()
  await expect.poll(() => text.innerText(), TIMEOUT).toContain('[typed')

  const theirs = `${SHOP.replace('shop', 'theirs')}# outside\n`
  write(theirs)
  await page.getByTestId('conflict').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await fillCode(text, SHOP.replace('shop', 'typed'))
  await page.getByTestId('keep-theirs').click()
  await expect.poll(() => state.innerText(), TIMEOUT).toBe('saved')
  expect([read(), read('shop.conflict.yaml')]).toEqual([theirs, SHOP.replace('shop', 'typed')])
})

test('the console offers to link a folder that resembles a missing one', async () => {
  const [data, former] = [temporaryFolder(), project().folder]
  onTestFinished(() => data.remove())
  const first = await open('console', { dataDir: data.path, folder: former })
  await first.page
    .getByTestId('task-row')
    .waitFor()
    .finally(() => first.close())
  rmSync(former, { recursive: true })
  const second = await open('console', { dataDir: data.path, folder: project().folder, locale: 'en' })
  onTestFinished(() => second.close())
  const offer = second.page.getByTestId('possible-move')
  await expect.poll(() => offer.innerText()).toContain(former)
  expect(await violations(second.page)).toEqual([])
  await offer.getByRole('button', { name: 'Link' }).click()
  await offer.waitFor({ state: 'detached' })
})

test('Undo and Redo restore the bytes of the file', async () => {
  const { folder, write, read } = project()
  const text = readFileSync(new URL('../main/project/comments.yaml', import.meta.url), 'utf8')
  write(text)
  const host = await open('console', { folder })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('task-row').click()
  await page.getByRole('treeitem', { name: 'list' }).press('Delete')
  await expect.poll(() => read(), TIMEOUT).not.toContain('# first')
  const removed = read()
  await page.getByTestId('undo-edit').click()
  await expect.poll(() => read(), TIMEOUT).toBe(text)
  await page.getByTestId('redo-edit').click()
  await expect.poll(() => read(), TIMEOUT).toBe(removed)
})

test('a file over 4 MiB becomes the body by its path in the folder', async () => {
  const { folder, write, read } = project()
  write(`${SHOP}  bodyBase64: AAAA\n`)
  writeFileSync(join(folder, 'video.mp4'), Buffer.alloc(5 * 1024 * 1024))
  const host = await open('console', { folder, locale: 'en' })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('task-row').click()
  await page.getByRole('tab', { name: 'Body' }).click()
  await page.getByTestId('body-file').setInputFiles(join(folder, 'video.mp4'))
  await page.getByRole('button', { name: 'Use this file' }).click()
  await expect.poll(() => read(), TIMEOUT).toBe(`${SHOP}  bodyFile: video.mp4\n`)
})

desktopTest('the desktop app remembers its folder until it is closed', async () => {
  const data = temporaryFolder()
  onTestFinished(() => data.remove())
  const first = await open('desktop', { dataDir: data.path, folder: project().folder })
  await first.page
    .getByTestId('task-row')
    .waitFor()
    .finally(() => first.close())
  const second = await open('desktop', { dataDir: data.path })
  onTestFinished(() => second.close())
  await expect.poll(() => second.page.getByTestId('task-row').innerText()).toContain('shop.yaml')
  await second.page.getByTestId('close-folder').click()
  await second.page.getByTestId('task-row').waitFor({ state: 'detached' })
})

test('Rerun asks before it sends the load of a run with --target to the server in the file', async () => {
  const [{ folder, write }, own, other] = [project(), await serve(), await serve()]
  write(`load: { connections: 1, requests: 1 }\nrequest: { url: '${own.url}' }`)
  const host = await open('console', { folder, locale: 'en' })
  onTestFinished(() => host.close())
  const { page, dataDir } = host
  await page.getByTestId('task-row').waitFor()
  const { run } = summaryOf(
    await runCli(['run', join(folder, 'shop.yaml'), '--json', '--target', other.url], { dataDir }),
  )
  await page.evaluate((id) => (location.hash = `#/runs/${id}`), run.id)
  await page.getByTestId('rerun-button').click()
  await page.getByText(`but its file sends to ${new URL(own.url).origin}.`).waitFor()
  expect(own.seen).toEqual([])
  await page.getByRole('button', { name: 'Run the file' }).click()
  await expect.poll(() => [own.seen.length, other.seen.length], TIMEOUT).toEqual([1, 1])
})
