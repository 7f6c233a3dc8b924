import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { selfTest } from '../../src/main/cli/commands/self-test.ts'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'

function emptyFolder(): string {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  return folder.path
}

test('the self-test passes without other programs, ignores the settings of the user and leaves no files', async () => {
  const folder = emptyFolder()
  const settings = { STAMPEDE_REDIS_URL: 'not an address', STAMPEDE_TARGET: 'not a URL', K6_VUS: 'many' }
  const env = { ...settings, PATH: '', TMPDIR: folder, NODE_DISABLE_COMPILE_CACHE: '1' }
  const { code, stdout } = await runCli(['doctor', '--self-test', '--json'], { dataDir: folder, env })
  const parts = ['plain run', 'TLS', 'TypeScript', 'store', 'report']
  expect(JSON.parse(stdout).checks, stdout).toMatchObject(parts.map((name) => ({ name, ok: true })))
  expect(code).toBe(0)
  expect(readdirSync(folder)).toEqual([])
}, 120_000)

test('the self-test names the parts that fail, also if their commands report success', async () => {
  const broken = join(emptyFolder(), 'cli.mjs')
  writeFileSync(broken, `if (process.argv[3] === 'script.ts') { console.error('No types.'); process.exitCode = 7 }`)
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  expect(await selfTest({}, pathToFileURL(broken))).toBe(3)
  const output = write.mock.calls.map(([text]) => text).join('')
  expect(output).toMatch(/✕ plain run +The server received 0 requests instead of 5/)
  expect(output).toMatch(/✕ TypeScript +"stampede run" ended with exit code 7\.\n +No types\./)
  expect(output).toContain('The self-test failed: plain run, TLS, TypeScript, store, report')
})
