import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readJoinCode, writeJoinCode } from '../../../src/shared/cluster/join-code.ts'
import { isPortTaken } from '../../../src/main/host/addresses.ts'
import { serve } from '../../support/answering-server.ts'
import { runCli, startCli, summaryOf, type Ended, type Started } from '../../support/cli.ts'
import { closing, portOf } from '../../support/closing.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { freePort } from '../../support/ports.ts'
import { TIMEOUT } from '../../support/until.ts'

function folder(): string {
  const { path, remove } = temporaryFolder()
  onTestFinished(remove)
  return path
}

async function started(words: string, dataDir: string, ready: RegExp, env: NodeJS.ProcessEnv = {}): Promise<Started> {
  const command = startCli(words.split(' '), { dataDir, env })
  onTestFinished(async () => void (await stop(command)))
  await command.waitForOutput(ready)
  return command
}

function stop({ child, ended }: Started): Promise<Ended> {
  child.kill('SIGTERM')
  return ended
}

const startHost = (dataDir: string, flags = ''): Promise<Started> =>
  started(`cluster host ${flags}`.trim(), dataDir, /The cluster is ready/)
const codeIn = async (dataDir: string): Promise<string> =>
  (await runCli(['cluster', 'code'], { dataDir })).stdout.trim()
const withCode = (code: string, words: string): Promise<Ended> =>
  runCli(words.split(' '), { dataDir: folder(), env: { STAMPEDE_JOIN_CODE: code } })
const redisOf = ({ child: { pid } }: Started): number =>
  Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'))

async function newHost(flags = ''): Promise<{ dataDir: string; port: number; host: Started; code: string }> {
  const [dataDir, port] = [folder(), await freePort()]
  const host = await startHost(dataDir, `--address 127.0.0.1 --port ${port} ${flags}`)
  return { dataDir, port, host, code: await codeIn(dataDir) }
}

test('the code and the runs survive a restart, and the runs also a new code', async () => {
  const health = await freePort()
  const { dataDir, port, host, code } = await newHost(`--health-port ${health}`)
  expect(await (await fetch(`http://127.0.0.1:${health}/readyz`)).text()).toBe('ready\n')
  expect(readJoinCode(code).address).toBe(`rediss://127.0.0.1:${port}`)
  expect(statSync(join(dataDir, 'host')).mode & 0o777).toBe(0o700)
  const { url, seen } = await serve()
  const { run, requests } = summaryOf(await withCode(code, `run ${url} -r 20 -n 10 --json`))
  expect([requests.sent, seen.length]).toEqual([10, 10])
  const history = async (one: string): Promise<unknown> => JSON.parse((await withCode(one, 'history --json')).stdout)
  const first = await stop(host)
  expect([first.code, await isPortTaken(port)]).toEqual([0, false])

  const again = await startHost(dataDir)
  expect(await codeIn(dataDir)).toBe(code)
  expect(await history(code)).toMatchObject([{ id: run.id }])
  const second = await stop(again)

  const replaced = await startHost(dataDir, '--code-version 2')
  const next = await codeIn(dataDir)
  expect(await history(next)).toMatchObject([{ id: run.id }])
  expect(await withCode(code, 'nodes')).toMatchObject({ code: 3, stderr: expect.stringContaining('replaced') })
  const third = await stop(replaced)

  // As after a rollback of the chart.
  await stop(await startHost(dataDir, '--code-version 1'))
  expect(await codeIn(dataDir)).toBe(next)
  await startHost(dataDir, '--code-version 2')
  expect(await codeIn(dataDir)).toMatch(new RegExp(`^(?!${next})stampede1`))
  for (const one of [code, next])
    for (const secret of [one.slice(20, 60), readJoinCode(one).password, readJoinCode(one).secret])
      expect(JSON.stringify([first, second, third])).not.toContain(secret)
})

