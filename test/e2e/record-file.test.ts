import { expect, test } from 'vitest'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { visitNotes } from '../support/notes-visit.ts'
import { dropFiles } from './drop.ts'
import { open } from './host.ts'
import { TIMEOUT } from '../support/until.ts'

test('a dropped HAR file becomes a task that runs as several users, by keyboard alone', async () => {
  const app = closing(await startNotesApp())
  const har = JSON.stringify(await visitNotes(app.url))
  const host = await open('console', { locale: 'en' })
  const { page } = host
  const tasks = page.getByRole('navigation').getByRole('link', { name: /^Tasks/ })
  try {
    await page.getByTestId('run-button').waitFor(TIMEOUT)
    await dropFiles(page, { 'notes.har': har })
    await page.getByTestId('find-values').press('Enter', TIMEOUT)

    const other = page.getByRole('switch', { name: /Log in as another user/ })
    await other.press('Space', TIMEOUT)
    await page.getByTestId('record-user').fill('bob')
    await page.getByTestId('record-password').fill('wrong')
    await page.getByTestId('record-password').press('Enter')
    await page.getByText('The login as bob did not work a second time.').waitFor(TIMEOUT)
    // The recording and what was typed are still there.
    await page.getByTestId('record-password').fill('builder 42&x')
    await page.getByTestId('record-send').press('Enter')

    const rows = page.getByTestId('review-row')
    await page.getByTestId('record-users').getByText('ada and bob').waitFor(TIMEOUT)
    await expect.poll(() => rows.filter({ hasText: 'token' }).first().innerText()).toContain('Response of step 1')
    const title = rows.filter({ hasText: 'Of the {{day}}' }).getByTestId('review-choice')
    await title.press('Enter')
    await page.getByRole('option', { name: 'As recorded' }).press('Enter')
    await expect.poll(() => title.innerText(), TIMEOUT).toBe('As recorded')
    expect(await page.content()).not.toMatch(/lovelace|builder/)

    // A reload keeps the fields, the dropped steps, and the task that the recording replaces.
    const plan = { name: 'Notes', users: '3', duration: '7' }
    for (const [field, text] of Object.entries(plan)) await page.getByTestId(`record-plan-${field}`).fill(text)
    await page.getByRole('checkbox', { name: /GET \/api\/notes/ }).press('Space')
    await page.getByText('Dropped with step 7, whose value it needs.').waitFor(TIMEOUT)
    await page.reload()
    await page.getByText('Dropped with step 7, whose value it needs.').waitFor(TIMEOUT)
    for (const [field, text] of Object.entries(plan))
      expect(await page.getByTestId(`record-plan-${field}`).inputValue()).toBe(text)

    await page.getByTestId('record-open').press('Enter')
    await page.getByText('The task that was imported without dynamic values was deleted.').waitFor(TIMEOUT)
    await page.getByRole('tab', { name: /Data/ }).click()
    await expect.poll(() => page.getByTestId('data-entry').innerText(), TIMEOUT).toMatch(/ada[^]*bob/)
    await page.getByTestId('edit-rows').press('Enter')
    const data = page.getByTestId('data-rows')
    await expect.poll(() => data.inputValue()).toBe('name,password\nada,•••\nbob,•••\n')
    await data.fill('name,password\nbob,•••\nada,•••\n')
    expect(await page.content()).not.toMatch(/lovelace|builder/)

    const before = app.notes().length
    await page.getByTestId('run-button').click()
    const saved = () => app.notes().slice(before)
    await expect
      .poll(() => new Set(saved().map(({ user }) => user)), { timeout: 60_000 })
      .toEqual(new Set(['ada', 'bob']))
    expect(new Set(saved().map((note) => note.title))).toEqual(new Set(['Of the {{day}}']))
    await page.getByTestId('stop-button').click()
    await page.getByTestId('rerun-button').waitFor(TIMEOUT)
    await tasks.click()
    await expect.poll(() => page.getByRole('checkbox').count(), TIMEOUT).toBe(1)
  } finally {
    await host.close()
  }
})
