import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { serve } from '../support/answering-server.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

function folder(): string {
  const made = temporaryFolder()
  onTestFinished(() => made.remove())
  return made.path
}

test('a rate per hour keeps its unit in the terminal, the reports and the stored task', async () => {
  const [{ url }, dataDir] = [await serve(), folder()]
  const reports = ['a.html', 'a.md'].map((name) => join(dataDir, name))
  const flags = ['--rate', '7000/h', '--iterations', '2', '--name', 'slow', ...reports.flatMap((file) => ['-o', file])]
  const run = await runCli(['run', url, ...flags], { dataDir })
  for (const text of [run.stdout, ...reports.map((file) => readFileSync(file, 'utf8'))])
    expect(text).toContain('7,000 req/h')
  expect((await runCli(['task', 'show', 'slow'], { dataDir })).stdout).toContain('rate: 7000/h\n  iterations: 2')
})

test('--explain says what the load amounts to', async () => {
  const [{ url }, dataDir] = [await serve(), folder()]
  const file = join(dataDir, 'task.yaml')
  writeFileSync(file, `steps: [{ request: { url: '${url}' }, thinkTime: 45s }]`)
  const { stdout } = await runCli(['run', file, '--users', '20', '--explain'], {
    dataDir,
    env: { STAMPEDE_ITERATIONS: '70' },
  })
  expect(stdout).toContain('20 users, a visit takes about 45 s, about 1,600 visits per hour.')
  expect(stdout).toContain('users: 20\n  iterations: 70')
})

test('--users sets the users of a script, whose time unit is kept', async () => {
  const dataDir = folder()
  const file = join(dataDir, 'a.js')
  const scenario = { executor: 'constant-arrival-rate', rate: 1, timeUnit: '1h', duration: '2h', preAllocatedVUs: 1 }
  writeFileSync(
    file,
    `export const options = { scenarios: { a: ${JSON.stringify(scenario)} } }\nexport default () => {}`,
  )
  const explained = async (...flags: string[]) =>
    (await runCli(['run', file, '--explain', ...flags], { dataDir })).stdout
  expect(await explained()).toContain('rate: 1/h')
  expect(await explained('--users', '3', '-i', '6')).toContain('users: 3\n  iterations: 6')
})
