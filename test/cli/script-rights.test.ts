import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { folderWith } from '../support/script-project.ts'

test('a script has its folder while it is first read, and the network later, but never both', async () => {
  const folder = folderWith({
    'a.js': `const { permission } = Function('return process')()
      const rights = () => 'folder ' + permission.has('fs.read', __ENV.FILE) + ', network ' + permission.has('net')
      console.log('init: ' + rights())
      export const setup = () => console.log('setup: ' + rights())
      export default () => console.log('run: ' + rights())`,
  })
  const file = join(folder, 'a.js')
  const { stderr } = await runCli(['run', file, '-e', `FILE=${file}`], { dataDir: folder })
  expect(stderr).toContain('init: folder true, network false')
  expect(stderr).toContain('setup: folder false, network true')
  expect(stderr).toContain('run: folder false, network true')
  expect(stderr).not.toContain('folder true, network true')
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
