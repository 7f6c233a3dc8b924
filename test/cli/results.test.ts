import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { runCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'
import { refusingUrl } from '../support/refusing-port.ts'

const folder = temporaryFolder()
const dataDir = folder.path
const file = (name: string): string => join(folder.path, name)

afterAll(() => folder.remove())

test('a run writes every result format, and --baseline last compares it with the previous run', async () => {
  const forms = {
    html: '<!doctype html>',
    md: '### ',
    junit: '<?xml',
    csv: 'atMs,',
    json: '{"schema"',
    ndjson: '{"atMs"',
    k6: '{',
    hgrm: '       Value',
    stampede: '{"schema":"stampede.run/1"',
  }
  const outs = Object.keys(forms).flatMap((form) => ['-o', `${form}=${file(`out.${form}`)}`])
  const first = await runCommand(['demo', '-r', '100', '-d', '3s', '-Q', '--lang', 'en', ...outs], { dataDir })
  for (const [form, start] of Object.entries(forms))
    expect(readFileSync(file(`out.${form}`), 'utf8').slice(0, 400), form).toContain(start)
  expect(first.stdout).not.toContain('baseline')
  const second = await runCommand(
    ['demo', '-r', '100', '-d', '3s', '-Q', '--lang', 'en', '--baseline', 'last', '-o', `md=${file('second.md')}`],
    { dataDir },
  )
  expect(second.stdout).toMatch(/baseline [0-9A-Z]{8}/)
  expect(readFileSync(file('second.md'), 'utf8')).toContain('| Baseline ')
  const stored = await runCommand(['report', 'demo', '--format', 'html', '--lang', 'zh-CN'], { dataDir })
  expect([stored.code, stored.stdout.includes('<html lang="zh-CN">')]).toEqual([0, true])
})

test('a stored run becomes a .stampede file, from which another machine makes reports; a results file does not', async () => {
  expect(await runCommand(['report', 'demo', '-o', file('run.stampede')], { dataDir })).toMatchObject({ code: 0 })
  const elsewhere = await runCommand(['report', file('run.stampede'), '--format', 'json'], { dataDir: file('other') })
  expect(summaryOf(elsewhere)).toEqual(summaryOf(await runCommand(['report', 'demo', '--format', 'json'], { dataDir })))
  expect(await runCommand(['report', file('out.json'), '-o', file('no.stampede')], { dataDir })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('Name a stored run'),
  })
})

test('a .stampede file masks what a report masks, and can still be read', async () => {
  writeFileSync(file('users.csv'), 'name,password\nada,hidden-1\n')
  const request = { url: `${await refusingUrl()}?token=hidden-2`, headers: { authorization: 'Bearer hidden-3' } }
  const one = { request, load: { connections: 1, requests: 1 } }
  writeFileSync(
    file('task.json'),
    JSON.stringify({ data: { users: { csv: 'users.csv' } }, scenarios: { a: one, b: one } }),
  )
  await runCommand(['run', file('task.json'), '-Q', '-o', file('masked.stampede')], { dataDir })
  expect(readFileSync(file('masked.stampede'), 'utf8').match(/.{0,80}hidden-\d/g)).toBeNull()
  expect(await runCommand(['report', file('masked.stampede'), '--format', 'md'], { dataDir })).toMatchObject({
    code: 0,
  })
})

test('a missing baseline is reported before the run starts', async () => {
  const ended = await runCommand(['demo', '-r', '10', '-d', '1s', '-Q', '--baseline', 'nobody'], { dataDir })
  expect([ended.code, ended.stderr]).toEqual([2, expect.stringContaining('There is no run "nobody"')])
})

test('the result files of long runs are compared with little memory, and each of their points is checked', async () => {
  const short = summaryOf(await runCommand(['demo', '-r', '10', '-d', '1s', '--json'], { dataDir }))
  const points = Array.from({ length: 15_000 }, (_, i) => ({ ...short.points[0], atMs: (i + 1) * 1000 }))
  const args = ['compare', file('long.json'), file('long.json')]
  writeFileSync(file('long.json'), JSON.stringify({ ...short, points }))
  const compared = await runCli(args, { dataDir, env: { NODE_OPTIONS: '--max-old-space-size=80' } })
  expect(compared).toMatchObject({ code: 0, stderr: '' })

  writeFileSync(file('long.json'), JSON.stringify({ ...short, points: [points[0], { ...points[1], failed: -1 }] }))
  expect(await runCommand(args, { dataDir })).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('points.1.failed'),
  })
})
