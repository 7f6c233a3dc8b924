import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { folderWith } from '../support/script-project.ts'

test('the process that first reads a script has no network, and that of its run has', async () => {
  const folder = folderWith({
    'a.js': `const hasNetwork = Function('return process')().permission.has('net')
      console.log('init: ' + hasNetwork)
      export default () => console.log('run: ' + hasNetwork)`,
  })
  const { stderr } = await runCli(['run', join(folder, 'a.js'), '--allow-saturated'], { dataDir: folder })
  expect(stderr).toMatch(/init: false[^]*run: true/)
})

test.each([
  [[], 0],
  [['--allow-ffi'], 1],
])('with the further flags %j, preparing for untrusted code ends with %i', (flags, status) => {
  const root = join(import.meta.dirname, '../..')
  const code = `(await import('./src/main/system/foreign-code.ts')).prepareForForeignCode()`
  const args = ['--permission', `--allow-fs-read=${root}`, '--no-addons', ...flags, '--input-type=module', '-e', code]
  const ended = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  expect([ended.status, ended.stderr.includes('too many permissions')]).toEqual([status, status === 1])
})
