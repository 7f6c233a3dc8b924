import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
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

describe('links', () => {
  function linked(links: Record<string, string>) {
    const files = ['.ssh/key', 'outside/a.js', 'shop/.git/HEAD', 'shop/load/a.js', 'shop/..2027/users.csv', 'a.js']
    const home = folderWith(Object.fromEntries(files.map((file) => [file, `in ${file}`])))
    for (const [name, target] of Object.entries(links)) symlinkSync(target, join(home, name))
    return (script: string, file: string): string =>
      readScriptFile(foldersOf(script, home, home).folders, file).toString()
  }

  test.each([
    ['to a file', { 'shop/x': '../outside/a.js' }, 'shop/x'],
    ['to a folder', { 'shop/x': '../outside' }, 'shop/x/a.js'],
    ['to a missing file', { 'shop/x': '../outside/none' }, 'shop/x'],
    ['to a missing folder', { 'shop/x': '../none' }, 'shop/x/a.js'],
    ['by way of another', { 'shop/x': 'y/../outside/a.js', 'shop/y': '.' }, 'shop/x'],
    ['in a loop', { 'shop/x': 'x' }, 'shop/x'],
  ])('do not lead out of the project: %s', (_, links, file) => {
    expect(() => linked(links)('shop/load/a.js', file)).toThrow('leads through a link to a place outside')
  })

  test('do not lead a script in the home folder to the settings there', () => {
    expect(() => linked({ keys: '.ssh' })('a.js', 'keys/key')).toThrow('belongs to the settings')
  })

  test('work within the project, as in a ConfigMap of Kubernetes', () => {
    const read = linked({ 'shop/..data': '..2027', 'shop/users.csv': '..data/users.csv', 'shop/x': 'none' })
    expect(read('shop/load/a.js', 'shop/users.csv')).toBe('in shop/..2027/users.csv')
    expect(() => read('shop/load/a.js', 'shop/x')).toThrow('There is no file')
  })

  test('may lead to the script that the user names', () => {
    expect(linked({ 'shop/b.js': '../outside/a.js' })('shop/b.js', 'shop/b.js')).toBe('in outside/a.js')
  })
})
