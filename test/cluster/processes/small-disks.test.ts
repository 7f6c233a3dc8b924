import { execFileSync, spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runCli, summaryOf } from '../../support/cli.ts'
import { Terminal } from '../../support/cluster-test.ts'
import { ClusterProcesses } from '../../support/cluster.ts'
import { temporaryFolder } from '../../support/folder.ts'
import { startNginx } from '../../support/nginx.ts'
import { until } from '../../support/until.ts'

const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0

function diskOf(megabytes: number): string {
  const folder = temporaryFolder()
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${megabytes * 1e6}`, 'tmpfs', folder.path])
  onTestFinished(() => {
    execFileSync('umount', ['--lazy', folder.path])
    folder.remove()
  })
  return folder.path
}

async function clusterWith(redis: Record<string, string> = {}) {
  const [cluster, nginx] = [await ClusterProcesses.start(redis), await startNginx()]
  onTestFinished(async () => void (await Promise.all([cluster.stop(), nginx.stop()])))
  const [terminal, cwd] = [new Terminal(cluster), cluster.newDataDir()]
  /** Writes a data file whose rows contain this mark, and runs a task with it. */
  const run = (mark: string, megabytes: number, ...flags: string[]) => {
    const rows = Array.from({ length: megabytes * 10_000 }, (_, i) => `${i},${mark}-`.padEnd(99, 'x'))
    writeFileSync(join(cwd, 'users.csv'), `id,note\n${rows.join('\n')}\n`)
    // In each process, this path names its own folder, so the workers lack the file.
    const task = {
      name: 'rows',
      load: { users: 2, iterations: 10 },
      data: { users: { csv: '/proc/self/cwd/users.csv', mode: 'unique' } },
      request: { url: `${nginx.url}?{{users.id}}` },
    }
    writeFileSync(join(cwd, 'task.json'), JSON.stringify(task))
    const args = ['run', 'task.json', '--no-local-load', '--allow-saturated', '--json', ...flags]
    return runCli(args, { ...terminal.options, cwd })
  }
  return { cluster, terminal, run }
}

describe.skipIf(!mayMount)('on small disks (mounting them needs root on Linux)', () => {
  test('files do not take down a Redis that shares 35 MB with a worker, and no row is in its files', async () => {
    const disk = diskOf(35)
    const { cluster, run } = await clusterWith({ dir: disk, appendonly: 'yes' })
    await cluster.worker('first', { dataDir: join(disk, 'worker') })
    for (const mark of ['monday', 'tuesday'])
      expect(summaryOf(await run(mark, 12, '--workers', '1')).ledger).toMatchObject({ completed: 10, lost: 0 })
    const folder = join(disk, 'appendonlydir')
    const written = readdirSync(folder).map((name) => readFileSync(join(folder, name), 'latin1'))
    expect([/store:tasks/.test(written.join()), /day-xxx/.test(written.join())]).toEqual([true, false])
    expect(await cluster.operator.info('persistence')).toContain('aof_last_write_status:ok')
  }, 120_000)

  test('old copies make room on 40 MB, a file without room refuses the run, and a command empties the cache', async () => {
    const dataDir = diskOf(40)
    const { cluster, terminal, run } = await clusterWith()
    await Promise.all([cluster.worker('small', { dataDir }), cluster.worker('large')])
    for (const mark of ['a', 'b', 'c', 'd']) {
      const { ledger, nodes } = summaryOf(await run(mark, 12, '--workers', '2'))
      expect([ledger.completed, nodes.length]).toEqual([10, 2])
    }

    const refused = await run('e', 35)
    expect(refused.code).toBe(3)
    expect(refused.stdout + refused.stderr).toMatch(
      /small has no room for the files of the run\. It has to receive 35\.0 MB, but \S+ has \d\d\.\d MB free/,
    )

    const cache = async (...flags: string[]) =>
      JSON.parse(await terminal.outputOf('cache', '--data-dir', dataDir, '--json', ...flags))[0]
    await until('the end of its use', async () => (await cache()).files.every(({ inUse }) => !inUse))
    expect(await terminal.outputOf('cache', '--data-dir', dataDir)).toMatch(/ holds \d\d\.0 MB\n {2}\w{12} +12\.0 MB/)
    expect(await cache('--clear')).toMatchObject({ files: [], deletedBytes: expect.toSatisfy((n) => n >= 12e6) })
    expect(summaryOf(await run('d', 12, '--workers', '2')).ledger.completed).toBe(10)
  }, 180_000)
})
