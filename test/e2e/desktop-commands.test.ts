import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { CONVERTED_LOG, writeConvertedScript } from '../support/converted-script.ts'
import { temporaryFolder } from '../support/folder.ts'
import { startRedis } from '../support/redis.ts'
import { until } from '../support/until.ts'
import { ELECTRON } from '../support/electron.ts'
import { desktopTest as test, PRODUCT } from './host.ts'

/** Starts the program of the desktop app as the AppImage does, on a machine without a display. */
function startApp(...args: string[]) {
  const dataDir = mkdtempSync(join(tmpdir(), 'stampede-e2e-'))
  const env = { ...process.env, DISPLAY: '', WAYLAND_DISPLAY: '', STAMPEDE_DATA_DIR: dataDir }
  const child = spawn(ELECTRON!.binary, ['--no-sandbox', '.', ...args], { cwd: PRODUCT, env })
  const exitCode = once(child, 'close').then(([code]) => code as number)
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)))
  onTestFinished(async () => {
    child.kill()
    await exitCode
    rmSync(dataDir, { recursive: true })
  })
  return { child, exitCode, output: () => output }
}

test.runIf(process.platform !== 'win32')(
  'the app runs as a worker without a display, and leaves on SIGTERM',
  async () => {
    const redis = await startRedis()
    onTestFinished(() => redis.stop())
    const { child, exitCode, output } = startApp('worker', '--name', 'from-app', '--redis', redis.url)
    await until('the worker has joined', async () => output().includes('from-app') || child.exitCode !== null)
    expect(output()).toContain('from-app')
    child.kill('SIGTERM')
    expect(await exitCode).toBe(0)
  },
)

test('a command reads the input of the app', async () => {
  const { child, exitCode, output } = startApp('import', '-')
  child.stdin.end('curl http://127.0.0.1:9/piped')
  expect(await exitCode).toBe(0)
  expect(output()).toContain('url: http://127.0.0.1:9/piped')
})

test('the app runs a script with an enum, a namespace and parameter properties', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const { exitCode, output } = startApp('run', writeConvertedScript(folder.path))
  expect(await exitCode).toBe(0)
  expect(output()).toContain(CONVERTED_LOG)
})

test('a mistyped command ends the app with the error and exit code of the command line', async () => {
  const { exitCode, output } = startApp('wroker')
  expect(await exitCode).toBe(2)
  expect(output()).toContain('wroker')
})
