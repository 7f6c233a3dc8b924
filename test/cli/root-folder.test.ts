import { writeFileSync } from 'node:fs'
import { join, parse } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCli } from '../support/cli.ts'
import { temporaryFolder } from '../support/folder.ts'
import { foldersOf, readScriptFile } from '../../src/main/script/load/script-folders.ts'

test('a script that is started in the root folder runs, and reads its files', async () => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const script = join(folder.path, 'a.js')
  writeFileSync(join(folder.path, 'name.txt'), 'from the file')
  writeFileSync(script, `const name = open('./name.txt'); export default function () { console.log(name) }`)
  const options = { dataDir: folder.path, cwd: parse(script).root }
  expect(await runCli(['run', script], options)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('from the file'),
  })
})

test.skipIf(process.platform === 'win32')('starting in / does not let a script read outside of its own folder', () => {
  const { folders } = foldersOf('/tests/a.js', '/')
  expect(() => readScriptFile(folders, 'other/a.txt')).toThrow("outside of the script's project")
})
