import { execFileSync } from 'node:child_process'
import { chmodSync, lstatSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { startCli, summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { closing, portOf } from '../support/closing.ts'
import { runCommand } from '../support/command.ts'
import { until, wait } from '../support/until.ts'

let folder: ReturnType<typeof temporaryFolder>
let dataDir: string
beforeEach(() => {
  folder = temporaryFolder()
  dataDir = join(folder.path, 'data')
})
afterEach(() => folder.remove())

const file = (name: string): string => join(folder.path, name)
/** Flags for a short run that passes even on a busy machine. */
const SHORT = ['-r', '20', '-d', '1s', '-Q', '--threshold', 'errors<100%']

test('a refused run leaves existing result files unchanged', async () => {
  for (const name of ['r.json', 'points.ndjson']) writeFileSync(file(name), 'the last one')
  const outs = ['-o', `json=${file('r.json')}`, '-o', `ndjson=${file('points.ndjson')}`]
  expect((await runCommand(['demo', '-r', 'fast', ...outs], { dataDir })).code).toBe(2)
  expect((await runCommand(['demo', ...SHORT, '--baseline', 'nobody', ...outs], { dataDir })).code).toBe(2)
  expect((await runCommand(['report', 'nobody', '-o', file('r.json')], { dataDir })).code).toBe(2)
  expect(['r.json', 'points.ndjson'].map((name) => readFileSync(file(name), 'utf8'))).toEqual([
    'the last one',
    'the last one',
  ])
  expect(readdirSync(folder.path).sort()).toEqual(['data', 'points.ndjson', 'r.json'])
})

test('the extension of a result file shows its format', async () => {
  const names = ['r.JSON', 'r.html', 'r.xml', 'r.ndjson']
  const outs = names.flatMap((name) => ['-o', file(name)])
  expect((await runCommand(['demo', ...SHORT, ...outs], { dataDir })).code).toBe(0)
  const [json, html, junit, lines] = names.map((name) => readFileSync(file(name), 'utf8'))
  expect(JSON.parse(json!)).toMatchObject({ schema: 'stampede.summary/1' })
  expect(html).toMatch(/^<!doctype html>/i)
  expect(junit).toContain('<testsuite')
  expect(JSON.parse(lines!.split('\n')[0]!)).toMatchObject({ atMs: 1000 })
  for (const wrong of [file('r.pdf'), `xml=${file('r.xml')}`, 'json']) {
    const { code, stderr } = await runCommand(['demo', ...SHORT, '-o', wrong], { dataDir })
    expect([code, stderr]).toEqual([2, expect.stringContaining('is not a valid output')])
  }
})

test('a result file can be the baseline of the next run and be overwritten by it', async () => {
  const out = file('r.json')
  expect((await runCommand(['demo', ...SHORT, '-o', `json=${out}`], { dataDir })).code).toBe(0)
  chmodSync(out, 0o640)
  symlinkSync(out, file('link.json'))
  const next = await runCommand(['demo', ...SHORT, '--baseline', out, '-o', `json=${file('link.json')}`], { dataDir })
  expect([next.code, next.stderr]).toEqual([0, ''])
  expect(JSON.parse(readFileSync(out, 'utf8'))).toMatchObject({ schema: 'stampede.summary/1' })
  expect((statSync(out).mode & 0o777).toString(8)).toBe('640')
  expect(lstatSync(file('link.json')).isSymbolicLink()).toBe(true)
})

test('ndjson lines are written while the run continues, and a forced end leaves no temporary files', async () => {
  const { child, ended } = startCli(
    ['demo', '-r', '20', '-d', '5m', '-Q', '-o', `ndjson=${file('points.ndjson')}`, '-o', `json=${file('r.json')}`],
    { dataDir },
  )
  await until('the first line', async () => readFileSync(file('points.ndjson'), 'utf8').includes('\n'))
  child.kill('SIGINT')
  // Signals that arrive together count as one.
  await wait(300)
  child.kill('SIGINT')
  await ended
  expect(readdirSync(folder.path).filter((name) => name.endsWith('.tmp'))).toEqual([])
})

test.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
  '%s before the run has started leaves no temporary files',
  async (signal) => {
    const temporary = () => readdirSync(folder.path).filter((name) => name.includes(`${signal}.json`))
    const server = createServer((socket) => socket.on('error', () => undefined))
    closing(server)
    const port = await portOf(server)
    // The run cannot start, because it waits for a Redis that never answers.
    const { child, ended } = startCli(
      [
        'run',
        `http://127.0.0.1:${port}/`,
        '--redis',
        `redis://127.0.0.1:${port}`,
        '-o',
        `json=${file(`${signal}.json`)}`,
      ],
      { dataDir },
    )
    await vi.waitUntil(() => temporary().length > 0, 60_000)
    child.kill(signal)
    expect((await ended).signal).toBe(signal)
    expect(temporary()).toEqual([])
  },
)

test('results can be written to standard output, devices and pipes', async () => {
  const printed = await runCommand(['demo', ...SHORT, '-o', 'json=-'], { dataDir })
  expect(summaryOf(printed)).toMatchObject({ schema: 'stampede.summary/1' })
  expect((await runCommand(['demo', ...SHORT, '--json', '-o', 'md=-'], { dataDir })).code).toBe(2)
  expect((await runCommand(['demo', ...SHORT, '-o', 'json=/dev/null'], { dataDir })).code).toBe(0)
  expect(statSync('/dev/null').isCharacterDevice()).toBe(true)
  execFileSync('mkfifo', [file('pipe')])
  const [read] = await Promise.all([
    startCli(['report', file('pipe'), '--format', 'json'], { dataDir }).ended,
    runCommand(['demo', ...SHORT, '-o', `json=${file('pipe')}`], { dataDir }),
  ])
  expect(summaryOf(read)).toMatchObject({ schema: 'stampede.summary/1' })
})

test('a result file that cannot be written is reported before the run starts', async () => {
  const ended = await runCommand(['demo', ...SHORT, '-o', `json=${file('nowhere/r.json')}`], { dataDir })
  expect([ended.code, ended.stdout, ended.stderr]).toEqual([2, '', expect.stringContaining('r.json cannot be written')])
})

test('Ctrl-C just after the end of a run does not lose its result', async () => {
  const script = `
    export default function () {}
    export function handleSummary() {
      console.log('summing up')
      for (const end = Date.now() + 1000; Date.now() < end; );
      return {}
    }`
  writeFileSync(file('late.js'), script)
  const run = startCli(['run', file('late.js'), '-o', `json=${file('late.json')}`], { dataDir })
  await run.waitForOutput(/summing up/)
  run.child.kill('SIGINT')
  expect((await run.ended).signal).toBeNull()
  expect(JSON.parse(readFileSync(file('late.json'), 'utf8')).ledger.completed).toBe(1)
})
