import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CHROMIUM } from '../support/chromium.ts'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing } from '../support/closing.ts'
import { startNotesApp } from '../support/notes-app.ts'
import { useNotes } from '../support/notes-user.ts'
import { startSite } from '../support/site.ts'
import { Visitor } from '../support/visitor.ts'
import { TIMEOUT } from '../support/until.ts'

test('a visit in a browser becomes a task that runs as several users', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const at = { dataDir: join(folder.path, 'data'), cwd: folder.path }
  const app = closing(await startNotesApp())
  const recording = startCli(
    ['record', app.url, '-o', 'notes.yaml', '--headless', '--browser', CHROMIUM, '--user', 'bob', '--har', 'notes.har'],
    { ...at, env: { STAMPEDE_RECORD_PASSWORD: 'builder 42&x' } },
  )
  let printed = ''
  recording.child.stderr!.on('data', (text: string) => (printed += text))
  await recording.waitForOutput(/at http:\S+,/)
  const browser = await chromium.connectOverCDP(/at (http:\S+),/.exec(printed)![1]!)
  const page = browser.contexts()[0]!.pages()[0]!
  await page.locator('input[name=user]').pressSequentially('ada')
  await page.locator('input[name=pass]').pressSequentially('lovelace-mistyped')
  await page.getByRole('button').click()
  await page.getByText('Wrong name or password.').waitFor()
  await page.goto(`${app.url}/login`)
  await useNotes(page)
  recording.child.kill('SIGINT')

  const { code, stderr } = await recording.ended
  expect(stderr).toContain('Left out:\n  POST /login: it belongs to a failed login that was followed by a good one')
  expect(stderr).toContain('Wrote notes.yaml. Run it: stampede run notes.yaml')
  expect(code).toBe(0)
  expect(readFileSync(join(folder.path, 'notes.yaml'), 'utf8') + stderr).not.toMatch(/lovelace|builder/)
  expect(readFileSync(join(folder.path, 'users.csv'), 'utf8')).toBe(
    'name,password\nada,lovelace-1815\nbob,builder 42&x\n',
  )
  expect(statSync(join(folder.path, 'users.csv')).mode & 0o777).toBe(0o600)

  const before = app.notes().length
  const run = await runCli(['run', 'notes.yaml', '-r', '5', '-n', '6', '--json'], at)
  expect(summaryOf(run)).toMatchObject({ verdict: 'passed', ledger: { completed: 6, failed: 0 } })
  const saved = app.notes().slice(before)
  expect(saved.map(({ user }) => user).toSorted()).toEqual(['ada', 'ada', 'ada', 'bob', 'bob', 'bob'])
  expect(saved.every(({ text }) => text.startsWith('And then it rained '))).toBe(true)
})

test('files are sent as they are, by a form and by a script', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const picture = Buffer.from(Array.from({ length: 500 }, (_, i) => (i * 7) % 256))
  const files: string[] = []
  const script =
    "file.onchange = () => fetch('/raw', { method: 'PUT', body: file.files[0] }).then(() => (title.value = 'Raw'))"
  const site = await startSite(({ asked, bytes, text }) => {
    if (asked === 'GET /')
      return {
        html: `<form method="post" enctype="multipart/form-data"><input name="title" id="title">
          <input type="file" name="file"><button>Send</button></form><input type="file" id="file"><script>${script}</script>`,
      }
    if (!bytes.includes(picture)) return { status: 422 }
    files.push(/"title"\r\n\r\n([a-z ]*)/i.exec(text)?.[1]!.trim() ?? asked)
    return asked === 'POST /' ? { to: '/' } : {}
  })
  const at = { dataDir: join(folder.path, 'data'), cwd: folder.path }
  const recording = startCli(['record', site, '-o', 'files.yaml', '--headless', '--browser', CHROMIUM], at)
  let printed = ''
  recording.child.stderr!.on('data', (text: string) => (printed += text))
  await recording.waitForOutput(/at http:\S+,/)
  const browser = await chromium.connectOverCDP(/at (http:\S+),/.exec(printed)![1]!)
  const page = browser.contexts()[0]!.pages()[0]!
  const file = { name: 'cat.png', mimeType: 'image/png', buffer: picture }
  await page.locator('#title').pressSequentially('My cat')
  await page.locator('[name=file]').setInputFiles(file)
  await Promise.all([page.waitForNavigation(), page.locator('button').click()])
  await page.locator('#file').setInputFiles(file)
  await vi.waitFor(async () => expect(await page.locator('#title').inputValue()).toBe('Raw'), TIMEOUT)
  recording.child.kill('SIGINT')
  expect((await recording.ended).code).toBe(0)

  const run = await runCli(['run', 'files.yaml', '-r', '5', '-n', '1', '--json'], at)
  expect(summaryOf(run)).toMatchObject({ verdict: 'passed', ledger: { completed: 1, failed: 0 } })
  expect(files).toEqual(Array(3).fill(['My cat', 'PUT /raw']).flat())
})

