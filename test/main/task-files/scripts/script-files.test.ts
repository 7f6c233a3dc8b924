import { expect, test } from 'vitest'
import { keepLocalParts, requireFiles } from '../../../../src/main/task-files/scripts/local-scripts.ts'
import { fieldsOfFiles } from '../../../../src/main/task-files/scripts/script-files.ts'
import { foldersOf, readScriptFile } from '../../../../src/main/script/load/script-folders.ts'
import { fileReader } from '../../../../src/main/script/load/script-program.ts'
import { folderWith } from '../../../support/script-project.ts'

test('a script with large files is refused by a cluster, and by a process that has not read it', () => {
  const files = { 'a.bin': new Uint8Array(6 * 2 ** 20 + 1) }
  const script = { file: 'a.js', modules: { 'a.js': '' }, ...fieldsOfFiles(files) }
  expect(() => requireFiles({ script }, false)).toThrow('more than 6 MiB')
  keepLocalParts(script, { env: {}, project: null, files })
  expect(() => requireFiles({ script }, false)).not.toThrow()
  expect(() => requireFiles({ script }, true)).toThrow('more than 6 MiB')
  expect(() => fileReader(script)).toThrow('more than 6 MiB')
})

test('a file beyond the limit of all files is refused', () => {
  const { folders } = foldersOf('a.js', folderWith({ 'a.txt': 'abc' }))
  expect(() => readScriptFile(folders, 'a.txt', 2)).toThrow('larger than 200 MiB')
})
