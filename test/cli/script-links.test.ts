import { symlinkSync, writeFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { folderWith } from '../support/script-project.ts'

// `open()` is checked within the restricted process, which can see less of the disk.

function run(code: string) {
  const folder = folderWith({ 'out/a.js': `exports.a = 'hunter2'`, 'shop/.git/HEAD': '', 'shop/real/a.txt': 'own' })
  const links = { 'shop/out': '../out', 'shop/none': '../out/none', 'shop/own': 'real', linked: 'shop' }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(folder, name))
  writeFileSync(join(folder, 'shop/test.js'), `${code}; export default () => console.log('read', a)`)
  return runCli(['run', join(folder, 'linked/test.js')], { dataDir: join(folder, 'data'), cwd: parse(folder).root })
}

test.each([
  `const a = open('./out/a.js')`,
  `const a = open('./none')`,
  `import { a } from './out/a.js'`,
  `const { a } = require('./o' + 'ut/a.js')`,
])('a link does not lead out of the project: %s', async (code) => {
  const { code: exitCode, stdout, stderr } = await run(code)
  expect(stderr).toContain('leads through a link to a place outside')
  expect(stdout + stderr).not.toContain('hunter2')
  expect(exitCode).not.toBe(0)
})

test('links within the project work, also if the project is reached through one', async () => {
  expect(await run(`const a = open('./own/a.txt')`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('read own'),
  })
})
