import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryFolder } from '../support/folder.ts'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { useNotes } from '../support/notes-user.ts'
import { open } from './host.ts'
import { headlessBrowserIn, startRecording } from './recording.ts'

test('a visit in a browser that the console opens becomes a task', async () => {
  const site = closing(await startNotesApp())
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  for (const [key, value] of Object.entries(headlessBrowserIn(folder.path))) vi.stubEnv(key, value)
  const host = await open('console').finally(() => vi.unstubAllEnvs())
  onTestFinished(() => host.close())
  const { page } = host
  const visited = await startRecording(host, site.url, folder.path)
  await useNotes(visited)
  await visited.evaluate(() => void window.open('/notes?from=popup'))
  await page.getByTestId('record-request').nth(9).waitFor()
  await page.getByTestId('record-stop').click()

  await page.getByTestId('record-send').click()
  await page.getByTestId('record-review').waitFor()
  expect(await page.getByTestId('record-different').count()).toBe(0)
  const transactions = await page.getByTestId('record-transaction').allInnerTexts()
  expect(transactions.slice(1, 5)).toEqual(['Log in', 'New', 'Save', 'Save 2'])
  await page.getByTestId('record-check').first().uncheck()
  await page.getByTestId('record-accounts').fill('eve,apple-1\nmax,apple-2')
  await page.getByTestId('record-users').getByText('eve and max').waitFor()
  await page.reload()
  expect(await page.getByTestId('record-check').first().isChecked()).toBe(false)
  await page.getByTestId('record-open').click()
  await page.waitForURL(/#\/tasks\/./)
  await page.getByTestId('record-open').waitFor({ state: 'detached' })
  // The visit, its replay, and two iterations of the finished task.
  expect(site.notes().map(({ user }) => user)).toEqual(['ada', 'ada', 'ada', 'ada'])
})
