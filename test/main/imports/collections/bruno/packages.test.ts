import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { LoadedModules } from '../../../../../src/main/engine/code/loaded-modules.ts'
import { BoundedFiles } from '../../../../../src/main/imports/collections/bounded-files.ts'
import { BrunoPackages } from '../../../../../src/main/imports/collections/bruno/packages.ts'
import { diskTree } from '../../../../../src/main/imports/collections/disk-tree.ts'
import { packageModule } from '../../../../../src/shared/task/bruno-plan.ts'
import { moduleCode } from '../../../../../src/shared/task/code.ts'
import { temporaryFolder } from '../../../../support/folder.ts'

/** What the package exports, or why it cannot be used. The collection is the folder `c` of a repository. */
function required(name: string, files: Record<string, string>, links: Record<string, string> = {}): unknown {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const at = (path: string): string => {
    mkdirSync(dirname(join(folder.path, 'repository', path)), { recursive: true })
    return join(folder.path, 'repository', path)
  }
  for (const [path, text] of Object.entries({ '.git/HEAD': '', 'c/bruno.json': '', ...files }))
    writeFileSync(at(path), text)
  for (const [path, target] of Object.entries(links)) symlinkSync(at(target), at(path), 'junction')
  const packages = new BrunoPackages(new BoundedFiles(diskTree(at('c'))).from('c'))
  const why = packages.add(name)
  const modules = new LoadedModules(moduleCode({ code: packages }), { console, env: {} })
  return why ?? modules.require(`./${packageModule(name)}`)
}

test('packages are found as by Node: by exports, nested, and higher up in the repository', () => {
  const exports = { './parts/*': { import: './no.mjs', require: './lib/*.js' } }
  const files = {
    'c/node_modules/@shop/a/package.json': JSON.stringify({ exports }),
    'c/node_modules/@shop/a/lib/x.js':
      "module.exports = [require('b'), require('top'), require('../n'), typeof require('crypto')]",
    'c/node_modules/@shop/a/n.json': '4',
    'c/node_modules/@shop/a/node_modules/b/index.js': "module.exports = 'nested'",
    'c/node_modules/b/index.js': "module.exports = 'outer'",
    'node_modules/top/index.js': "module.exports = require('./more')",
    'node_modules/top/more/index.js': "module.exports = 'top'",
  }
  expect(required('@shop/a/parts/x', files)).toEqual(['nested', 'top', 4, 'object'])
})

test.each([
  [{}, /not in node_modules/],
  [{ 'index.js': "const fs = require('fs')" }, /needs fs/],
  [{ 'index.js': "const key = require('../../key.json')", '../../key.json': '1' }, /needs \.\.\/\.\.\/key\.json/],
  [{ 'index.js': 'export default 1', 'package.json': '{"type":"module"}' }, /not CommonJS/],
])('says why a package cannot be used: %j', (files, why) => {
  const inPackage = Object.entries(files).map(([path, text]) => [`c/node_modules/a/${path}`, text])
  expect(required('a', Object.fromEntries(inPackage))).toMatch(why)
})

test('a link is followed only within the repository', () => {
  const files = { 'own/index.js': 'module.exports = 1', '../other/index.js': 'module.exports = 2' }
  expect(required('a', files, { 'c/node_modules/a': 'own' })).toBe(1)
  expect(required('a', files, { 'c/node_modules/a': '../other' })).toMatch(/not in node_modules/)
})
