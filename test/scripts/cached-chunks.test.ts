import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { splitModule } from '../../scripts/cached-chunks.ts'
import { temporaryFolder } from '../support/folder.ts'

const LOADER = new URL('../../src/main/system/code-cache.ts', import.meta.url).href

const MODULE = `import { a as one } from "./other.mjs";
import path, { basename as nameOf } from "node:path";
var text = "import.meta, import(x) and é stay";
async function describe() {
  const { b } = await import("./other.mjs");
  return [one, b, nameOf(import.meta.url), path.extname("x.y"), text, this === undefined];
}
export { describe as d, text };
`

test.each([
  ['with', (folder) => ({ NODE_COMPILE_CACHE: join(folder, 'cache') })],
  ['without', () => ({})],
])('a split module behaves like the original %s a cache', (_, envOf) => {
  const folder = temporaryFolder()
  onTestFinished(() => folder.remove())
  const { module, script } = splitModule(MODULE, 'part.cjs', LOADER)
  const main = 'import { d, text } from "./part.mjs"; console.log(JSON.stringify([await d(), text.length]))'
  const files = { 'part.mjs': module, 'part.cjs': script, 'other.mjs': 'export const a = 1, b = 2', 'main.mjs': main }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text)
  for (const launch of ['first', 'second']) {
    const output = execFileSync(process.execPath, [join(folder.path, 'main.mjs')], { env: envOf(folder.path) })
    expect(JSON.parse(String(output)), launch).toEqual([
      [1, 2, 'part.mjs', '.y', 'import.meta, import(x) and é stay', true],
      33,
    ])
  }
})

test('a module that changes an exported variable is refused', () => {
  const split = (code) => () => splitModule(code, 'part.cjs', LOADER)
  expect(split('var n = 0; function add() { n++ }\nexport { n, add };')).toThrow('changes exported variables: n')
  expect(split('var n = 0; function add(n) { n++ }\nexport { n, add };')).not.toThrow()
  expect(split('var Mode; (function (m) {})(Mode || (Mode = {}))\nexport { Mode };')).not.toThrow()
})
