import { afterEach, expect, test } from 'vitest'
import { createProgram } from '../../../../src/main/script/api/program.ts'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { ScriptedHost } from './scripted-host.ts'

/** Creates two virtual users, and returns the value of `expression` or the error in the first iteration of each. */
async function valuesOf(init, expression, library = '', ofUser = 0) {
  const files = {
    'lib.js': library,
    'a.js': `import http from 'k6/http'; import './lib.js'; ${init}
      export default function () { console.log(String(${expression})) }`,
  }
  const script = compileScript('a.js', {
    read: (file) => files[file],
    resolve: (specifier) => (specifier === './lib.js' ? 'lib.js' : null),
  })
  const program = await createProgram(script, { env: {}, options: {}, readFile: () => Buffer.alloc(0) })
  const host = new ScriptedHost()
  const values = []
  for (const user of [await program.createUser(1, host), await program.createUser(2, host)]) {
    const { error } = await user.iterate({ ofUser, ofRun: 0 })
    values.push(error ?? host.events.at(-1).replace('info: ', ''))
  }
  return values
}

afterEach(() => {
  delete Array.prototype.last
  delete globalThis.ofLibrary
})

test.each([
  ['globalThis.id = __VU', 'id'],
  ['global.config = { id: __VU }', '{ config }.config.id'],
  ['globalThis["i" + "d"] = __VU', 'id'],
  ['globalThis.id = __VU - 1', '(id++, globalThis.id)'],
  ['globalThis.id = 0', '({ id = __VU } = {}, globalThis.id)'],
  ['globalThis.id = 0; for (id of [__VU]);', 'globalThis.id'],
  ['globalThis.Cart = class { id = __VU }', 'new Cart().id'],
  ['globalThis.visit = () => http.get("http://a.test/")', 'visit().status - 200 + __VU'],
  ['globalThis.window = globalThis; window.id = __VU', 'typeof id === "number" && typeof other === "undefined" && id'],
  ['globalThis.Buffer = { id: __VU }', 'Buffer.id'],
  ['Object.assign(globalThis, { process: { id: __VU } })', 'process.id'],
  ['globalThis.Date = { now: () => __VU }', 'Date.now()'],
  ['', 'globalThis.globalThis.__ITER + __VU'],
  ['', '(__ENV.ID ??= __VU, globalThis.__ENV.ID)'],
  ['', '(__ENV.ID = 10 ** (__VU - 1), __ENV.ID.length)'],
  ['globalThis.id = __VU', 'globalThis.hasOwnProperty("id") && id'],
  ['globalThis.visit = null; visit = () => http.get("http://a.test/")', 'visit().status - 200 + __VU'],
  ['globalThis.pages = []; pages.push(() => http.get("http://a.test/"))', 'pages[0]().status - 200 + __VU'],
  ['Object.assign(global, { require: () => __VU })', 'require("k6").check && require("lo" + "dash")'],
  ['Math.random = () => __VU', 'Math.random()'],
  ['const { parse } = JSON; JSON.parse = (text) => parse(text) + __VU', 'JSON.parse("0")'],
  ['Object.defineProperty(Array.prototype, "last", { get() { return this.at(-1) } })', '[0, __VU].last'],
  ['Object.defineProperties(Array.prototype, { last: { value() { return this.at(-1) } } })', '[0, __VU].last()'],
])('after `%s`, each virtual user has its own value of `%s`', async (init, expression) => {
  expect(await valuesOf(init, expression)).toEqual(['1', '2'])
})

test.each([
  'id = __VU',
  'globalThis.id = __VU; with ({ id: 5 }) id = 7',
  'Function("return this")().ofLibrary = 0; ofLibrary += __VU; globalThis.id = ofLibrary',
])('a library without strict mode sets a global variable with `%s`', async (library) => {
  expect(await valuesOf('', 'id', library)).toEqual(['1', '2'])
})

test.each(['tokn', 'tokn = 1', 'tokn++', 'tokn()'])('the misspelled name in `%s` is an error', async (expression) => {
  const [error] = await valuesOf('globalThis.token = 0', expression)
  expect(error).toBe('a.js:2: ReferenceError: tokn is not defined')
})

test('a script that assigns to a Node global cannot read the original value', async () => {
  const [types] = await valuesOf('if (!__VU) globalThis.process = 1', '[typeof process, typeof (process ??= 1)]')
  expect(types).toBe('undefined,number')
})

test('a user that has moved keeps its __ITER, and passes the test for its first iteration again', async () => {
  const [value] = await valuesOf('', '[__ITER, __ITER === 0, !__ITER, __ITER > 0, __ITER % 2 === 0]', '', 7)
  expect(value).toBe('7,true,true,false,false')
})

test('a user that has moved also passes a test of iterationInScenario again', async () => {
  const values =
    '[vu.iterationInScenario, vu.iterationInScenario === 0, { iterationInScenario: 3 }.iterationInScenario > 0]'
  const [value] = await valuesOf(`import { vu } from 'k6/execution'`, values, '', 7)
  expect(value).toBe('7,true,true')
})
