import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { closing, portOf } from '../support/closing.ts'
import { command } from './command.ts'
import { desktopTest as test, open, type Desktop, type HostOptions } from './host.ts'
import { answer, clickMenu, mainWindow, nativeOf, nextDialog, quit } from './native.ts'

function newFolder(): string {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  return folder.path
}

const openDesktop = async (options: HostOptions = {}): Promise<Desktop> =>
  closing(await open('desktop', { locale: 'en', ...options }))

async function createTask({ page }: Desktop): Promise<string> {
  const url = `http://127.0.0.1:${await portOf(closing(createServer((_request, response) => response.end('ok'))))}/`
  const spec = { name: 'long one', request: { url }, load: { rate: 20, duration: '3m' }, thresholds: ['errors<1%'] }
  return (await command(page, 'task.create', { spec })).id
}

/** Starts a long run, and waits until it sends. */
async function startRun(host: Desktop): Promise<{ taskId: string; runId: string }> {
  const taskId = await createTask(host)
  const { runId } = await command(host.page, 'task.start', { id: taskId })
  await expect.poll(async () => (await command(host.page, 'run.points', { id: runId })).points).not.toEqual([])
  return { taskId, runId }
}

test('during a run, the machine stays awake, closing only hides the window, and the tray icon stops the run', async () => {
  const host = await openDesktop()
  const { app } = host
  const { taskId } = await startRun(host)
  await expect.poll(() => mainWindow(app, 'getTitle')).toMatch(/^● .*long one$/)
  const toolTip = expect.stringMatching(/^\d+(\.\d+)? req\/s · long one$/)
  const items = expect.arrayContaining(['Stop long one', 'Open Stampede'])
  await expect.poll(() => nativeOf(app)).toMatchObject({ blockers: 1, trays: [{ toolTip, items }] })
  await mainWindow(app, 'close')
  await expect.poll(() => mainWindow(app, 'isVisible')).toBe(false)

  await clickMenu(app, `stop:${taskId}`)
  const notifications = [{ title: 'long one', body: expect.stringMatching(/The run was stopped|^Not trustworthy/) }]
  await expect.poll(() => nativeOf(app)).toMatchObject({ blockers: 0, trays: [], notifications })
  await expect.poll(() => mainWindow(app, 'isVisible')).toBe(true)
  await expect.poll(() => mainWindow(app, 'getTitle')).toBe('Stampede')
})

test('quitting during a run offers to cancel, to hide, or to stop; results and the window are there again', async () => {
  const dataDir = newFolder()
  const host = await openDesktop({ dataDir })
  const { app } = host
  const { runId } = await startRun(host)
  await quit(app)
  await quit(app)
  expect(await answer(app, 'Cancel')).toMatchObject({
    message: 'long one: still running. Quit anyway?',
    buttons: ['Stop and quit', 'Keep running and hide', 'Cancel'],
    hasParent: true,
  })
  expect((await nativeOf(app)).dialogs).toEqual([])
  expect(await mainWindow(app, 'isVisible')).toBe(true)
  await quit(app)
  await answer(app, 'Keep running and hide')
  await expect.poll(() => mainWindow(app, 'isVisible')).toBe(false)
  await clickMenu(app, 'quit')
  expect(await nextDialog(app)).toMatchObject({ hasParent: true })
  const bounds = { x: 120, y: 80, width: 1200, height: 800 }
  await mainWindow(app, 'setBounds', bounds)
  await Promise.all([app.waitForEvent('close'), answer(app, 'Stop and quit')])

  const again = await openDesktop({ dataDir })
  const summary = await command(again.page, 'run.summary', { id: runId })
  expect(summary.imbalance).toBeNull()
  expect(summary.reason).toContain('was shut down')
  expect(summary.ledger.started).toBeGreaterThan(0)
  await expect.poll(() => mainWindow(again.app, 'getNormalBounds')).toEqual(bounds)
})

