import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { closing } from '../support/closing.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { TIMEOUT } from '../support/until.ts'
import { violations } from './axe.ts'
import { dropFiles } from './drop.ts'
import { holdAnswer } from './held-answer.ts'
import { open } from './host.ts'
import { serve } from '../support/answering-server.ts'
import { temporaryFolder } from '../support/folder.ts'

test('a variable sets the server in the editor, and a new environment switches Try once and the run', async () => {
  const [own, staging] = await Promise.all([startCountingTarget(), startCountingTarget()])
  const host = await open('console', { locale: 'en' })
  onTestFinished(async () => void (await Promise.all([host.close(), own.stop(), staging.stop()])))
  const { page } = host
  await page.getByRole('link', { name: 'Environments' }).click()
  await page.getByTestId('environment-new').click()
  await page.getByTestId('environment-name').fill('staging')
  await page.getByTestId('environment-target').fill(`${staging.url}?a`)
  const secrets = page.getByRole('group', { name: 'Secrets' })
  await secrets.getByLabel('Name 1').fill('pin')
  await secrets.getByLabel('Value 1').fill('correct-horse')
  await page.getByTestId('environment-save').click()
  await page.getByText('cannot have a query').waitFor()
  await page.getByTestId('environment-target').fill(staging.url)
  await page.getByTestId('environment-save').click()
  await page.getByPlaceholder('Set. Type to replace it.').waitFor()
  expect(await violations(page)).toEqual([])

  const request = { url: '{{vars.base}}/audit?{{vars.pin}}' }
  const task = { load: { connections: 1, requests: 2 }, vars: { base: own.url, pin: 'own' }, request }
  await dropFiles(page, { 'task.json': JSON.stringify({ schema: 'stampede.task/1', ...task }) })
  await page.locator('input[data-path$="request.url"]').fill(request.url)
  await page.getByTestId('try-button').click()
  await expect.poll(() => own.count('own'), TIMEOUT).toBe(1)
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: 'staging' }).click()
  await page.getByTestId('loaded-servers').getByText(new URL(staging.url).origin).waitFor()
  await page.getByTestId('try-button').click()
  await expect.poll(() => staging.count('correct-horse'), TIMEOUT).toBe(1)
  await page.getByTestId('run-button').click()
  await page.getByTestId('rerun-button').waitFor()
  expect([await own.count(), await staging.count('correct-horse')]).toEqual([1, 3])
  const result = page.url()

  await page.getByRole('link', { name: 'History' }).click()
  await page.getByRole('row').getByText('Environment: staging').waitFor()
  await page.getByTestId('filter-environment').click()
  await page.getByRole('option', { name: 'No environment' }).click()
  await page.getByRole('table').waitFor({ state: 'detached' })

  // Rerun keeps the environment of its run, whichever was chosen last.
  await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).click()
  await page.getByTestId('task-row').click()
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: 'No environment' }).click()
  await page.goto(result)
  await page.getByTestId('environment-select').getByText('staging').waitFor()
  await page.getByTestId('rerun-button').click()
  await expect.poll(() => staging.count('correct-horse'), TIMEOUT).toBe(5)
  expect(await own.count()).toBe(1)
})

test('the user can leave the page or go on typing while an environment is being saved', async () => {
  const { page } = closing(await open('console', { locale: 'en' }))
  async function beginSaving(name: string) {
    await page.getByRole('link', { name: 'Environments' }).click()
    await page.getByTestId('environment-new').click()
    await page.getByTestId('environment-name').fill(name)
    const answer = await holdAnswer(page, 'environment.save')
    await page.getByTestId('environment-save').click()
    await answer.executed
    return answer
  }

  const first = await beginSaving('staging')
  await page.getByRole('link', { name: 'History' }).click()
  await first.release()
  await page.waitForURL(/history/)

  const second = await beginSaving('test')
  await page.getByTestId('environment-target').fill('https://test.example')
  await second.release()
  await page.getByRole('button', { name: 'Delete' }).waitFor()
  await expect.poll(() => page.getByTestId('environment-target').inputValue()).toBe('https://test.example')
  await page.getByTestId('environment-save').dblclick()
  await page.getByRole('button', { name: 'test https://test.example' }).waitFor()
  expect(await page.locator('form').getByRole('alert').count()).toBe(0)
})

test('a reload keeps an edit and names the secret to type again, and an edit of the file survives too', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const path = join(folder.path, 'stampede.environments.yaml')
  const file = (region: string) =>
    `schema: stampede.environments/1\nenvironments: { qa: { variables: { region: ${region} } } }`
  writeFileSync(path, file('eu'))
  const { page } = closing(await open('console', { locale: 'en', folder: folder.path }))
  await page.getByRole('link', { name: 'Environments' }).click()
  const [variables, secrets] = ['Variables', 'Secrets'].map((name) => page.getByRole('group', { name }))
  await variables.getByLabel('Value 1').fill('mine')
  await secrets.getByLabel('Name 1').fill('region')
  await secrets.getByText('region is listed twice.').waitFor()
  await secrets.getByLabel('Name 1').fill('pin')
  await secrets.getByLabel('Value 1').fill('correct-horse')
  await page.reload()
  await secrets.getByText('Type the value of pin again.').waitFor()
  writeFileSync(path, file('theirs'))
  await secrets.getByLabel('Value 1').fill('correct-horse')
  await page.getByTestId('keep-mine').click()
  await page.getByRole('button', { name: 'qa (conflict)' }).click()
  await expect.poll(() => variables.getByLabel('Value 1').inputValue(), TIMEOUT).toBe('theirs')
  expect(readFileSync(path, 'utf8')).toMatch(/mine.*pin.*theirs/s)
})

test('the editor tries and runs a script that needs the variables of its environment, also to find a file', async () => {
  const [{ url, seen }, folder] = [await serve(), temporaryFolder()]
  onTestFinished(() => folder.remove())
  const files = {
    'a.js': "import http from 'k6/http'\nconst base = open(__ENV.STAGE + '.txt')\nexport default () => http.get(base)",
    'qa.txt': url,
    'stampede.environments.yaml': 'schema: stampede.environments/1\nenvironments: { qa: { variables: { STAGE: qa } } }',
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text)
  const { page } = closing(await open('console', { locale: 'en', folder: folder.path }))
  await page.getByTestId('task-row').click()
  await page.getByText('undefined.txt').first().waitFor()
  await page.getByTestId('environment-select').click()
  await page.getByRole('option', { name: 'qa' }).click()
  await page.getByTestId('try-button').click()
  await expect.poll(() => seen.length, TIMEOUT).toBe(1)
  await page.getByTestId('run-button').click()
  await page.getByText(`a.js → ${new URL(url).origin}`).waitFor()
  expect([seen.length, readdirSync(folder.path).sort()]).toEqual([2, Object.keys(files)])
})
