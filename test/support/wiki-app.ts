import { randomUUID } from 'node:crypto'
import type { Page } from 'playwright-core'
import { startSite } from './site.ts'

const LISTS = {
  '/revisions': 'Old revisions',
  '/backlinks': 'Backlinks',
  '/recent': 'Recent Changes',
  '/sitemap': 'Sitemap',
}
const MENU = Object.entries({ '/edit': 'Edit', ...LISTS, '/logout': 'Log Out' })
  .map(([path, name]) => `<a href="${path}">${name}</a>`)
  .join(' ')
const LOGIN =
  '<form method="post"><input name="user"><input name="password" type="password"><button>Log In</button></form>'

const editor = (token: string): string =>
  `<form method="post" action="/save"><input type="hidden" name="token" value="${token}">
  <button formaction="/preview">Preview</button><button>Save</button></form>`

/**
 * A wiki with a login and a token per session. A user's password is `secret-` and the name. The log has the user, method
 * and path of each request.
 */
export async function startWiki(): Promise<{ url: string; log: string[] }> {
  const sessions = new Map<string, { user: string; token: string }>()
  const log: string[] = []
  const url = await startSite(({ asked, path, form, cookies: { sid = '' } }) => {
    const session = sessions.get(sid)
    log.push(`${session?.user ?? '-'} ${asked}`)
    if (path === '/feed.php') return { json: [] }
    if (path === '/') return { html: session ? MENU : '<a href="/login">Log In</a>' }
    if (asked === 'GET /login') return { html: LOGIN }
    if (asked === 'POST /login') {
      const [id, user] = [randomUUID(), form.get('user') ?? '']
      if (form.get('password') !== `secret-${user}`) return { status: 403 }
      sessions.set(id, { user, token: randomUUID() })
      return { to: '/', headers: { 'set-cookie': `sid=${id}` } }
    }
    if (session === undefined) return undefined
    if (asked.startsWith('POST') && form.get('token') !== session.token) return { status: 403 }
    if (path === '/edit' || path === '/preview') return { html: editor(session.token) }
    if (path === '/save') return { to: '/page' }
    if (path === '/logout' && sessions.delete(sid)) return { to: '/login' }
    return path === '/page' || path in LISTS ? { html: MENU } : undefined
  })
  return { url, log }
}

/** Logs in, saves a page, opens all lists and logs out: 14 requests with the start page. */
export async function useWiki(page: Page): Promise<void> {
  await page.getByRole('link').click()
  await page.locator('[name=user]').fill('tester')
  await page.locator('[name=password]').fill('secret-tester')
  for (const name of ['Log In', 'Edit', 'Preview', 'Save', ...Object.values(LISTS), 'Log Out'])
    await Promise.all([page.waitForEvent('load'), page.getByText(name).click()])
}
