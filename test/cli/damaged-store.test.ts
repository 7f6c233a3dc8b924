import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, onTestFinished, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { startCountingTarget } from '../support/counting-target.ts'
import { temporaryFolder } from '../support/folder.ts'

test.for(['run', 'summary'])(
  'a damaged %s is skipped by lists, trends and baselines, and can be deleted',
  async (column) => {
    const [folder, target] = [temporaryFolder(), await startCountingTarget()]
    onTestFinished(async () => {
      await target.stop()
      folder.remove()
    })
    const command = (...args: string[]) => runCli(args, { dataDir: folder.path })
    const run = (...flags: string[]) => command('run', target.url, '--name', 'shop', '-c', '1', '-n', '3', ...flags)
    const good = summaryOf(await run('--json')).run.id
    const bad = summaryOf(await run('--json')).run.id
    const damage = (id) => {
      using database = new DatabaseSync(join(folder.path, 'stampede.db'))
      database.prepare(`UPDATE runs SET ${column} = ' ' || substr(${column}, 2) WHERE id = ?`).run(id)
    }
    damage(bad)

    const named = expect.stringContaining(`stampede history ${bad} --delete`)
    expect(await command('history')).toMatchObject({ code: 0, stdout: expect.stringContaining(good.slice(-8)) })
    expect(await command('trend', 'shop', '--json')).toMatchObject({ code: 0, stderr: named })
    expect(await command('report', bad)).toMatchObject({ code: 2, stderr: named })
    const compared = await run('--baseline', 'last', '--json', '--quiet')
    expect(compared).toMatchObject({ code: 0, stderr: named })
    expect(compared.stderr).not.toContain('no earlier run')

    const only = summaryOf(await run('--name', 'other', '--json')).run.id
    damage(only)
    const gated = await run('--name', 'other', '--baseline', 'last', '--fail-on', 'worse')
    expect(gated).toMatchObject({ code: 2, stderr: expect.stringContaining('could be the baseline is damaged') })
    await command('history', only, '--delete')

    expect(await command('history', 'shop', '--delete')).toMatchObject({ code: 2 })
    expect(await command('history', bad.slice(-8), '--delete')).toMatchObject({
      code: 0,
      stdout: `Deleted run ${bad}.\n`,
    })
    const after = await command('history', '--json')
    expect([JSON.parse(after.stdout).map(({ id }) => id), after.stderr]).toEqual([
      [summaryOf(compared).run.id, good],
      '',
    ])
  },
)
