import { expect, test } from 'vitest'
import { createProgram } from '../../../../src/main/script/api/program.ts'
import { compileSpec } from '../../../../src/main/script/load/compile-spec.ts'
import { ScriptedHost } from '../api/scripted-host.ts'

const LIBRARY = {
  'a.js': 'export const API = 1',
  'b.js': 'export const API = 2',
  'all.js': `export * from './a.js'; export * from './b.js'`,
  'loop.js': `export { x } from './loop.js'`,
  'open.js': `export * from 'k6'`,
  'again.js': `export { sleep } from './open.js'`,
}
const compile = (text: string, file = 'test.js') => compileSpec({ file, modules: { ...LIBRARY, [file]: text } })

test.each([
  [`import { APi } from './a.js'; APi`, ['a.js does not export APi.'], []],
  [`import { APi } from './a.js'`, [], ['a.js does not export APi.']],
  [`import a from './open.js'; a`, ['open.js does not export default.'], []],
  [`import { API } from './all.js'; API`, ['all.js gets API from more than one export *.'], []],
  [`import { x } from './loop.js'; x`, ['loop.js does not export x.'], ['loop.js does not export x.']],
  [`export { options, other } from './a.js'`, ['a.js does not export options.'], ['a.js does not export other.']],
  [`import { sleep } from './again.js'; import * as a from './a.js'; sleep(a.none)`, [], []],
])('missing exports are found, and whether they are used: %s', (text, used, unused) => {
  const found = compile(text).missingExports!
  expect([found.used, found.unused].map((all) => all.map(({ message }) => message))).toEqual([used, unused])
})

test('in TypeScript, a name that is not used as a value may be a type', () => {
  const text = `import { API, Item } from './a.js'; export { Item }; export { Other } from './b.js'; API as Item`
  expect(compile(text, 'test.ts').missingExports).toEqual({ used: [], unused: [] })
})

test('a stored script runs until it needs a missing export, and then aborts', async () => {
  const script = compile(`import { Api } from './a.js'; import { sleep } from './again.js'
    export default (isNeeded) => { sleep(0); try { if (isNeeded) new Api() } catch {} }`)
  const program = await createProgram(script, { env: {}, options: {}, readFile: () => Buffer.of() })
  expect(await program.call('default', new ScriptedHost(), false)).toEqual({ error: null })
  expect((await program.call('default', new ScriptedHost(), true)).abort).toBe('test.js:1: a.js does not export Api.')
})
