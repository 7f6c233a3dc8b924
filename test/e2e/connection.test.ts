import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { linkOf, openPage } from './host.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { freePort } from '../support/ports.ts'

/** The console when the server behind it ends and is started again. */

let dataDir: string
let server: ChildProcess

/** The URL of the console, as printed. */
async function serve(port: string, folder = dataDir, ...project: string[]): Promise<string> {
  server = spawn(process.execPath, ['out/main/cli.js', 'serve', '--port', port, '--data-dir', folder, ...project], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  return linkOf(server.stdout!)
}

async function kill(): Promise<void> {
  if (server.exitCode !== null || server.signalCode !== null) return
  server.kill('SIGKILL')
  await once(server, 'exit')
}

beforeEach(async () => void (dataDir = await mkdtemp(join(tmpdir(), 'stampede-connection-'))))
afterEach(async () => {
  await kill()
  await rm(dataDir, { recursive: true, force: true })
})

test('the page reports a lost server, reconnects by itself, and asks to sign in to a different server', async () => {
  const link = await serve(String(await freePort()))
  const { port } = new URL(link)
  const { page, context } = await openPage(link)
  await page.getByTestId('run-button').click()
  await page.getByTestId('chart-overview').waitFor()
  const banner = page.getByTestId('connection-banner')

  await kill()
  await expect.poll(() => banner.textContent(), TIMEOUT).toContain('Stampede cannot be reached. All values are from')

  await serve(port)
  await expect.poll(() => banner.count(), TIMEOUT).toBe(0)
  await page.getByRole('link', { name: 'History' }).click()
  await expect.poll(() => page.getByTestId('history-row').count(), TIMEOUT).toBe(1)

  await kill()
  const other = await mkdtemp(join(tmpdir(), 'stampede-connection-'))
  const newLink = await serve(port, other)
  await expect.poll(() => banner.textContent(), TIMEOUT).toContain('You were signed out')
  await banner.getByRole('link', { name: 'Sign in' }).click()
  await page.getByLabel('Link or token').fill(newLink)
  await page.getByRole('button', { name: 'Sign in' }).click()
  await page.getByRole('link', { name: 'Tasks' }).waitFor()
  await context.close()
  await rm(other, { recursive: true, force: true })
})

test('an edit made while the server is stopped is saved when it is back, also after a reload', async () => {
  const project = temporaryFolder()
  onTestFinished(() => project.remove())
  const [file, port] = [join(project.path, 'a.yaml'), String(await freePort())]
  await writeFile(file, 'name: a\nload: { rate: 1, duration: 1s }\nrequest:\n  url: http://127.0.0.1:9/\n')
  const { page, context } = await openPage(await serve(port, dataDir, project.path), { locale: 'en' })
  onTestFinished(() => context.close())
  await page.getByTestId('task-row').click()
  for (const name of ['stays', 'reloads']) {
    await page.getByText('saved', { exact: true }).waitFor()
    const address = page.url()
    await kill()
    await page.getByLabel('Task name').fill(name)
    await page.getByText('not saved').waitFor()
    if (name === 'reloads') await page.goto('about:blank')
    await serve(port, dataDir, project.path)
    if (name === 'reloads') await page.goto(address)
    await expect.poll(() => readFile(file, 'utf8'), TIMEOUT).toContain(`name: ${name}`)
  }
})