test('the question about quitting closes when the run ends, and a report that cannot be saved says so', async () => {
  const host = await openDesktop()
  const { app, page } = host
  const { taskId, runId } = await startRun(host)
  await quit(app)
  await nextDialog(app)
  await command(page, 'task.stop', { id: taskId })
  await expect.poll(() => nativeOf(app)).toMatchObject({ dialogs: [] })
  expect(await mainWindow(app, 'isVisible')).toBe(true)

  await page.evaluate((id) => (location.hash = `#/runs/${id}`), runId)
  await page.getByTestId('rerun-button').waitFor()
  await page.keyboard.press('ControlOrMeta+e')
  const folder = newFolder()
  const impossible = join(folder, 'missing', 'report.html')
  expect(await answer(app, impossible)).toMatchObject({
    title: `Save long-one-${runId.slice(-8)}.html`,
    hasParent: true,
  })
  expect(await answer(app, 'Save elsewhere…')).toMatchObject({ message: `${impossible} could not be saved.` })
  expect(await page.getByText('Saved as').count()).toBe(0)
  await answer(app, join(folder, 'report'))
  await page.getByText(`Saved as ${join(folder, 'report.html')}`).waitFor()
  expect(readFileSync(join(folder, 'report.html'), 'utf8')).toContain('long one')

  await page.getByRole('button', { name: 'Share' }).click()
  await page.getByTestId('run-file-button').press('ControlOrMeta+Enter')
  await page.getByTestId('run-file-button').click()
  const file = (await nextDialog(app)).defaultPath!
  expect(file).toBe(join(folder, `long-one-${runId.slice(-8)}.stampede`))
  await answer(app, file)
  await page.getByText(`Saved as ${file}`).waitFor()
  expect(await command(page, 'run.list', {}), 'a shortcut in a dialog starts no run').toHaveLength(1)
  const colleague = await openDesktop({ args: [file] })
  await expect
    .poll(() => colleague.page.getByTestId('verdict').innerText())
    .toBe(await page.getByTestId('verdict').innerText())
})

test('a search for capacity keeps the question open between its levels, and is stopped with the app', async () => {
  const host = await openDesktop()
  const { app, page } = host
  await command(page, 'capacity.start', { id: await createTask(host), fromRate: 2, holdMs: 3000 })
  await quit(app)
  await nextDialog(app)
  await expect.poll(async () => (await command(page, 'capacity.list', {}))[0]!.holds.length).toBeGreaterThan(1)
  await Promise.all([app.waitForEvent('close'), answer(app, 'Stop and quit')])
})

test('settings for notifications and sleep apply at once, and the data folder can be opened from the settings', async () => {
  const host = await openDesktop()
  const { app, page, dataDir } = host
  const { taskId } = await startRun(host)
  await expect.poll(() => nativeOf(app)).toMatchObject({ blockers: 1 })

  await page.keyboard.press('ControlOrMeta+,')
  await page.getByRole('switch', { name: /^Keep this machine awake/ }).click()
  await expect.poll(() => nativeOf(app)).toMatchObject({ blockers: 0 })
  await page.getByRole('switch', { name: /^Notify me when/ }).click()
  await expect.poll(() => command(page, 'settings.get', {})).toMatchObject({ notifications: false })
  await expect.poll(() => page.getByTestId('data-folder').innerText()).toBe(dataDir)
  await page.getByTestId('show-data').click()
  await expect.poll(() => nativeOf(app)).toMatchObject({ opened: [dataDir] })

  await mainWindow(app, 'close')
  await expect.poll(() => mainWindow(app, 'isVisible')).toBe(false)
  await clickMenu(app, `stop:${taskId}`)
  await expect.poll(() => nativeOf(app)).toMatchObject({ trays: [] })
  // The tray icon is gone, so the run has ended, and a notification would have been sent by now.
  expect((await nativeOf(app)).notifications).toEqual([])
})

test('the page reloads after a crash, and goes on showing the run at a lower priority than the load', async () => {
  const host = await openDesktop()
  const { runId } = await startRun(host)
  // Playwright cannot use a page again that has crashed.
  const point = await host.app.evaluate(async ({ BrowserWindow }) => {
    const { webContents } = BrowserWindow.fromId(1)!
    process.kill(webContents.getOSProcessId(), 'SIGKILL')
    await new Promise<void>((resolve) => webContents.once('did-finish-load', () => resolve()))
    return webContents.executeJavaScript(`new Promise((resolve) => stampede.on('run:point', resolve))`)
  })
  expect(point).toMatchObject({ runId })

  const [own, page] = await host.app.evaluate(({ BrowserWindow }) => [
    process.pid,
    BrowserWindow.fromId(1)!.webContents.getOSProcessId(),
  ])
  const threads = (): number[] =>
    process.platform === 'linux' ? readdirSync(`/proc/${page}/task`).map(Number) : [page!]
  await expect
    .poll(() => Math.min(...threads().map((id) => getPriority(id))))
    .toBeGreaterThanOrEqual(Math.min(19, getPriority(own) + 5))
})
