import { existsSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { writeJoinCode } from '../../src/shared/cluster/join-code.ts'
import type { Run } from '../../src/shared/results/run.ts'
import { certificates } from '../support/certificates.ts'
import { runCli, startCli, summaryOf, type Ended } from '../support/cli.ts'
import { startCodeCluster, type CodeCluster } from '../support/code-cluster.ts'
import { runCommand } from '../support/command.ts'
import { startCountingTarget, type CountingTarget } from '../support/counting-target.ts'
import { temporaryFolder } from '../support/folder.ts'
import { until } from '../support/until.ts'
import { expectAddsUp } from './ledger.ts'

let cluster: CodeCluster
let target: CountingTarget
beforeAll(async () => {
  ;[cluster, target] = await Promise.all([startCodeCluster(), startCountingTarget()])
  await cluster.addWorker('worker-1')
})
afterAll(() => Promise.all([cluster.stop(), target.stop()]))

function newUser(): { dataDir: string; file: string; call: (words: string, input?: string) => Promise<Ended> } {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const dataDir = folder.path
  return {
    dataDir,
    file: join(dataDir, 'join-code'),
    call: (words, input = '') => runCommand(words.split(' '), { dataDir, input }),
  }
}

const short = (name: string): string => `run ${target.url}/?${name} --name shop -r 20 -n 20 --json`

test('after joining, commands use the cluster without flags, and earlier runs stay', async () => {
  const { dataDir, file, call } = newUser()
  const before = summaryOf(await call(short('before')))
  expect((await call('cluster')).stdout).toContain('stay on this machine')

  const joined = await call('cluster join', `> ${cluster.code.replace(/.{70}/g, '$&\r\n> ')}`)
  expect(joined).toMatchObject({ code: 0, stderr: '', stdout: expect.stringMatching(/Joined[^]*worker-1/) })
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)

  const run = await call(`${short('joined')} --no-local-load --baseline last`)
  expect(run.stderr).toContain(`Using the cluster at ${cluster.parts.address}.`)
  expect(run.stderr).not.toContain('no earlier run')
  expect(summaryOf(run).nodes.map(({ name }) => name)).toEqual(['worker-1'])
  expectAddsUp(summaryOf(run))
  expect(await target.count('joined')).toBe(summaryOf(run).requests.sent)

  const ids = [summaryOf(run).run.id, before.run.id]
  const history = async (): Promise<string[]> =>
    (JSON.parse((await call('history --json')).stdout) as Run[]).map(({ id }) => id)
  expect(await history()).toEqual(ids)
  expect(JSON.parse((await call('trend shop --json')).stdout).runs).toHaveLength(2)
  expect((await call(`report ${before.run.id} --format md`)).code).toBe(0)

  const explained = await call(`${short('never')} --explain`)
  expect(explained.stdout).toContain(`redis = ${cluster.parts.address}  (join code in ${file})`)
  for (const secret of [cluster.parts.password, cluster.parts.secret, cluster.code.slice(20, 60)])
    expect(JSON.stringify([joined, run, explained])).not.toContain(secret)

  const alone = startCli(['run', `${target.url}/?alone`, '--name', 'alone', '-r', '5', '-d', '10m', '--local'], {
    dataDir,
  })
  await until('the run on this machine', async () => (await target.count('alone')) > 0)
  expect(await call('stop alone')).toMatchObject({ code: 0, stdout: 'Stopping alone.\n' })
  expect((await alone.ended).stderr).not.toContain('cluster')

  expect((await call('cluster leave')).stdout).toContain('Left the cluster.')
  expect(existsSync(file)).toBe(false)
  expect((await history()).slice(1)).toEqual(ids)
})

test('a code that does not work is not stored, and the message says why', async () => {
  const { dataDir, file, call } = newUser()
  const failures = [
    [{ password: 'an earlier one' }, 'does not accept this join code any more'],
    [{ secret: 'an earlier one' }, 'has another secret'],
    [{ certificate: certificates().good.cert }, 'no password was sent'],
    [{ address: 'rediss://127.0.0.1:1' }, 'first host of the cluster is running'],
  ] as const
  for (const [change, text] of failures)
    expect(await call('cluster join', writeJoinCode({ ...cluster.parts, ...change }))).toMatchObject({
      code: 3,
      stderr: expect.stringContaining(text),
    })
  expect(existsSync(file)).toBe(false)
  expect((await runCli(['cluster', 'join'], { dataDir, input: cluster.code })).code).toBe(0)
  await call('cluster join', cluster.code.slice(0, -5))
  expect(readFileSync(file, 'utf8').trim()).toBe(cluster.code)
})

test('while the joined cluster is down, a run says what to do, and demo and history work', async () => {
  const { dataDir, call } = newUser()
  const { storeJoinCode } = await import('../../src/main/config/joined-cluster.ts')
  storeJoinCode(dataDir, { ...cluster.parts, address: 'rediss://127.0.0.1:1' })
  expect(await call(short('down'))).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/refuses the connection[^]*--local[^]*stampede cluster leave/),
  })
  expect(await target.count('down')).toBe(0)
  expect((await call('demo -r 20 -n 2 --json')).stderr).not.toContain('cluster')
  expect(await call('history')).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/demo/i),
    stderr: expect.stringContaining('Only the tasks and runs of this machine'),
  })
  expect(await call('history --local')).toMatchObject({ code: 0, stderr: '' })
  expect((await call('stop --all')).code).toBe(3)
})
