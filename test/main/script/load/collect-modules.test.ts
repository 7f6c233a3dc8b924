import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { collectModules } from '../../../../src/main/script/load/collect-modules.ts'
import { RemoteModules } from '../../../../src/main/script/load/remote-modules.ts'
import { compileSpec } from '../../../../src/main/script/load/compile-spec.ts'
import { foldersOf, readScriptFile } from '../../../../src/main/script/load/script-folders.ts'

function folderWith(files: Record<string, string>): string {
  const place = mkdtempSync(join(tmpdir(), 'stampede-script-'))
  const folder = join(place, 'scripts')
  onTestFinished(() => rmSync(place, { recursive: true, force: true }))
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

/** A fake `fetch` that returns the texts by URL, and lists what was loaded. */
function webWith(texts: Record<string, string>) {
  const loaded: string[] = []
  const get = async (url: string | URL | Request): Promise<Response> => {
    loaded.push(String(url))
    const text = texts[String(url)]
    if (text === undefined) throw new TypeError('fetch failed', { cause: new Error('getaddrinfo ENOTFOUND') })
    return new Response(text, { headers: { 'content-type': text.startsWith('<') ? 'text/html' : 'text/javascript' } })
  }
  return { loaded, get: get as typeof fetch }
}

async function collect(files: Record<string, string>, web = webWith({}), current = '.') {
  const folder = folderWith(files)
  const { folders, file } = foldersOf(join(folder, Object.keys(files)[0]!), join(folder, current))
  return collectModules(file, folders, new RemoteModules(join(folder, 'modules'), web.get))
}

describe('reading a script', () => {
  test('includes its imports from files, as ES modules, CommonJS, TypeScript and JSON', async () => {
    const files = {
      'a.js': `import { b } from './lib/b.ts'
const c = require('./lib/c.js')
const d = require('./d.json')
export default function () { return b + c + d.e }`,
      'lib/b.ts': "import http from 'k6/http'\nimport '../a2.js'\nexport const b: number = 1",
      'lib/c.js': 'module.exports = 2',
      'd.json': '{ "e": 3 }',
      'a2.js': '',
    }
    const { modules, script } = await collect(files)
    expect(modules).toEqual(files)
    expect(script.modules.at(-1)).toMatchObject({ file: 'a.js' })
    expect(compileSpec({ file: 'a.js', modules })).toEqual(script)
  })

  test('loads modules from the web once, with those that they import', async () => {
    const web = webWith({
      'https://cdn.test/a/index.js': "export { b } from './b.js'",
      'https://cdn.test/a/b.js': 'export const b = 1',
    })
    const folder = folderWith({ 'a.js': "import { b } from 'https://cdn.test/a/index.js'\nexport default () => b" })
    const read = async () =>
      collectModules('a.js', foldersOf(join(folder, 'a.js'), folder).folders, new RemoteModules(folder, web.get))
    expect(Object.keys((await read()).modules)).toEqual([
      'a.js',
      'https://cdn.test/a/index.js',
      'https://cdn.test/a/b.js',
    ])
    await read()
    expect(web.loaded).toHaveLength(2)
    expect(readdirSync(folder)).toHaveLength(3)
  })

  test.each([
    ['without network', 'https://gone.test/x.js', 'https://gone.test/x.js cannot be loaded: getaddrinfo ENOTFOUND'],
    ['a web page', 'https://cdn.test/page', 'https://cdn.test/page is a web page, not a module.'],
    ['http', 'http://cdn.test/x.js', 'is not loaded, because it is not sent over https'],
    ['a package', 'lodash', 'There is no module lodash.'],
    ['a missing extension', './b', 'There is no file b. Add the extension .js.'],
    ['a file outside', '../../b.js', "outside of the script's project"],
  ])('names the line of an import that cannot be loaded: %s', async (_, specifier, message) => {
    const files = { 'a.js': `\nimport x from '${specifier}'`, 'b.js': '' }
    await expect(collect(files, webWith({ 'https://cdn.test/page': '<html>' }))).rejects.toMatchObject({
      code: 'bad-input',
      problems: [{ path: 'a.js:2', message: expect.stringContaining(message) }],
    })
  })
})

describe('the files of a script', () => {
  test('have paths relative to the current folder, or to the folder of a script outside it', () => {
    const folder = folderWith({ 'shop/load/a.js': '', 'shop/users.csv': 'x', 'other/b.csv': '' })
    const inside = foldersOf('load/a.js', join(folder, 'shop'))
    expect(inside.file).toBe('load/a.js')
    expect(readScriptFile(inside.folders, 'users.csv').toString()).toBe('x')
    expect(() => readScriptFile(inside.folders, '../other/b.csv')).toThrow('outside')
    const elsewhere = foldersOf('../shop/load/a.js', join(folder, 'other'))
    expect(elsewhere.file).toBe('a.js')
    expect(readScriptFile(elsewhere.folders, '../../other/b.csv').toString()).toBe('')
    expect(() => readScriptFile(elsewhere.folders, '../../users.csv')).toThrow('outside')
  })
})

test.each([
  ['link/load/a.js', 'shop'],
  ['shop/load/a.js', 'link'],
  ['inner/a.js', 'shop'],
])('the script %s is in the current folder %s, although one of them is linked', (script, current) => {
  const folder = folderWith({ 'shop/load/a.js': '', 'shop/users.csv': 'x', 'other.csv': '' })
  symlinkSync(join(folder, 'shop'), join(folder, 'link'), 'junction')
  symlinkSync(join(folder, 'shop/load'), join(folder, 'inner'), 'junction')
  const { folders, file } = foldersOf(join(folder, script), join(folder, current))
  expect(file).toBe('load/a.js')
  expect(readScriptFile(folders, 'users.csv').toString()).toBe('x')
  expect(() => readScriptFile(folders, '../other.csv')).toThrow('outside')
})

test('a script in the root folder cannot read the files of processes', () => {
  expect(() => readScriptFile(foldersOf('a.js', '/').folders, 'proc/self/status')).toThrow('operating system')
})
