import { randomUUID } from 'node:crypto'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { CHROMIUM } from '../support/chromium.ts'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startSite } from '../support/site.ts'

/** A tracker whose second version asks for a severity, names its token otherwise, and has another link to log out. */
async function startTracker(version: 1 | 2) {
  const issues: Record<string, string>[] = []
  const tokens = new Set<string>()
  const [field, leave] = version === 1 ? ['csrf', '/logout'] : ['authenticity', '/signout']
  const menu = `<a href="/new">New issue</a> <a href="${leave}">Leave</a>`
  const url = await startSite(({ asked, form, cookies: { user } }) => {
    if (asked === 'GET /')
      return {
        html: '<form method="post"><input name="user"><input name="password" type="password"><button>Sign In</button></form>',
      }
    if (asked === 'POST /' && form.get('password') === 'top-secret')
      return { to: '/home', headers: { 'set-cookie': `user=${form.get('user')}` } }
    if (user === undefined) return { status: 401 }
    if (asked === 'GET /home') return { html: menu }
    if (asked === 'GET /new') {
      const token = randomUUID()
      tokens.add(token)
      const inputs = `<input type="hidden" name="${field}" value="${token}"><input name="title">${version === 1 ? '' : '<input name="severity">'}`
      return { html: `${menu}<form method="post" action="/issues">${inputs}<button>Save</button></form>` }
    }
    if (asked === 'POST /issues') {
      if (!tokens.delete(form.get(field)!) || form.has('severity') !== (version === 2)) return { status: 422 }
      return { to: `/issues/${1000 + issues.push({ ...Object.fromEntries(form), user })}` }
    }
    const issue = issues[Number(asked.replace('GET /issues/', '')) - 1001]
    return issue && { html: `${menu}<h1>${issue.title}</h1><p>${issue.severity ?? ''}</p>` }
  })
  return { url, issues }
}

test('a task file follows a changed form, gets further steps and a further scenario, and keeps what the tester wrote', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const at = { dataDir: join(folder.path, 'data'), cwd: folder.path }
  const read = (name: string): string => readFileSync(join(folder.path, name), 'utf8')
  const record = async (url: string, flags: string[], texts: Record<string, string>, user: string) => {
    const recording = startCli(['record', url, '--headless', '--browser', CHROMIUM, '--no-think-time', ...flags], at)
    let printed = ''
    recording.child.stderr!.on('data', (text: string) => (printed += text))
    await recording.waitForOutput(/at http:\S+,/)
    const page = (await chromium.connectOverCDP(/at (http:\S+),/.exec(printed)![1]!)).contexts()[0]!.pages()[0]!
    const send = async (values: Record<string, string>): Promise<void> => {
      for (const [name, text] of Object.entries(values)) await page.locator(`[name=${name}]`).pressSequentially(text)
      await page.getByRole('button').click()
    }
    await send({ user, password: 'top-secret' })
    await page.getByText('New issue').click()
    await send(texts)
    await page.getByRole('heading').waitFor()
    await page.waitForLoadState('networkidle')
    recording.child.kill('SIGINT')
    return recording.ended
  }
  const [first, second] = [await startTracker(1), await startTracker(2)]
  await record(first.url, ['-o', 'task.yaml', '--users', '2', '--ramp', '0s'], { title: 'Lamp is broken' }, 'ada')
  const accounts = 'name,password\r\nada,top-secret\r\nbob,top-secret\r\ncy,top-secret\r\n'
  writeFileSync(join(folder.path, 'users.csv'), accounts)
  const own = ['# Owned by the shop team', "  - 'Save: p95<20s' # agreed in May", '  X-Team: "{{env.TEAM_TOKEN}}"']
  const edited = read('task.yaml')
    .replace(/url: "?http:\/\/[^/]+([^"\n]*)"?/g, "url: '{{env.BASE}}$1'")
    .replace(/^thresholds:\n/m, `${own[0]}\nheaders:\n${own[2]}\nthresholds:\n${own[1]}\n`)
  writeFileSync(join(folder.path, 'task.yaml'), edited)

  expect((await runCli(['record', second.url, '--into', 'task.yaml', '--after', 'Sav'], at)).stderr).toContain('"Save"')
  const again = await record(
    second.url,
    ['--into', 'task.yaml', '--har', 'new.har'],
    { title: 'Desk wobbles', severity: 'high' },
    'eve',
  )
  expect(again.stderr).toMatch(/changed +Save\n(?: {13}.*\n)*? +POST \/issues sends a new field severity\n/)
  expect(again.stderr).toContain('no longer passes the check body contains "/logout"')
  expect(again.code).toBe(0)

  const into = (...flags: string[]) =>
    runCli(['import', 'new.har', '--correlate', '--no-think-time', '--into', 'task.yaml', ...flags], at)
  expect((await into()).stderr).toContain('task.yaml stays as it is.')
  expect((await into('--after', 'end')).stderr).toContain('Left out, because the task logs in already')
  expect(
    (await into('--add-scenario', 'Admins', '--scenario', 'Writers', '--users', '1', '--ramp', '0s')).stderr,
  ).toContain('users-2.csv')
  for (const line of own) expect(read('task.yaml')).toContain(line.trim())
  expect(read('task.yaml')).not.toMatch(/top-secret|127\.0\.0\.1:\d+\//)
  expect(read('users.csv')).toBe(accounts)
  expect(statSync(join(folder.path, 'users-2.csv')).mode & 0o777).toBe(0o600)

  writeFileSync(join(folder.path, 'task.yaml'), read('task.yaml').replace(/duration: \S+/g, 'iterationsPerUser: 2'))
  const before = second.issues.length
  const run = await runCli(['run', 'task.yaml', '--json'], { ...at, env: { BASE: second.url, TEAM_TOKEN: 'abcdefgh' } })
  expect(summaryOf(run)).toMatchObject({ verdict: 'passed', ledger: { completed: 6, failed: 0 } })
  const saved = second.issues
    .slice(before)
    .map(({ user, title, severity }) => `${user} ${title} ${severity}`.replace(/ ?\d+/g, ''))
  expect(saved.toSorted()).toEqual(
    [
      ...['ada', 'bob'].flatMap((user) => [`${user} Desk wobbles high`, `${user} Lamp is broken high`]),
      'eve Desk wobbles high',
    ].flatMap((line) => [line, line]),
  )
}, 120_000)
