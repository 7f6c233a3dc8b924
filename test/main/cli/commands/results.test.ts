import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { storePathOf } from '../../../../src/main/app/files/stored-data.ts'
import { openSqliteTaskStore } from '../../../../src/main/backend/sqlite/task-store.ts'
import type { Comparison } from '../../../../src/shared/compare/compare.ts'
import type { Summary } from '../../../../src/shared/results/summary.ts'
import { openRunOf } from '../../../contract/fixtures.ts'
import { CALM, simulatedRun } from '../../../shared/compare/simulated-run.ts'
import { startCli } from '../../../support/cli.ts'
import { temporaryFolder } from '../../../support/folder.ts'
import { runCommand } from '../../../support/command.ts'
import { syntheticSummary } from '../../report/report-run.ts'

const folder = temporaryFolder()
const dataDir = folder.path
const file = (name: string): string => join(folder.path, name)

beforeAll(() => {
  const base = syntheticSummary(60)
  const shifted = (by: number): Summary => ({
    ...base,
    responseTime: { ...base.responseTime, p50: 6.04 * by, p99: 112 * by },
  })
  for (const [name, summary] of Object.entries({
    base,
    same: shifted(1.001),
    worse: shifted(1.5),
    other: { ...base, run: { ...base.run, target: 'https://other.test/' } },
  }))
    writeFileSync(file(`${name}.json`), JSON.stringify(summary))
})
afterAll(() => folder.remove())

test('compare reports changes beyond noise; --fail-on worse exits with 99 for these and with 2 when runs cannot be compared', async () => {
  const compared = (other: string, ...flags: string[]) =>
    runCommand(['compare', file('base.json'), file(other), '--lang', 'en', ...flags], { dataDir })
  const worse = await compared('worse.json', '--fail-on', 'worse', '--details')
  expect(worse.code).toBe(99)
  expect(worse.stdout).toMatch(/p99\s+112 ms\s+168 ms\s+\+50%\s+(±\d+%|−\d+% to \+\d+%)\s+✕ worse/)
  expect(worse.stdout).not.toContain('\u001b')
  expect((await compared('worse.json')).code).toBe(0)
  expect((await compared('same.json', '--fail-on', 'worse')).code).toBe(0)
  const other = await compared('other.json', '--fail-on', 'worse')
  expect([other.code, other.stdout.includes('The targets differ')]).toEqual([2, true])
  const json = JSON.parse((await compared('same.json', '--json')).stdout) as Comparison
  expect(json).toMatchObject({ schema: 'stampede.comparison/1', verdict: 'within-noise' })
})

test('compare reads a file with a byte order mark, and shows local times as history does', async () => {
  const base = syntheticSummary(60)
  const run = { ...base.run, startedAt: '2026-01-31T12:00:00.000Z' }
  writeFileSync(file('bom.json'), `\uFEFF${JSON.stringify({ ...base, run })}`)
  const { ended } = startCli(['compare', file('bom.json'), file('base.json')], {
    dataDir,
    env: { TZ: 'Asia/Shanghai' },
  })
  expect((await ended).stdout).toContain('2026-01-31 20:00:00')
})

test('report reads a result that Windows PowerShell has saved as UTF-16, and refuses a folder', async () => {
  writeFileSync(file('utf16.json'), `\uFEFF${readFileSync(file('base.json'), 'utf8')}`, 'utf16le')
  mkdirSync(file('folder.json'))
  const report = (name: string) => runCommand(['report', file(name), '--format', 'csv'], { dataDir })
  expect(await report('utf16.json')).toMatchObject({ code: 0, stdout: (await report('base.json')).stdout })
  expect(await report('folder.json')).toMatchObject({ code: 2, stderr: expect.stringContaining('folder') })
})

test('compare writes the comparison to each file', async () => {
  const compared = (...names: string[]) =>
    runCommand(
      [
        'compare',
        file('base.json'),
        file('worse.json'),
        '--lang',
        'en',
        ...names.flatMap((name) => ['-o', file(name)]),
      ],
      { dataDir },
    )
  expect(await compared('comparison.html', 'comparison.json')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('The responses got slower'),
  })
  expect(readFileSync(file('comparison.html'), 'utf8')).toMatch(/^<!doctype html>[^]*The responses got slower/)
  expect(JSON.parse(readFileSync(file('comparison.json'), 'utf8'))).toMatchObject({
    verdict: 'worse',
    results: { length: 2 },
  })
  expect(await compared('comparison.csv')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Write a file name that ends with .html, .md or .json.'),
  })
})

test('trend shows since which release a task is slower, over all tasks with its name', async () => {
  const past = temporaryFolder()
  const store = openSqliteTaskStore(storePathOf(past.path))
  for (const [i, medianMs] of [20, 20, 20, 30, 30].entries()) {
    const summary = simulatedRun({ ...CALM, seconds: 20, medianMs }, i)
    const id = `01J9K4ABCDEFGHJKMNPQRSTVW${i}`
    const run = openRunOf(id, `task-${i}`, {
      startedAt: 1000 * i,
      tags: { release: medianMs === 20 ? '1.4.1' : '1.4.2' },
    })
    await store.keepRun(
      { ...run, taskName: 'checkout' },
      { ...summary, run: { ...summary.run, id, startedAt: new Date(60_000 * i).toISOString() } },
    )
  }
  await store.close()
  const trend = (...args: string[]) => runCommand(['trend', ...args, '--lang', 'en'], { dataDir: past.path })
  const shown = await trend('checkout')
  expect(shown.code).toBe(0)
  expect(shown.stdout).toMatch(/✕ Slower since run PQRSTVW3 \(release 1\.4\.2\): p50 20\.\d ms → \d\d\.\d ms/)
  expect(JSON.parse((await trend('checkout', '--json', '--limit', '2')).stdout)).toMatchObject({
    schema: 'stampede.trend/1',
    runs: [{ release: '1.4.2' }, { release: '1.4.2' }],
    changes: [],
  })
  expect(await trend('nothing')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('There is no task "nothing"'),
  })
  past.remove()
})

test('report writes each of several outputs, which may name their format', async () => {
  const outputs = ['-o', file('several.html'), '-o', `csv=${file('several.txt')}`]
  expect(await runCommand(['report', file('base.json'), ...outputs], { dataDir })).toMatchObject({ code: 0 })
  expect(readFileSync(file('several.html'), 'utf8')).toMatch(/^<!doctype html/i)
  const csv = await runCommand(['report', file('base.json'), '--format', 'csv'], { dataDir })
  expect(readFileSync(file('several.txt'), 'utf8')).toBe(csv.stdout)
})

test('report refuses a file that does not contain the results of a run', async () => {
  writeFileSync(file('broken.json'), '{"schema":"stampede.summary/1"}')
  writeFileSync(file('not.json'), 'nothing')
  for (const [name, words] of [
    ['broken.json', 'does not contain run results'],
    ['not.json', 'is not a JSON document'],
  ] as const) {
    const ended = await runCommand(['report', file(name)], { dataDir })
    expect([ended.code, ended.stderr]).toEqual([2, expect.stringContaining(words)])
  }
  expect(await runCommand(['compare', file('base.json')], { dataDir })).toMatchObject({ code: 2 })
  expect(await runCommand(['report', file('base.json'), '-o', file('x.doc')], { dataDir })).toMatchObject({ code: 2 })
})
