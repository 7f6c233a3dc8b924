import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { runCli, startCli, summaryOf } from '../../support/cli.ts'
import { shopWithScenarios } from '../../support/cluster-runs.ts'
import { Terminal, test } from '../../support/cluster-test.ts'
import { ClusterProcesses } from '../../support/cluster.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { until } from '../../support/until.ts'

/** Mounts need root on Linux. */
const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0
const WITH_WORKERS = ['--no-local-load', '--allow-saturated', '--json']

function startTask({ options }: Terminal, task: object | string, ...flags: string[]) {
  const file = join(options.dataDir, typeof task === 'string' ? 'script.js' : 'task.json')
  writeFileSync(file, typeof task === 'string' ? task : JSON.stringify(task))
  const env = { ...options.env, STAMPEDE_NODE_NAME: 'laptop-a' }
  return startCli(['run', file, ...WITH_WORKERS, ...flags], { ...options, env })
}

/** Runs a command as after another boot. With another data folder, that makes it another machine. */
function afterBoot({ options }: Terminal, ...args: string[]) {
  const file = join(options.dataDir, 'boot_id')
  writeFileSync(file, 'another machine')
  const mount = `mount --bind ${file} /proc/sys/kernel/random/boot_id && exec "$@"`
  const env = { ...options.env, STAMPEDE_NODE_NAME: 'laptop-b' }
  return runCli(args, { ...options, env, launcher: ['unshare', '--mount', 'sh', '-c', mount, 'sh'] })
}

const untilLoad = (command: ReturnType<typeof startCli>): Promise<void> => command.waitForOutput(/00:0[3-9]/)

test
  .skipIf(!mayMount)
  .concurrent(
    'a run that another machine stops names it and does not pass, unlike one that its own machine stops (needs root)',
    async ({ cluster, nginx, terminal }) => {
      await cluster.worker('w1')
      for (const stop of [['shop'], ['--all']]) {
        const command = startTask(terminal, shopWithScenarios(nginx.url))
        await untilLoad(command)
        expect((await afterBoot(new Terminal(cluster), 'stop', ...stop)).stdout).toContain('was started on laptop-a')
        const ended = await command.ended
        const { reason, ending, run } = summaryOf(ended)
        expect([ended.code, ending]).toMatchObject([98, { cause: 'stopped-by-other' }])
        expect(reason).toMatch(/^laptop-b stopped the run at/)
        expect(await terminal.outputOf('report', run.id, '--format', 'junit')).toMatch(/<error.*laptop-b stopped/)
      }
      for (const stop of [() => new Terminal(cluster).run('stop', 'shop'), () => afterBoot(terminal, 'stop', 'shop')]) {
        const own = startTask(terminal, shopWithScenarios(nginx.url))
        await untilLoad(own)
        expect((await stop()).stdout).toBe('Stopping shop.\n')
        expect((await own.ended).code).toBe(0)
      }
    },
  )

test.concurrent('an endless loop on one worker ends the run, and the verdict names its step and line', async ({
  cluster,
  nginx,
  terminal,
}) => {
  const env = { STAMPEDE_ALLOW_SCRIPTS: 'true' }
  await Promise.all(['w1', 'w2'].map((name) => cluster.worker(name, { env })))
  const after = "const { url } = pm.request\nif (url.toString().endsWith('=50')) while (true) {}"
  const steps = [{ name: 'item', request: { url: `${nginx.url}?n={{seq}}` }, after }]
  // With --workers, the run would be refused if one of them were slow to get ready.
  const ended = await startTask(terminal, { load: { rate: 10, duration: '10m' }, steps }).ended
  const { reason, ending, ledger } = summaryOf(ended)

  expect([ended.code, ending], reason).toMatchObject([3, { cause: 'endless-code' }])
  expect(reason).toMatch(/by code on w[12]\. The script did not return from item \(after\):2 /)
  expect(ledger.completed).toBeGreaterThan(0)
})

test.concurrent('a command whose Redis stays away waits with its teardown, until its user stops it', async ({
  cluster,
  nginx,
  terminal,
}) => {
  await cluster.worker('w1')
  const junit = join(terminal.options.dataDir, 'result.xml')
  const command = startTask(terminal, shopWithScenarios(nginx.url), '-o', junit)
  await untilLoad(command)
  await cluster.redis.crash()
  await command.waitForOutput(/The teardown follows then/)
  command.child.kill('SIGINT')
  const ended = await command.ended
  const { reason, ending, ledger, points } = summaryOf(ended)

  expect([ended.code, ending]).toMatchObject([130, { cause: 'aborted' }])
  expect(ending.warnings.map(({ kind }) => kind)).not.toContain('teardown-missing')
  expect(reason).toMatch(/^laptop-a lost its cluster at/)
  expect(Math.min(ledger.completed, points.length)).toBeGreaterThan(0)
  expect(readFileSync(junit, 'utf8')).toMatch(/<error type="aborted".*laptop-a lost its cluster/)
})

test.skipIf(!mayMount).concurrent('the verdict names a full disk of Redis (needs root)', async ({ nginx }) => {
  const disk = temporaryFolder()
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', disk.path])
  const cluster = await ClusterProcesses.start({ dir: disk.path, appendonly: 'yes' })
  try {
    const [terminal, worker] = [new Terminal(cluster), await cluster.worker('w1')]
    const command = startTask(terminal, shopWithScenarios(nginx.url))
    await untilLoad(command)
    expect(() => writeFileSync(join(disk.path, 'filler'), Buffer.alloc(8 << 20))).toThrow('ENOSPC')
    await worker.waitForOutput(/will send no requests/)
    await new Promise((resolve) => setTimeout(resolve, 5000)) // the load that is to be lost
    rmSync(join(disk.path, 'filler'))
    await cluster.masterOtherThan()
    await command.waitForOutput(/Redis could not write to its disk/)
    await until('the stop', async () => (await terminal.run('stop', 'shop')).code === 0)
    const ended = await command.ended

    expect(ended.code).toBe(98)
    expect(summaryOf(ended).reason).toMatch(/is missing\. The load stopped at .*could not write to its disk/)
  } finally {
    await cluster.stop()
    execFileSync('umount', [disk.path])
    disk.remove()
  }
})
