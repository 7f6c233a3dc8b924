import { join } from 'node:path'
import { expect, test } from 'vitest'
import { projectOf } from '../../../../src/main/script/load/project-folder.ts'
import { foldersOf, readScriptFile, RefusedRead } from '../../../../src/main/script/load/script-folders.ts'
import { folderWith } from '../../../support/script-project.ts'

test.each([
  ['a/b/c/d', ['a/.git/HEAD', 'a/b/package.json'], 'a'],
  ['a/b', ['a/b/.git'], 'a/b'],
  ['a/b/c/d', ['a/package.json', 'a/b/c/package.json'], 'a'],
  ['a/b/c', [], 'a/b'],
  ['a', ['.git/HEAD', 'package.json'], 'a'],
  ['Downloads/a', ['Downloads/a/a.js'], 'Downloads/a'],
  ['.', ['.git/HEAD'], null],
])('the project of a script in ~/%s, with the files %j, is %s', (folder, files, project) => {
  const home = folderWith(Object.fromEntries(files.map((file) => [file, ''])))
  expect(projectOf(join(home, folder), home)).toBe(project && join(home, project))
})

test('a script never gets the whole home folder', () => {
  const home = folderWith({ '.ssh/key': '', 'data/users.csv': 'ada', 'load/a.js': '' })
  const read = (script: string, file: string): string =>
    readScriptFile(foldersOf(script, home, home).folders, file).toString()
  expect(() => read('load/a.js', 'data/users.csv')).toThrow(RefusedRead)
  expect(() => read('a.js', '.ssh/key')).toThrow(RefusedRead)
  expect(read('a.js', 'data/users.csv')).toBe('ada')
})