test('the next start finishes an interrupted replacement, and follows a new port', async () => {
  const { dataDir, host, code } = await newHost()
  await stop(host)
  const path = join(dataDir, 'host', 'cluster.json')
  const next = { ...readJoinCode(code), password: 'next-password', secret: 'next-secret' }
  const state = { ...JSON.parse(readFileSync(path, 'utf8')), next: { code: writeJoinCode(next), version: 2 } }
  writeFileSync(path, JSON.stringify(state))
  expect(await codeIn(dataDir)).toBe('')
  const port = await freePort()
  await startHost(dataDir, `--port ${port}`)
  expect(readJoinCode(await codeIn(dataDir))).toEqual({ ...next, address: `rediss://127.0.0.1:${port}` })
})

test('the host warns of an address that is not its own, unless it is given', async () => {
  const dataDir = folder()
  const given = await stop(await startHost(dataDir, `--address 198.51.100.7 --port ${await freePort()}`))
  expect(given.stderr).not.toContain('warning')
  expect((await stop(await startHost(dataDir))).stderr).toContain('198.51.100.7, is not one of this machine')
})

test('the host fails when its Redis dies', async () => {
  const { host } = await newHost()
  process.kill(redisOf(host), 'SIGKILL')
  expect(await host.ended).toMatchObject({ code: 3, stderr: expect.stringContaining('Redis has ended with SIGKILL') })
})

test('the Redis that a killed host leaves is named, and no second one starts on its files', async () => {
  const { dataDir, host, port } = await newHost()
  const redis = redisOf(host)
  host.child.kill('SIGKILL')
  const second = await runCli(['cluster', 'host', '--port', String(await freePort())], { dataDir })
  process.kill(redis, 'SIGTERM')
  await host.ended
  expect(second).toMatchObject({ code: 3, stderr: expect.stringContaining(`kill ${redis}`) })
  await expect.poll(() => isPortTaken(port), TIMEOUT).toBe(false)
  await startHost(dataDir)
})

test('a damaged folder is reported, and never replaced with a new cluster', async () => {
  const { dataDir, host, code } = await newHost()
  await stop(host)
  writeFileSync(join(dataDir, 'host', 'key.pem'), '')
  const withoutKey = await runCli(['cluster', 'host'], { dataDir })
  expect(withoutKey).toMatchObject({ code: 3, stderr: expect.stringContaining('Redis has ended with exit code 1') })
  writeFileSync(join(dataDir, 'host', 'cluster.json'), code)
  const withoutState = await runCli(['cluster', 'host'], { dataDir })
  expect(withoutState).toMatchObject({ code: 3, stderr: expect.stringContaining('cluster.json is damaged') })
  expect(withoutState.stderr).not.toContain(code.slice(0, 10))
})

test('a taken port is refused', async () => {
  const port = await portOf(closing(createServer()))
  const ended = await runCli(['cluster', 'host', '--port', String(port)], { dataDir: folder() })
  expect(ended).toMatchObject({ code: 3, stderr: expect.stringContaining(`Port ${port} is taken`) })
})

test.each([
  ['cluster host --code-version 0', 'not a whole number above 0'],
  ['cluster host --outside-address load.example', 'needs --kubernetes-secret'],
  ['cluster host --kubernetes-secret stampede', 'only in a pod'],
  ['serve --port 0 --no-local-load', 'needs a cluster'],
])('%s is refused', async (words, text) => {
  const ended = await runCli(words.split(' '), { dataDir: folder(), env: { KUBERNETES_SERVICE_HOST: '' } })
  expect(ended).toMatchObject({ code: 2, stderr: expect.stringContaining(text) })
})

test('a console with --no-local-load is no worker, and sends nothing', async () => {
  const { code } = await newHost()
  const env = { STAMPEDE_JOIN_CODE: code }
  const nodes = await Promise.all([
    started('serve --port 0 --no-local-load --name console', folder(), /Console: /, env),
    started('worker --name w1', folder(), /joined/, env),
  ])
  const { url, seen } = await serve()
  const run = `run ${url} -r 20 -n 20 --no-local-load --json`
  const summary = summaryOf(await withCode(code, `${run} --workers 1`))
  expect([summary.nodes.map(({ name }) => name), seen.length]).toEqual([['w1'], 20])
  expect(await withCode(code, `${run} --workers 2 --workers-timeout 2s`)).toMatchObject({ code: 3 })
  expect(seen).toHaveLength(20)
  await Promise.all(nodes.map(stop))
})
