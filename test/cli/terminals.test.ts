import { spawn } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { holdRefusingPort } from '../support/refusing-port.ts'
import { screenAfter } from '../support/screen.ts'

const CLI = fileURLToPath(new URL('../../out/main/cli.js', import.meta.url))
const folder = temporaryFolder()
const dataDir = join(folder.path, 'data')
const target = await holdRefusingPort()
const env = { ...process.env, NODE: process.execPath, CLI, TARGET: target.url, TERM: 'xterm' }
afterAll(async () => {
  await target.release()
  folder.remove()
})

let folders = 0
/** The tests run at the same time, so each has its own copy of the stored run. */
function copyOfData(): string {
  const copy = join(folder.path, `copy-${++folders}`)
  cpSync(dataDir, copy, { recursive: true })
  return copy
}

/** Runs a line in bash, where `stampede` is the built command line. The output ends with the exit codes of the pipe. */
function shell(line: string): Promise<{ stdout: string; stderr: string }> {
  const child = spawn(
    'bash',
    ['--norc', '-c', `stampede() { "$NODE" "$CLI" "$@"; }; ${line}; echo "exits: \${PIPESTATUS[*]}"`],
    { env: { ...env, STAMPEDE_DATA_DIR: copyOfData() } },
  )
  let [stdout, stderr] = ['', '']
  child.stdout.on('data', (chunk) => (stdout += chunk))
  child.stderr.on('data', (chunk) => (stderr += chunk))
  return new Promise((resolve) => void child.once('close', () => resolve({ stdout, stderr })))
}

/** A demo run that passes even on a busy machine. */
const DEMO = "demo -r 20 --threshold 'errors<100%'"

beforeAll(async () => {
  await runCli(['demo', '-r', '20', '-d', '1s', '-Q'], { dataDir })
})

test.concurrent.each([
  '--help',
  'run --help',
  'history',
  'history --json',
  'report demo',
  'report demo --format csv',
  'task list',
  'task show demo',
  'doctor',
  'compare demo demo',
  `${DEMO} -d 3s -Q --ndjson`,
  `${DEMO} -d 1s -Q --json`,
  'run "$TARGET" --explain',
])('stampede %s ends quietly when the reader of its output has closed the pipe', async (command) => {
  expect(await shell(`stampede ${command} | true`)).toEqual({
    stdout: 'exits: 0 0\n',
    stderr: expect.not.stringMatching(/EPIPE| {2}at /),
  })
})

test.concurrent('a run also ends normally when the reader of stderr has closed the pipe', async () => {
  expect(await shell(`stampede ${DEMO} -d 6s --json 2> >(true) | tail -c 2`)).toEqual({
    stdout: '}\nexits: 0 0\n',
    stderr: '',
  })
})

test.concurrent('a full disk is reported in one sentence', async () => {
  expect(await shell('stampede history --json >/dev/full')).toEqual({
    stdout: 'exits: 1\n',
    stderr: expect.stringMatching(/^Standard output cannot be written: .*ENOSPC.*\n$/),
  })
})

test.concurrent('a report that does not fit on the disk is not an internal error', async () => {
  const result = join(folder.path, 'full-disk.json')
  const { stdout, stderr } = await shell(
    `stampede run $TARGET -c 1 -n 1 -Q -o json=${result} >/dev/null 2>&1; stampede report ${result} -o /dev/full`,
  )
  expect(stdout).toMatch(/exits: 2\n$/)
  expect(stderr).toMatch(/^\/dev\/full cannot be written: ENOSPC.*Free some space/)
})

test.concurrent('Ctrl-C in the live view ends with the summary, also where signals cannot be handled', async () => {
  // Simulates Windows, where process.kill ends a process at once.
  writeFileSync(
    join(folder.path, 'abrupt.mjs'),
    "const kill = process.kill.bind(process)\nprocess.kill = (pid, signal) => kill(pid, signal === 'SIGINT' ? 'SIGKILL' : signal)\n",
  )
  const child = spawn(
    'script',
    [
      '-qec',
      `"${process.execPath}" --import "${join(folder.path, 'abrupt.mjs')}" "${CLI}" demo -r 20 -d 5m --lang en`,
      '/dev/null',
    ],
    { env: { ...env, STAMPEDE_DATA_DIR: copyOfData() } },
  )
  let screen = ''
  let pressed = false
  child.stdout.on('data', (chunk) => {
    screen += chunk
    if (pressed || !/00:(?!00)\d\d/.test(screen)) return
    pressed = true
    child.stdin.write('\x03')
  })
  expect(await new Promise((resolve) => child.once('close', resolve))).toBe(130)
  expect(screen).toContain('\x1b[?25h')
  expect(screen.slice(screen.indexOf('\x1b[?25h'))).toMatch(/p99/)
})

test.concurrent('a dumb terminal gets no escape sequences', async () => {
  const { stdout } = await shell(`TERM=dumb script -qec "\\"$NODE\\" \\"$CLI\\" ${DEMO} -d 1s" /dev/null </dev/null`)
  expect(stdout).toContain('PASSED')
  expect(stdout).not.toContain('\x1b')
})

test.concurrent('a run in the background of a terminal is not suspended', async () => {
  const line = `timeout -s KILL 60 \\"$NODE\\" \\"$CLI\\" ${DEMO} -d 1s; echo ended`
  const { stdout } = await shell(`script -qec "${line}" /dev/null </dev/null`)
  expect(stdout).toContain('PASSED')
  expect(stdout).not.toContain('q stop')
})

test.concurrent('the log of a script and the lines of --ndjson stay on the screen, and the live view does not', async () => {
  const script = join(folder.path, 'logs.js')
  writeFileSync(
    script,
    "import { sleep } from 'k6'\nexport default () => { console.log(`line ${__ITER}`); sleep(0.4) }",
  )
  const { stdout } = await shell(
    `script -qec "\\"$NODE\\" \\"$CLI\\" run ${script} -u 1 -i 4 --ndjson" /dev/null </dev/null`,
  )
  const screen = await screenAfter(stdout)
  expect(screen.match(/line \d/g)).toEqual(['line 0', 'line 1', 'line 2', 'line 3'])
  expect(screen).toMatch(/^\{"atMs":1000/m)
  expect(screen).not.toContain('SCRIPT logs.js')
})

test.concurrent('a deleted working directory is not an internal error', async () => {
  const gone = join(folder.path, 'gone')
  expect(await shell(`mkdir ${gone}; cd ${gone}; rmdir ${gone}; stampede run $TARGET -n 1`)).toEqual({
    stdout: 'exits: 3\n',
    stderr: 'The current folder does not exist any more. Change to another one.\n',
  })
})
