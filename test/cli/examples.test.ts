import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { EXAMPLE_SERVER, EXAMPLES } from '../../src/shared/examples.ts'
import { startCli, summaryOf } from '../support/cli.ts'
import { runCommand } from '../support/command.ts'
import { temporaryFolder } from '../support/folder.ts'
import { freePort } from '../support/redis.ts'

const data = temporaryFolder()
let server = ''
beforeAll(async () => {
  const port = await freePort()
  const started = startCli(['demo-server', '--port', String(port)], { dataDir: data.path })
  await started.waitForOutput(/Demo target/)
  server = `http://127.0.0.1:${port}`
  return async () => {
    started.child.kill()
    await started.ended
    data.remove()
  }
})

function emptyFolder() {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  return {
    path: folder.path,
    // Vitest sets BASE_URL, which the scripts read.
    stampede: (...args: string[]) => runCommand(args, { cwd: folder.path, dataDir: data.path, env: { BASE_URL: '' } }),
  }
}

test('every file in examples/ is offered', async () => {
  const files = readdirSync(new URL('../../examples', import.meta.url)).filter((name) => name.includes('.'))
  expect([...new Set(EXAMPLES.flatMap((example) => example.files))].sort()).toEqual(files.sort())
  const { stdout } = await emptyFolder().stampede('init', '--example')
  expect(stdout.match(/(?<=^ {2})\S+/gm)).toEqual(EXAMPLES.map(({ name }) => name))
})

test.each(EXAMPLES)('the example $name runs against demo-server without errors', async ({ name, files: [file] }) => {
  const { path, stampede } = emptyFolder()
  expect((await stampede('init', '--example', name)).stdout).toContain(`stampede run ${file}`)
  // A fifteenth of the time, and limits that a busy machine meets. Users do not make up for a stall, so their load has to
  // outlast one.
  const quick = readFileSync(join(path, file), 'utf8')
    .replaceAll(EXAMPLE_SERVER, server)
    .replace(/< ?500/g, '<60000')
    .replace(/\b(\d+)s\b/g, (_, seconds) => `${seconds * 67}ms`)
    .replace(/((?:users|vus): [^}]*duration: '?)\w+/g, (_, before) => `${before}4s`)
  writeFileSync(join(path, file), quick)
  const ended = await stampede('run', file, '--json')
  const { ledger, thresholds, errors } = summaryOf(ended)
  expect(errors).toEqual([])
  expect(ledger.completed).toBeGreaterThan(0)
  expect(thresholds.length).toBeGreaterThan(0)
  expect(ended.code, ended.stdout).toBe(0)
})

test('init writes nothing if a file of the example is taken, or its name is unsuitable', async () => {
  const { path, stampede } = emptyFolder()
  writeFileSync(join(path, 'accounts.csv'), 'mine')
  for (const [args, message] of [
    [['--example', 'login'], 'accounts.csv already exists'],
    [['--example', 'smok'], 'smoke'],
    [['task.yaml', '--example', 'script'], 'must end with .js'],
  ] as const)
    expect(await stampede('init', ...args)).toMatchObject({ code: 2, stderr: expect.stringContaining(message) })
  expect(readdirSync(path)).toEqual(['accounts.csv'])
})

test('the form of the shop refuses the token of another session', async () => {
  const [first, second] = [await fetch(`${server}/shop/contact`), await fetch(`${server}/shop/contact`)]
  const body = `csrf_token=${/value="(.*?)"/.exec(await first.text())![1]}`
  const send = async ({ headers }: Response) =>
    (await fetch(first.url, { method: 'POST', body, headers: { cookie: headers.get('set-cookie')! } })).status
  expect([await send(first), await send(second)]).toEqual([200, 403])
})
