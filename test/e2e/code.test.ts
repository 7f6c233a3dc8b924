import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { dropFiles } from './drop.ts'
import { openTab } from './editor-places.ts'
import { fillCode } from './fill-code.ts'
import { desktopTest, open, type Host } from './host.ts'
import { holdAnswer } from './held-answer.ts'
import { openSections } from './sections.ts'

let host: Host
let target: Awaited<ReturnType<typeof startCountingTarget>>
beforeAll(async () => {
  target = await startCountingTarget()
  host = await open('console', { locale: 'en' })
  await host.page.getByTestId('run-button').waitFor(TIMEOUT)
})
afterAll(async () => {
  await host.close()
  await target.stop()
})

const saved = (): Promise<void> =>
  host.page
    .getByRole('status')
    .getByText(/^saved/i)
    .waitFor(TIMEOUT)

/** Fails if several tasks have the name. */
async function exported(task: string, item: string): Promise<[name: string, text: string]> {
  const { page } = host
  await page.getByRole('link', { name: /^Tasks/ }).click()
  await page.getByRole('button', { name: `More actions for ${task}` }).click()
  await page.getByRole('menuitem', { name: 'Export' }).click()
  const [file] = await Promise.all([
    page.waitForEvent('download', TIMEOUT),
    page.getByRole('menuitem', { name: item }).click(),
  ])
  return [file.suggestedFilename(), await text(await file.createReadStream())]
}

test('a task can be edited as YAML, and importing its file again offers to update it', async () => {
  const { page } = host
  const yaml = (rate: string): string =>
    `schema: stampede.task/1\nname: Shop\nload:\n  rate: ${rate}\n  duration: 1s\nrequest:\n  url: ${target.url}\n`
  const creating = await holdAnswer(page, 'task.create')
  await dropFiles(page, { 'shop.yaml': yaml('5') })
  await page.getByTestId('import-strip').waitFor(TIMEOUT)
  const loaded = await page.evaluate(() => performance.getEntriesByType('resource').map(({ name }) => name))
  expect(loaded.join()).not.toContain('code-view')
  await openTab(page, 'yaml')
  const editor = page.getByTestId('task-text')
  await fillCode(editor, yaml('fast'))
  await page.getByRole('tab', { name: /^Load/ }).click()
  // The invalid text stays with the task when that gets its id.
  await creating.executed
  await creating.release()
  await page.waitForURL(/tasks\/(?!new)/, TIMEOUT)
  await page.getByRole('status').getByText('not saved').waitFor(TIMEOUT)
  await page.getByTestId('run-button').click()
  await page.getByTestId('text-problems').getByRole('button', { name: 'Line 4' }).waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await fillCode(editor, yaml('7'))
  await editor.press('Tab')
  expect(await editor.evaluate((element) => element === document.activeElement)).toBe(false)
  await page.getByRole('tab', { name: /7 req\/s/ }).waitFor(TIMEOUT)
  await saved()

  await page.getByRole('link', { name: /^Tasks/ }).click()
  await page.getByTestId('task-row').waitFor(TIMEOUT)
  await dropFiles(page, { 'shop.yaml': yaml('9') })
  await page.getByRole('button', { name: 'Update the task' }).click()
  await page.getByRole('tab', { name: /9 req\/s/ }).waitFor(TIMEOUT)
  await saved()
  expect(await exported('Shop', 'Export as YAML')).toEqual([
    expect.stringMatching(/^shop\.yaml$/i),
    expect.stringContaining('rate: 9'),
  ])
})

test('a script can be tried once, shows its log, and is exported with its line ends', async () => {
  const { page } = host
  const script = `import http from 'k6/http'
export const options = { vus: 1, duration: '5m' }
export const setup = () => console.log('key', __ENV.API_KEY)
export default async function () {
  console.warn('status', http.get('${target.url}').status)
  await new Promise((resolve) => setTimeout(resolve, 100))
}
export function teardown() {
  console.log('bye')
  throw new Error('no cleanup')
}
`.replaceAll('\n', '\r\n')
  const log = (): Promise<string> => page.getByRole('log').innerText()
  await dropFiles(page, { 'edit-me.js': script })
  await page.getByLabel('Value of API_KEY').fill('open-sesame')
  await page.getByTestId('script-source').press('ControlOrMeta+End')
  await page.keyboard.type('// end\n')
  await page.getByTestId('try-button').click()
  await expect.poll(log, TIMEOUT).toMatch(/^key •••\s+warn\s+status 200\s+bye$/)
  await expect.poll(() => page.getByTestId('script-events').innerText()).toMatch(/200\s*GET http.*no cleanup/s)
  await expect.poll(() => page.getByTestId('try-status').innerText()).toBe('Failed')
  expect(await violations(page)).toEqual([])

  await page.getByTestId('run-button').click()
  await openSections(page, 'script')
  await expect.poll(log, TIMEOUT).toMatch(/^Setup\s+key •••.*status 200/s)
  await page.getByTestId('stop-button').click()
  await expect.poll(log, TIMEOUT).toMatch(/^Setup\s+key •••\s+0.*status 200\s+Teardown\s+bye$/s)
  expect(await exported('edit-me.js', 'Export the script')).toEqual(['edit-me.js', `${script}// end\r\n`])
})

desktopTest('the YAML view of a project edits the text of the file, with its comments and line ends', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const file = join(folder.path, 'shop.yaml')
  const yaml = `# ours\r\nrequest: { url: '${target.url}' }\r\nload:\r\n  duration: 1s\r\n  rate: 5`
  writeFileSync(file, yaml)
  const desktop = await open('desktop', { folder: folder.path, locale: 'en' })
  onTestFinished(() => desktop.close())
  const { page } = desktop
  await page.getByTestId('task-row').click()
  await openTab(page, 'yaml')
  await page.getByTestId('task-text').press('ControlOrMeta+End')
  await page.keyboard.type('x')
  await page.getByTestId('text-problems').getByRole('button', { name: 'Line 5' }).click()
  expect(readFileSync(file, 'utf8')).toBe(yaml)
  await page.keyboard.press('Backspace')
  await page.keyboard.insertText('0 # more')
  await page.getByRole('tab', { name: /50 req\/s/ }).waitFor(TIMEOUT)
  expect(readFileSync(file, 'utf8')).toBe(`${yaml}0 # more`)
})
