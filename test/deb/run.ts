// `npm run test:deb`: builds the deb, installs it, and does a tester's job in its window as an ordinary user: record a
// login to DokuWiki, run ten users with a second copy as a worker, and save the report. It needs root on Debian, installs
// DokuWiki, and removes the deb at the end. Pictures of the screen go to .artifacts/deb.
import assert from 'node:assert/strict'
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { chmodSync, chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root, say } from '../../scripts/process.mjs'
import { DESKTOP_TOOLS, haveTestTools } from '../../scripts/test-tools.mjs'
import { installElectron } from '../../scripts/test-electron.mjs'
import { openRecorder } from '../e2e/menus.ts'
import { addWorker } from '../e2e/assignment.ts'
import { command } from '../e2e/command.ts'
import { packForLinux } from '../package/packed.ts'
import { temporaryFolder } from '../support/folder.ts'
import { ownDisplay } from '../support/display.ts'
import { endWithTests } from '../support/end-with-tests.ts'
import { startRedis } from '../support/redis.ts'
import { startApp } from '../support/started-app.ts'
import { TIMEOUT, until, wait } from '../support/until.ts'
import { DOKUWIKI, startDokuWiki } from './wiki.ts'

const NOBODY = 65534
const USERS = Array.from({ length: 10 }, (_, index) => `user${index}`)
const TOOLS = {
  ...DESKTOP_TOOLS,
  'redis-server': 'redis-server',
  php: 'php-cli',
  [DOKUWIKI]: 'dokuwiki',
  import: 'imagemagick',
}

const electron = installElectron()
assert(
  process.getuid?.() === 0 && electron !== null && haveTestTools(TOOLS),
  'This needs root on Debian, and an Electron.',
)
assert(!existsSync('/opt/Stampede'), 'Stampede is installed already. Remove it first.')
const work = temporaryFolder()
chmodSync(work.path, 0o755)
const onDisplay = { env: { ...process.env, ...(await ownDisplay()) }, encoding: 'utf8' } as const
const xdotool = (...args: string[]): string => execFileSync('xdotool', args, { ...onDisplay, stdio: 'pipe' }).trim()
const untilActive = (title: RegExp) =>
  until(`${title}`, async () => title.test(xdotool('getactivewindow', 'getwindowname')))

function install(): void {
  say(`Building the deb with ${electron.name} …`)
  const packed = packForLinux(electron)
  execFileSync('apt-get', ['install', '-y', '-qq', '--no-install-recommends', packed.deb], { stdio: 'pipe' })
  process.once('exit', () => spawnSync('dpkg', ['--remove', 'stampede']))
  packed.remove()
}

function asUser(name: string) {
  const home = join(work.path, name)
  mkdirSync(home)
  chownSync(home, NOBODY, NOBODY)
  return { uid: NOBODY, gid: NOBODY, cwd: home, env: { HOME: home, PATH: '/usr/bin:/bin', LANG: 'C.UTF-8' } }
}

/** Executes the command that the screen shows, as a second user who has saved the secret. */
function startWorker(args: string[], secret: string): void {
  const user = asUser('second')
  const file = join(user.cwd, args[args.indexOf('--secret-file') + 1]!)
  writeFileSync(file, secret, { mode: 0o600 })
  chownSync(file, NOBODY, NOBODY)
  endWithTests(spawn('stampede', [...args, '--name', 'second'], { ...user, stdio: 'ignore' }))
}

async function picture(name: string): Promise<void> {
  mkdirSync(join(root, '.artifacts', 'deb'), { recursive: true })
  await wait(1000)
  execFileSync('import', ['-window', 'root', join(root, '.artifacts', 'deb', `${name}.png`)], onDisplay)
}

async function checkSandbox(page): Promise<void> {
  const { processInfo } = await (
    await page.context().browser().newBrowserCDPSession()
  ).send('SystemInfo.getProcessInfo')
  const status = readFileSync(`/proc/${processInfo.find(({ type }) => type === 'renderer').id}/status`, 'utf8')
  for (const line of [/^Uid:\s+65534/m, /^Seccomp:\s+2/m, /^NSpid:\s+\d+\s+\d+/m]) assert.match(status, line)
  say('The page runs as an ordinary user, with a seccomp filter and in a namespace of its own.')
}

