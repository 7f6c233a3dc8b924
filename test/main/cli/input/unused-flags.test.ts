import type { Command } from 'commander'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { UNUSED_FLAGS } from '../../../../src/main/cli/input/unused-flags.ts'
import { buildProgram } from '../../../../src/main/cli/program.ts'
import { runCommand } from '../../../support/command.ts'
import { temporaryFolder } from '../../../support/folder.ts'

const folder = temporaryFolder()
afterAll(() => folder.remove())
beforeEach(() => void vi.stubEnv('STAMPEDE_DATA_DIR', folder.path).stubEnv('STAMPEDE_REDIS_URL', ''))
afterEach(() => void vi.unstubAllEnvs().restoreAllMocks())

const newProgram = (): Command => buildProgram({} as never, () => undefined)

function commandOf(parent: Command, [name, ...rest]: string[]): Command {
  const command = parent.commands.find((one) => one.name() === name)
  return command === undefined ? parent : commandOf(command, rest)
}

/** What a command line prints before its command is executed. */
async function warningsOf(line: string): Promise<string[]> {
  const [program, words] = [newProgram(), line.split(' ')]
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  commandOf(program, words).action(() => undefined)
  await program.parseAsync(words, { from: 'user' })
  return write.mock.calls.map(([text]) => String(text))
}

test('the table names only flags that its commands have', () => {
  const program = newProgram()
  for (const { commands, flags, why } of UNUSED_FLAGS)
    for (const name of commands) {
      const known = commandOf(program, name.split(' ')).options.map(({ long }) => long)
      const named = [...flags, ...(why.text.match(/--[\w-]+/g) ?? [])].filter((flag) => !known.includes(flag))
      expect(named, name).toEqual([])
    }
})

test.each([
  ['capacity a -z 1s -n 5 -o a.html --no-summary=true --no-setup', ['--duration, --iterations', '--no-summary']],
  ['run a -d 1s -o a.html --no-summary', []],
  ['try a.js --no-thresholds --no-setup', ['--no-thresholds']],
  ['demo -e A=1', []],
  ['demo --bottleneck -e A=1', ['--env']],
  ['run a --local --workers 2 --namespace n', ['--workers, --namespace']],
  ['run a --workers-timeout 1s --csv-columns a', ['--csv-columns', '--workers-timeout']],
  ['run a --workers-timeout 1s --no-local-load --threads 2', ['--threads']],
  ['task list --json --namespace n', ['--namespace']],
  ['task list --namespace n --redis r', []],
  ['task delete a --json', ['--json']],
  ['drain a --json --timeout 1s', []],
  ['nodes --timeout 1s', ['--timeout']],
  ['worker --priority 9 --max-rate 5', ['--priority']],
  ['worker --priority 9 --may-lead', []],
  ['sentinel --name a --allow-scripts', ['--allow-scripts']],
  ['history a', []],
  ['history a --limit 5', ['--limit']],
  ['history --limit 5', []],
  ['import a -k --password-env P --csv a', ['--password-env']],
  ['import a --correlate --try', ['--try']],
  ['import a -k --correlate --csv a', ['--csv']],
  ['doctor --self-test --json --redis r', ['--redis']],
])('%s warns of %j', async (line, flags) => {
  expect((await warningsOf(line)).map((text) => text.split(': ')[1])).toEqual(flags)
})

test('a variable causes no warning, but can give a flag its effect', async () => {
  vi.stubEnv('STAMPEDE_DURATION', '5s').stubEnv('STAMPEDE_WORKERS', '2').stubEnv('STAMPEDE_REDIS_URL', 'r')
  expect(await warningsOf('capacity a --workers-timeout 1s --namespace n')).toEqual([])
})

test('the warning is translated', async () => {
  expect(await warningsOf('run a --csv-columns a --lang zh-CN')).toEqual([
    'warning: --csv-columns: 没有 --csv 时不起作用。\n',
  ])
})

test.each([
  ['capacity', '--warmup', false],
  ['run', '--warmup', true],
  ['task stop', '--json', false],
  ['worker', '--priority', true],
])('the help of %s lists %s: %s', (name, flag, isListed) => {
  expect(commandOf(newProgram(), name.split(' ')).helpInformation().includes(flag)).toBe(isListed)
})

test('import names the flags that the format of its file does not use', async () => {
  const args = ['import', '-', '--csv', 'a.csv', '--no-think-time', '--server', 'http://127.0.0.2']
  const { stderr, code } = await runCommand(args, { dataDir: folder.path, input: 'curl http://127.0.0.1/' })
  expect(stderr).toContain('warning: --csv, --no-think-time: No effect on a file of this format.')
  expect(code).toBe(0)
})

test.each([
  ['csv', true],
  ['md', false],
])('a report as %s warns of --baseline: %s', async (format, warns) => {
  const args = ['report', 'a.json', '--baseline', 'b.json', '--format', format]
  const { stderr } = await runCommand(args, { dataDir: folder.path })
  expect(stderr.includes('warning: --baseline: No effect')).toBe(warns)
})

test('--priority 0 does not keep a run without a cluster from starting', async () => {
  const args = ['demo', '-c', '1', '-n', '1', '--priority', '0', '--json']
  const { stdout, stderr } = await runCommand(args, { dataDir: folder.path })
  expect(stderr).toContain('warning: --priority: No effect')
  expect(JSON.parse(stdout)).toMatchObject({ ledger: { completed: 1 } })
})
