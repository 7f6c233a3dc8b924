import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { dropFiles } from './drop.ts'
import { desktopTest, open, type HostName } from './host.ts'
import { answer, clickMenu } from './native.ts'
import { chooseInMenu } from './menus.ts'

const ACCOUNTS = 'name,password\nada,hunter2\n'
const taskWith = (content: string): string =>
  JSON.stringify({
    schema: 'stampede.task/1',
    name: 'shop',
    load: { users: 1, duration: '1s' },
    data: { users: { csv: 'users.csv', content, secret: ['password'] } },
    steps: [{ request: { url: 'http://127.0.0.1:9/{{users.password}}' } }],
  })

async function openWithTask(name: HostName) {
  const folder = temporaryFolder()
  const dataDir = join(folder.path, 'data')
  await runCli(['task', 'create', '-'], { dataDir, input: taskWith(ACCOUNTS) })
  const host = await open(name, { dataDir, locale: 'en' })
  onTestFinished(() => host.close().then(() => folder.remove()))
  const choose = (item: string): Promise<void> => chooseInMenu(host.page, 'More actions for shop', 'Export', item)
  return { ...host, choose, path: folder.path }
}

desktopTest('the app writes a new folder, the accounts separately, and reopens a recent project', async () => {
  const { page, app, choose, path } = await openWithTask('desktop')
  mkdirSync(join(path, 'shop'))
  await choose('Hand over…')
  await expect.poll(() => page.getByTestId('needs').innerText()).toContain('1 row, with the columns name, password.')
  await page.getByTestId('save-secret-file').click()
  await answer(app!, join(path, 'accounts.csv'))
  await page.getByText('with its secrets').waitFor()
  expect(readFileSync(join(path, 'accounts.csv'), 'utf8')).toBe(ACCOUNTS)
  expect(statSync(join(path, 'accounts.csv')).mode & 0o077).toBe(0)
  await page.getByRole('button', { name: 'Save the folder…' }).click()
  await answer(app!, path)
  await page.getByRole('button', { name: 'Done' }).click()
  expect(readdirSync(join(path, 'shop-2')).sort()).toEqual(['.gitignore', 'README.md', 'shop.yaml'])

  await clickMenu(app!, 'open-folder')
  await answer(app!, join(path, 'shop'))
  await page.getByTestId('move-to-project').click()
  await expect
    .poll(() => page.getByTestId('moved').innerText())
    .toMatch(/users.csv[^]*\.gitignore[^]*stampede run shop.yaml/)
  await page.getByRole('button', { name: 'Done' }).click()
  await page.getByTestId('close-folder').click()
  await page.getByRole('region', { name: 'Recent folders' }).getByRole('button').click()
  await page.getByTestId('project').waitFor()
})

test('the console offers an archive, the command of a file, and marks the column that an export has masked', async () => {
  const { page, choose, path, dataDir } = await openWithTask('console')
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await choose('Copy as command')
  await page.getByRole('button', { name: 'Hand over…' }).click()
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe('stampede run shop.yaml')
  const [file] = await Promise.all([page.waitForEvent('download', TIMEOUT), page.getByTestId('hand-over-save').click()])
  const archive = readFileSync(await file.path(), 'utf8')
  expect([archive.includes('shop/README.md'), archive.includes('hunter2')]).toEqual([true, false])

  const command = (await page.getByText('--secret-files').innerText()).split(' ').slice(1)
  expect(await runCli([...command, '--hand-over', 'out'], { dataDir, cwd: path })).toMatchObject({ code: 0 })
  expect(readFileSync(join(path, 'secrets', 'users.csv'), 'utf8')).toBe(ACCOUNTS)
  expect(await runCli(command, { dataDir, cwd: path })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('exists already'),
  })

  await page.getByRole('button', { name: 'Done' }).click()
  await dropFiles(page, { 'other.json': taskWith('name,password\nada,•••\n').replace('"shop"', '"other"') })
  await page.getByRole('alert').filter({ hasText: 'password in users.csv' }).waitFor(TIMEOUT)
  await page.getByRole('tab', { name: /^Data.*(problem|error)/i }).click()
  await expect
    .poll(() => page.getByRole('columnheader', { name: /The values are missing/ }).innerText())
    .toContain('password')
})
