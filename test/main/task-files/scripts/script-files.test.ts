import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { keepLocalParts, requireFiles } from '../../../../src/main/task-files/scripts/local-scripts.ts'
import {
  bundleOf,
  fieldsOfFiles,
  filesOfBundle,
  readBundle,
} from '../../../../src/main/task-files/scripts/script-files.ts'
import { foldersOf, readScriptFile } from '../../../../src/main/script/load/script-folders.ts'
import { fileReader } from '../../../../src/main/script/load/script-program.ts'
import { folderWith } from '../../../support/script-project.ts'

test('a script with large files is refused by a process that has not read it', () => {
  const files = { 'a.bin': new Uint8Array(6 * 2 ** 20 + 1) }
  const script = { file: 'a.js', modules: { 'a.js': '' }, ...fieldsOfFiles(files) }
  expect(() => requireFiles({ script })).toThrow('more than 6 MiB')
  keepLocalParts(script, { env: {}, project: null, files })
  expect(() => requireFiles({ script })).not.toThrow()
  expect(() => fileReader(script)).toThrow('more than 6 MiB')
})

test('the bundle of these files has the hash and the size in the task, and gives every file back', () => {
  const many = Array.from({ length: 1001 }, (_, i) => [`${i}.txt`, Buffer.from(`["x",${i}]`)])
  const files = Object.fromEntries([['数据/a",1]\\.bin', Buffer.from([0, 255])], ['empty', Buffer.alloc(0)], ...many])
  const { hash, bytes } = bundleOf(fieldsOfFiles(files))!
  const bundle = Buffer.concat([readBundle(files, 0, 7), readBundle(files, 7, 9000), readBundle(files, 9007, bytes)])
  expect([createHash('sha256').update(bundle).digest('hex'), bundle.length]).toEqual([hash, bytes])
  expect(filesOfBundle(bundle)).toEqual(files)
})

test('a file beyond the limit of all files is refused', () => {
  const { folders } = foldersOf('a.js', folderWith({ 'a.txt': 'abc' }))
  expect(() => readScriptFile(folders, 'a.txt', 2)).toThrow('larger than 200 MiB')
})