test('names the requests that are not part of the task, and ids that may differ for other users', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const coupons = ['c0upon-8f21ad']
  const site = await startSite(({ asked, form }) => {
    if (asked === 'POST /') return { to: '/api/coupon', headers: { 'set-cookie': `user=${form.get('user')}; Path=/` } }
    return asked === 'GET /' ? { html: '<form method="post">' } : { json: { coupon: coupons.pop() ?? null } }
  })
  const visitor = new Visitor()
  await visitor.send('GET', site)
  const user = { user: visitor.type('user', 'ada'), pass: visitor.type('pass', 'ada-secret', 'password') }
  await visitor.send('POST', site, { form: user })
  const { coupon } = JSON.parse((await visitor.send('GET', `${site}/api/coupon`)).text)
  await visitor.send('GET', `${site}/api/stock?warehouse_id=12`)
  for (let order = 0; order < 2; order++) await visitor.send('POST', `${site}/api/orders`, { json: { coupon } })
  visitor.entries.push({
    request: { method: 'GET', url: `${site.replace('http', 'ws')}/chat` },
    response: { status: 101 },
    _webSocketMessages: [{ type: 'send', time: visitor.now / 1000, opcode: 1, data: '{"text":"Hello"}' }],
  })
  writeFileSync(join(folder.path, 'shop.har'), JSON.stringify(visitor.har))

  const imported = await runCli(['import', 'shop.har', '--correlate', '-o', 'shop.yaml'], {
    dataDir: join(folder.path, 'data'),
    cwd: folder.path,
  })
  expect(imported.code).toBe(0)
  expect(imported.stderr).toContain(
    'the data that they create will be missing:\n  {"text":"Hello"}\n4 requests, 2 left out.',
  )
  expect(imported.stderr).toMatch(/as another user \(--user NAME\):\n {2}4 GET \/api\/stock.*: warehouse_id +12\n/)
  expect(imported.stderr).toContain(
    'Not in the task, although they can change data:\n  POST /api/orders: "coupon" was not in any response this time (recorded: c0upon-8f21ad) (2 times)\n',
  )
})

test('a recording full of long responses needs less than 300 MB of memory', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const site = await startSite(({ path }) => ({
    json: Array.from({ length: 12_000 }, (_, id) => ({ id, name: `Thing ${id} of ${path}`, tags: ['red', 'big'] })),
  }))
  const visitor = new Visitor()
  for (let list = 0; list < 80; list++) await visitor.send('GET', `${site}/api/list${list}`)
  writeFileSync(join(folder.path, 'lists.har'), JSON.stringify(visitor.har))
  writeFileSync(
    join(folder.path, 'peak.cjs'),
    "process.on('exit', () => console.log(process.resourceUsage().maxRSS / 1024))",
  )

  const imported = await runCli(['import', 'lists.har', '--correlate', '-o', 'lists.yaml'], {
    dataDir: join(folder.path, 'data'),
    cwd: folder.path,
    env: { NODE_OPTIONS: '--require=./peak.cjs' },
  })
  expect(imported.stderr).toContain('80 requests.')
  expect(parseFloat(imported.stdout)).toBeLessThan(300)
})

test('--correlate refuses another server, instead of sending to the recorded one', async () => {
  const folder = temporaryFolder()
  onTestFinished(folder.remove)
  const { code, stderr } = await runCli(['import', 'shop.har', '--correlate', '--server', 'http://127.0.0.1:1'], {
    dataDir: folder.path,
  })
  expect([code, stderr]).toEqual([2, expect.stringContaining('--server cannot be used with --correlate')])
})
