import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runCli, startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing } from '../support/closing.ts'
import { startRedis } from '../support/redis.ts'
import { TIMEOUT } from '../support/until.ts'
import { startWiki, useWiki } from '../support/wiki-app.ts'
import * as tester from './assignment.ts'
import { HOSTS, open, type HostName } from './host.ts'
import { headlessBrowserIn } from './recording.ts'
import { openSections } from './sections.ts'

/** The log of the wiki after one run. */
const REQUESTS = tester.ACCOUNTS.flatMap((user) => [
  ...['GET /', 'GET /login', 'POST /login', 'GET /login', 'GET /feed.php'].map((asked) => `- ${asked}`),
  ...['', 'edit', 'page', 'revisions', 'backlinks', 'recent', 'recent', 'recent', 'logout'].map(
    (path) => `${user} GET /${path}`,
  ),
  `${user} POST /preview`,
  `${user} POST /save`,
])
  .concat('bob GET /sitemap')
  .toSorted()

function newFolder(): string {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  return folder.path
}

function startWorker(args: string[], secret: string): void {
  const cwd = newFolder()
  writeFileSync(join(cwd, args[args.indexOf('--secret-file') + 1]!), secret, { mode: 0o600 })
  const { child, ended } = startCli([...args, '--name', 'second'], { dataDir: newFolder(), cwd })
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
}

async function prepare(name: HostName, folder: string, url: string, stagingUrl: string): Promise<tester.Assignment> {
  const [redis, browserFolder] = [await startRedis(), newFolder()]
  onTestFinished(() => redis.stop())
  for (const [key, value] of Object.entries(headlessBrowserIn(browserFolder))) vi.stubEnv(key, value)
  const host = closing(await open(name, { folder, locale: 'en' }).finally(() => vi.unstubAllEnvs()))
  await host.page.setViewportSize({ width: 1366, height: 768 })
  host.page.setDefaultTimeout(TIMEOUT.timeout)
  return { host, url, stagingUrl, redisUrl: redis.url, browserFolder, visit: useWiki, startWorker }
}

test.each(HOSTS)(
  '%s: a whole assignment is done on the screens, and its folder sends the same requests from the command line',
  { timeout: 360_000 },
  async (name) => {
    const [local, staging, folder] = [await startWiki(), await startWiki(), newFolder()]
    const job = await prepare(name, folder, local.url, staging.url)
    const { page } = job.host
    await tester.record(job)
    await tester.addAccounts(job)
    await tester.setLoad(job)
    await tester.addLoopAndCondition(job)
    await tester.addScenario(job)
    await tester.mendStep(job)
    expect(local.log.splice(0).slice(-2)).toEqual(['- GET /fed.php', '- GET /feed.php'])

    await tester.switchEnvironment(job)
    await tester.addWorker(job)
    await tester.run(job)
    expect(staging.log.splice(0).toSorted()).toEqual(REQUESTS)
    await tester.runAgain(job)
    expect(staging.log.splice(0).toSorted()).toEqual(REQUESTS)
    await openSections(page, 'generators')
    await expect.poll(() => page.getByTestId('generator-row').count()).toBe(2)
    await tester.compare(job)
    await page.getByText('Steps and transactions').first().click()
    await expect.poll(() => page.getByRole('main').innerText()).toContain('Recent Changes')
    const report = readFileSync(await tester.exportReport(job), 'utf8')
    for (const text of ['staging', 'authors', 'readers', 'Recent Changes']) expect(report).toContain(text)

    const file = join(folder, 'wiki.yaml')
    expect(report + readFileSync(file, 'utf8')).not.toMatch(/secret-(tester|ann)/)
    const ended = await runCli(['run', file, '--environment', 'staging', '--allow-saturated', '--json'], {
      dataDir: newFolder(),
    })
    expect([summaryOf(ended).run.environment, ended.code]).toEqual(['staging', 0])
    expect(staging.log.toSorted()).toEqual(REQUESTS)
    expect(local.log).toEqual([])
  },
)
