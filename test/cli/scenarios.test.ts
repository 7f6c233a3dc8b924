import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { summaryOf } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { runCommand } from '../support/command.ts'

/** Starts a server that counts requests. Writes the task file, replacing `https://shop.example` with its address. */
async function given(task: string) {
  const folder = temporaryFolder()
  const counts: Record<string, number> = {}
  const server = createServer((request, response) => {
    counts[request.url!] = (counts[request.url!] ?? 0) + 1
    response.end('{}')
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    folder.remove()
  })
  const file = join(folder.path, 'shop.yaml')
  const { port } = server.address() as AddressInfo
  writeFileSync(file, task.replaceAll('https://shop.example', `http://127.0.0.1:${port}`))
  const run = (...flags: string[]) => runCommand(['run', file, ...flags], { dataDir: folder.path })
  return { counts, run, folder: folder.path }
}

/** The example in docs/reference/scenarios.md, with its minutes shortened to seconds. */
function example(): string {
  const docs = readFileSync(new URL('../../docs/reference/scenarios.md', import.meta.url), 'utf8')
  const [, code = ''] = /```yaml\n([^]*?)```/.exec(docs) ?? []
  return code.replace(/(\d)m\b/g, '$1s')
}

test('runs the scenarios in the docs together, and the results have the same counts as the server', async () => {
  const { counts, run } = await given(example())
  const { ledger, steps, scenarios, thresholds } = summaryOf(await run('--json'))
  expect(counts).toEqual({ '/products': 1000, '/orders': 70, '/payments': 70 })
  expect(ledger).toMatchObject({ planned: 1070, completed: 1070, failed: 0 })
  expect(steps.map(({ name, requests }) => [name, requests])).toEqual([
    ['browse', 1000],
    ['buy', 70],
  ])
  expect(scenarios).toMatchObject([
    { name: 'browse', ledger: { planned: 1000, completed: 1000 }, thresholds: [] },
    { name: 'buy', ledger: { planned: 70, completed: 70 }, thresholds: [{ expression: 'pay: p95<800ms' }] },
  ])
  expect(thresholds.map(({ expression }) => expression)).toEqual(['errors<1%', 'browse: p99<300ms'])
})

test('runs a single scenario with --scenario', async () => {
  const { counts, run } = await given(example())
  const { ledger, scenarios } = summaryOf(await run('--scenario', 'buy', '--json'))
  expect([ledger.completed, scenarios, counts]).toEqual([70, undefined, { '/orders': 70, '/payments': 70 }])
})

test('flags change the load of the scenario that --scenario has chosen', async () => {
  const { run } = await given(example())
  const { stdout } = await run('--scenario', 'buy', '-r', '7', '-d', '3s', '--explain')
  expect(stdout).toContain('load:\n  rate: 7\n  duration: 3s\n')
  expect((await run('--scenario', 'buy', '-r', 'many')).stderr).toContain('--rate: "many"')
})

test('--explain and "task show" print the task so that it can be run again', async () => {
  const { counts, run, folder } = await given(example())
  const { stdout } = await run('--explain')
  const yaml = stdout.slice(stdout.indexOf('schema: stampede.task/1'))
  expect(yaml).not.toMatch(/^(load|request):/m)
  const again = join(folder, 'again.yaml')
  writeFileSync(again, yaml)
  const options = { dataDir: folder }
  expect((await runCommand(['run', again, '--explain'], options)).stdout).toContain(yaml)
  const [, id = ''] = /task start (\S+)/.exec((await runCommand(['task', 'create', again], options)).stdout) ?? []
  expect((await runCommand(['task', 'list'], options)).stdout).toContain('2 scenarios')
  writeFileSync(again, (await runCommand(['task', 'show', id], options)).stdout)
  expect((await runCommand(['run', again, '--explain'], options)).stdout).toContain(yaml)
  expect(counts).toEqual({})
})

test('sends nothing if a scenario is wrong, and names the place', async () => {
  const { counts, run } = await given(example().replace('startAfter', 'starAfter'))
  const { code, stderr } = await run()
  expect([code, stderr]).toEqual([2, expect.stringMatching(/scenarios\.buy\.load\.starAfter.*\n?.*startAfter/)])
  expect(counts).toEqual({})
})
