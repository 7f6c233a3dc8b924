import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { element, planText } from '../../src/main/imports/taurus/elements.ts'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { openTab } from './editor-places.ts'
import { open } from './host.ts'

// Data files that are not UTF-8: the user chooses the encoding, and sees the rows.

const CITIES = Buffer.from('id,city\n1,\xa3\xf3d\x9f\n2,Gda\xf1sk\n', 'latin1')

async function choose(page: Page, encoding: string): Promise<void> {
  await page.getByTestId('data-encoding').click()
  await page.getByRole('option', { name: encoding }).click()
}

function expectCities(page: Page, first: string, second: string): Promise<void> {
  const cells = page.getByTestId('data-entry').getByRole('cell')
  return expect.poll(() => cells.allInnerTexts(), TIMEOUT).toEqual(['1', first, '2', second])
}

test('the choice for the data file of a project goes into the task file, and the run sends those rows', async () => {
  const [folder, server] = [temporaryFolder(), await serve()]
  onTestFinished(() => folder.remove())
  const task = `load: { users: 1, iterations: 2 }
request:
  url: ${server.url}{{cities.city}}
data:
  cities:
    csv: cities.csv
`
  writeFileSync(join(folder.path, 'shop.yaml'), task)
  writeFileSync(join(folder.path, 'cities.csv'), CITIES)
  const host = await open('console', { folder: folder.path })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('task-row').click()
  await openTab(page, 'data')
  await page.getByText('cities.csv is not text in UTF-8.').waitFor(TIMEOUT)
  expect(await violations(page)).toEqual([])
  await choose(page, 'WINDOWS-1252')
  await expectCities(page, '£ódŸ', 'Gdañsk')
  await choose(page, 'WINDOWS-1250')
  await expectCities(page, 'Łódź', 'Gdańsk')
  expect(readFileSync(join(folder.path, 'shop.yaml'), 'utf8')).toBe(`${task}    encoding: windows-1250\n`)
  expect(readFileSync(join(folder.path, 'cities.csv'))).toEqual(CITIES)
  await page.getByTestId('run-button').click()
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  expect(server.seen.map(({ path }) => decodeURIComponent(path))).toEqual(['/Łódź', '/Gdańsk'])
})

test.each(['', 'Cp1250'])(
  'a plan with the file encoding "%s" is opened together with its file',
  async (fileEncoding) => {
    const host = await open('console')
    onTestFinished(() => host.close())
    const { page } = host
    const group = element('ThreadGroup', 'users', { 'ThreadGroup.num_threads': 1 }, [
      element('CSVDataSet', 'cities', { filename: 'cities.csv', fileEncoding }),
      element('HTTPSamplerProxy', 'page', { 'HTTPSampler.domain': '127.0.0.1', 'HTTPSampler.path': '/?c=${city}' }),
    ])
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+1')
    await page.getByTestId('import').waitFor()
    await page.getByTestId('import-file').setInputFiles([
      { name: 'plan.jmx', mimeType: 'text/xml', buffer: Buffer.from(planText('plan', {}, [group])) },
      { name: 'cities.csv', mimeType: 'text/csv', buffer: CITIES },
    ])
    await page.getByRole('tab', { name: /^Data/ }).click()
    if (fileEncoding === '') {
      await page.getByTestId('data-entry').getByText('Line 2 of cities.csv is not text in UTF-8.').waitFor(TIMEOUT)
      await choose(page, 'WINDOWS-1250')
    }
    await expectCities(page, 'Łódź', 'Gdańsk')
  },
)

const OTHER_CITIES = 'id,city\n1,Bonn\n2,Ulm\n'

function importPlan(page: Page, url: string, rows: Buffer): Promise<void> {
  const plan = `config:
  target: ${url.slice(0, -1)}
  phases: [{ duration: 1, arrivalCount: 2 }]
  payload: { path: cities.csv, fields: [id, city], skipHeader: true, order: sequence }
scenarios:
  - flow:
      - get: { url: '/{{ city }}' }
`
  return page.getByTestId('import-file').setInputFiles([
    { name: 'plan.yml', mimeType: 'text/yaml', buffer: Buffer.from(plan) },
    { name: 'cities.csv', mimeType: 'text/csv', buffer: rows },
  ])
}

/** Try once and Run lead to the choice, also after a reload. The run that follows it sends the rows of the new file. */
async function expectWaiting(page: Page, seen: { path: string }[], beforeChoice = (): void => {}): Promise<void> {
  const obstacle = page.locator('header').getByText('Line 2 of cities.csv is not text in UTF-8.')
  await page.getByTestId('data-encoding').waitFor(TIMEOUT)
  for (const button of ['try-button', 'run-button']) {
    await obstacle.waitFor(TIMEOUT)
    await page.getByRole('tab', { name: /^Load/ }).click()
    await page.getByTestId(button).click()
    await page.locator('[data-testid=data-encoding]:focus').waitFor(TIMEOUT)
    expect(await page.getByText('saved', { exact: true }).count()).toBe(0)
    await page.reload()
  }
  expect(seen).toEqual([])
  beforeChoice()
  await openTab(page, 'data')
  await choose(page, 'WINDOWS-1250')
  await page.getByTestId('run-button').click()
  await page.getByTestId('rerun-button').waitFor(TIMEOUT)
  expect(seen.map(({ path }) => decodeURIComponent(path)).toSorted()).toEqual(['/Gdańsk', '/Łódź'])
}

test('an imported file that needs an encoding is not taken for the file of the project with its name', async () => {
  const [folder, server] = [temporaryFolder(), await serve()]
  onTestFinished(() => folder.remove())
  writeFileSync(join(folder.path, 'cities.csv'), OTHER_CITIES)
  const host = await open('console', { folder: folder.path })
  onTestFinished(() => host.close())
  const { page } = host
  await page.getByTestId('import').waitFor(TIMEOUT)
  await importPlan(page, server.url, CITIES)
  const files = (): string[] => readdirSync(folder.path).filter((name) => !name.startsWith('.'))
  await expectWaiting(page, server.seen, () => expect(files()).toEqual(['cities.csv']))
  expect(readFileSync(join(folder.path, 'cities.csv'), 'utf8')).toBe(OTHER_CITIES)
})

test.each(['added', 'imported'])('a file that is %s in place of a stored one waits for its encoding', async (way) => {
  const [host, server] = [await open('console'), await serve()]
  onTestFinished(() => host.close())
  const { page } = host
  async function openImport(rows: Buffer): Promise<void> {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await page.keyboard.press('ControlOrMeta+1')
    await page.getByTestId('import').waitFor()
    await importPlan(page, server.url, rows)
  }
  await openImport(Buffer.from(OTHER_CITIES))
  await page.getByText('saved', { exact: true }).waitFor(TIMEOUT)
  if (way === 'added') {
    await openTab(page, 'data')
    await page.getByTestId('data-file').setInputFiles({ name: 'cities.csv', mimeType: 'text/csv', buffer: CITIES })
  } else {
    await openImport(CITIES)
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Update/ })
      .click()
  }
  await expectWaiting(page, server.seen)
})
