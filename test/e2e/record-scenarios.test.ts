import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { closing } from '../support/closing.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSite } from '../support/site.ts'
import { TIMEOUT, until } from '../support/until.ts'
import { command } from './command.ts'
import { desktopTest as test, open, type Desktop } from './host.ts'

const ACCOUNTS = Array.from({ length: 20 }, (_, i) => `user${i + 1}`)
const LOGIN =
  '<form method="post"><input name="user"><input name="password" type="password"><button>Sign In</button></form>'
const MENU = '<a href="/new">New issue</a> <form action="/find"><input name="q"><button>Search</button></form>'

/** A tracker in which the password of a user is `secret-` and the name. */
async function startTracker() {
  const tracker = { logins: [] as string[], searches: [] as string[], issues: [] as URLSearchParams[], fields: '' }
  const page = (title: string, html: string) => ({ html: `<title>${title} - Tracker</title>${html}` })
  const url = await startSite(({ asked, form, query, cookies }) => {
    if (asked === 'GET /') return page('Sign In', LOGIN)
    if (asked === 'POST /' && form.get('password') === `secret-${form.get('user')}`) {
      tracker.logins.push(form.get('user')!)
      return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}` } }
    }
    if (cookies['user'] === undefined) return undefined
    if (asked === 'GET /find') tracker.searches.push(query.get('q')!)
    if (asked === 'POST /new') tracker.issues.push(form)
    const fields = `<input name="title"><input name="priority">${tracker.fields}`
    if (asked === 'GET /new') return page('New', `<form method="post">${fields}<button>Save</button></form>`)
    return asked === 'GET /favicon.ico' ? undefined : page('Issues', MENU)
  })
  return Object.assign(tracker, { url })
}

/** Uses the app and the site by mouse, and counts the clicks. */
function testerOf({ app, page }: Desktop) {
  const tester = {
    clicks: 0,
    async click(target: Locator | string): Promise<void> {
      tester.clicks++
      await (typeof target === 'string' ? page.getByTestId(target) : target).click()
    },
    async type(target: Locator | string, text: string): Promise<void> {
      await tester.click(target)
      await (typeof target === 'string' ? page : target.page()).keyboard.insertText(text)
    },
    async follow(site: Page, name: string): Promise<void> {
      await Promise.all([site.waitForEvent('load'), tester.click(site.getByText(name))])
    },
    /** From the start of a recording to its review. */
    async record(steps: number, visit: (site: Page) => Promise<void>): Promise<void> {
      await tester.click('record-start')
      const windowAt = (start: string) =>
        until(start, async () => app.windows().find((one) => one.url().startsWith(start)))
      const [site, toolbar] = [await windowAt('http'), await windowAt('data:')]
      await tester.type(site.locator('[name=user]'), 'user1')
      await tester.type(site.locator('[name=password]'), 'secret-user1')
      await tester.follow(site, 'Sign In')
      await visit(site)
      await toolbar.getByText(`${steps} steps`).waitFor()
      // The window can close before Playwright has heard of its click.
      const stop = tester.click(toolbar.getByRole('button', { name: 'Stop' })).catch(() => undefined)
      await Promise.all([stop, toolbar.waitForEvent('close')])
      await page.getByRole('switch', { name: 'Keep the pauses' }).waitFor()
      await tester.click('record-send')
      await page.getByTestId('record-review').waitFor()
    },
    async write(site: Page, fields: Record<string, string>): Promise<void> {
      await tester.follow(site, 'New issue')
      for (const [name, text] of Object.entries(fields)) await tester.type(site.locator(`[name=${name}]`), text)
      await tester.follow(site, 'Save')
    },
  }
  return tester
}

test(
  'two kinds of users run after 35 clicks at most, and one of them is recorded again',
  { timeout: 240_000 },
  async () => {
    const [tracker, folder] = [await startTracker(), temporaryFolder()]
    onTestFinished(() => folder.remove())
    const host = closing(await open('desktop', { locale: 'en', folder: folder.path }))
    const { page } = host
    await page.setViewportSize({ width: 1366, height: 718 })
    page.setDefaultTimeout(TIMEOUT.timeout)
    const tester = testerOf(host)
    const row = (text: string) => page.getByTestId('review-row').filter({ hasText: text })
    const file = () => readFileSync(join(folder.path, 'tracker.yaml'), 'utf8')

    await tester.click(page.getByTestId('new-menu').getByRole('button'))
    await tester.click(page.getByRole('menuitem', { name: 'Record a site' }))
    await page.getByTestId('record-url').fill(tracker.url)
    await tester.record(4, async (site) => {
      await tester.type(site.locator('[name=q]'), 'lamp')
      await tester.follow(site, 'Search')
    })
    await expect.poll(() => row('lamp').innerText()).toContain('Same each time')
    await expect.poll(() => page.getByTestId('record-plan-name').inputValue()).toBe('Tracker')
    await tester.type('record-plan-users', '15')
    await page.getByText('15 users share 1 account.').waitFor()
    await tester.type('record-accounts', ACCOUNTS.map((name) => `${name},secret-${name}`).join('\n'))
    // Not needed for a first run, but it keeps this one short.
    await page.getByTestId('record-plan-ramp').fill('0')
    await page.getByTestId('record-plan-duration').fill('3s')
    await page.getByTestId('record-plan-limit').fill('20')
    await tester.click('record-another')

    await page.getByTestId('record-purpose').getByText('A further scenario for “Tracker”.').waitFor()
    await tester.record(5, (site) => tester.write(site, { title: 'The lamp is broken', priority: 'high' }))
    await expect.poll(() => row('high').innerText()).toMatch(/Unique each time\s+e\.g\. high\d{10}/)
    await tester.click(row('high').getByRole('combobox'))
    await tester.click(page.getByRole('option', { name: 'As recorded' }))
    await tester.type('record-plan-scenarioName', 'Writers')
    await tester.type('record-plan-firstName', 'Readers')
    await tester.type('record-plan-users', '5')
    await expect.poll(() => page.getByTestId('record-users').innerText()).toMatch(/^The 20 accounts of the task[^\n]*$/)
    expect(await page.getByRole('main').evaluate((main) => main.scrollHeight - main.clientHeight)).toBe(0)
    tracker.logins.length = tracker.issues.length = tracker.searches.length = 0
    await page.keyboard.press('ControlOrMeta+Enter')
    await page.getByTestId('rerun-button').waitFor({ timeout: 90_000 })

    expect(tester.clicks).toBe(28)
    expect(tracker.logins.toSorted()).toEqual(ACCOUNTS.toSorted())
    expect(new Set(tracker.searches)).toEqual(new Set(['lamp']))
    expect(new Set(tracker.issues.map((issue) => issue.get('priority')))).toEqual(new Set(['high']))
    expect(new Set(tracker.issues.map((issue) => issue.get('title'))).size).toBe(tracker.issues.length)
    const { spec } = (await command(page, 'task.list', {}))[0]!.task
    expect(Object.entries(spec.scenarios!).map(([name, { load }]) => [name, load.connections])).toEqual([
      ['Readers', 15],
      ['Writers', 5],
    ])
    expect(spec.thresholds).toContain('each transaction: p95<20s')
    expect(readdirSync(folder.path).filter((name) => name.endsWith('.csv'))).toEqual(['users.csv'])

    const before = file()
    tracker.fields = '<input name="severity">'
    await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).click()
    await page.getByTestId('task-row').click()
    await page.getByRole('treeitem', { name: 'Writers' }).click()
    await page.getByTestId('tree-more').click()
    await page.getByRole('menuitem', { name: 'Record again' }).click()
    await expect.poll(() => page.getByTestId('record-url').inputValue()).toBe(`${tracker.url}/`)
    await tester.record(5, (site) => tester.write(site, { title: 'The lamp is broken', priority: '1', severity: '3' }))
    await page.getByTestId('record-accounts').fill('eve,secret-eve')
    await page.getByTestId('record-open').click()
    await page.getByTestId('task-tree').waitFor()
    expect(file()).toContain('severity')
    expect(readFileSync(join(folder.path, 'users-2.csv'), 'utf8')).toBe('name,password\neve,secret-eve\n')
    await page.getByTestId('undo-edit').click()
    await expect.poll(file, TIMEOUT).toBe(before)
    expect(readFileSync(join(folder.path, 'users.csv'), 'utf8')).toContain('user20,secret-user20')
  },
)