async function record(page, url: string): Promise<void> {
  await openRecorder(page)
  await page.getByTestId('record-url').fill(url)
  await page.getByTestId('record-start').click()
  const site = await until('the site', async () =>
    page
      .context()
      .pages()
      .find((one) => one.url().startsWith(url)),
  )
  await site.locator('input[name=u]').pressSequentially('tester')
  await site.locator('input[name=p]').pressSequentially('secret-tester')
  await site.getByRole('button', { name: 'Log In' }).click()
  await site.getByRole('link', { name: 'Recent Changes' }).click()
  await picture('recording')
  await site.getByRole('link', { name: 'Sitemap' }).click()
  await site.waitForLoadState()
  await page.getByTestId('record-stop').click()
  await page.getByTestId('record-send').click()
  await page.getByTestId('record-accounts').fill(USERS.map((name) => `${name},secret-${name}`).join('\n'))
  await page.getByTestId('record-plan-users').fill(String(USERS.length))
  await page.getByTestId('record-plan-ramp').fill('0')
  await page.getByTestId('record-plan-duration').fill('20s')
  await page.getByTestId('record-plan-limit').fill('')
  await page.getByRole('switch', { name: 'Log in once per user' }).click()
  await page.getByTestId('record-open').click()
  await page.getByTestId('task-tree').waitFor()
}

async function run(page) {
  await page.getByRole('navigation').getByRole('link', { name: 'Tasks' }).first().click()
  await page.getByTestId('task-row').click()
  await page.getByTestId('run-button').click()
  await page.getByTestId('stop-button').waitFor()
  await wait(5000)
  xdotool('key', 'ctrl+q')
  await picture('quit')
  // The question closes by itself at the end of the run.
  await page.getByTestId('rerun-button').waitFor()
  return command(page, 'run.summary', { id: page.url().split('/').at(-1) })
}

async function saveAs(path: string): Promise<void> {
  await untilActive(/^Save .*\.html$/)
  await picture('save')
  xdotool('key', 'ctrl+a', 'type', path)
  await wait(500)
  xdotool('key', 'alt+s')
}

async function saveReport(page, path: string): Promise<void> {
  await picture('result')
  xdotool('key', 'ctrl+e')
  await saveAs('/usr/report.html')
  await untilActive(/^Stampede$/)
  await picture('not-saved')
  xdotool('key', 'Left', 'space')
  await saveAs(path)
  await page.getByText(`Saved as ${path}`).waitFor()
}

install()
const [wiki, redis] = [await startDokuWiki(join(work.path, 'wiki'), ['tester', ...USERS]), await startRedis()]
const tester = asUser('tester')
const [report, netLog] = [join(tester.cwd, 'report.html'), join(tester.cwd, 'net.json')]
const app = await startApp('stampede-app', ['--disable-gpu', `--log-net-log=${netLog}`], tester)
try {
  const page = await app.connect()
  page.context().setDefaultTimeout(TIMEOUT.timeout)
  await checkSandbox(page)
  await record(page, wiki.url)
  await addWorker({ host: { page }, redisUrl: redis.url, startWorker })
  wiki.takeLog()
  const { requests, statusCodes, nodes } = await run(page)
  const { statuses, users } = wiki.takeLog()
  say(`Stampede: ${requests.sent} requests from ${nodes.length} nodes, ${JSON.stringify(statusCodes)}`)
  say(`The server's log: ${JSON.stringify(statuses)}, with ${users.length} users logged in`)
  assert.deepEqual([statusCodes, users, nodes.filter(({ share }) => share > 0).length], [statuses, USERS, 2])
  assert.equal(
    requests.sent,
    Object.values(statuses).reduce((sum, count) => sum + count),
  )

  await saveReport(page, report)
  assert(readFileSync(report, 'utf8').includes('Recent Changes'))
  xdotool('key', 'ctrl+q')
  await until('the app to quit', () => Promise.race([app.ended, wait(100)]))
  const urls = JSON.parse(readFileSync(netLog, 'utf8')).events.flatMap(({ params }) => params?.url ?? [])
  assert.deepEqual([...new Set(urls.map((url) => new URL(url).host))], [new URL(wiki.url).host])
  say('The report is saved, and the net log has only requests to the wiki.')
} catch (error) {
  await picture('failure')
  throw error
}
await redis.stop()
work.remove()
console.log('1 passed, 0 failed')
process.exit()
