import { expect, test } from 'vitest'
import { ANY } from '../../../../src/shared/task/code/code-uses.ts'
import { parsedCode } from '../../../../src/shared/task/code/parsed-code.ts'
import { runCode } from '../../../support/code-run.ts'
import { serve } from '../../../support/answering-server.ts'

test.each([
  'Math = 7',
  '[Math] = [7]',
  '({ a: Math = 7 } = {})',
  'for (Math of [7]);',
  'globalThis["Ma" + "th"] = 7',
  'Object.assign(this, { Math: 7 })',
  'this.Math = 7',
  'global["Math"] = 7',
  'this.globalThis.Math = 7',
  'Object.assign(this.global, { Math: 7 })',
  'Object.assign({ globalThis }.globalThis, { Math: 7 })',
  'set = function () { this.Math = 7 }; set()',
  'self = function () { return this }; self().Math = 7',
  'this.Function("Math = 7")()',
  'eval("Math = 7")',
  'Function("Math = 7")()',
])('a function of another script sees a global name change by %s', async (change) => {
  const { url } = await serve()
  const steps = [
    { name: 'a', request: { url }, before: 'read = () => typeof Math' },
    { name: 'b', request: { url }, before: `console.log(read()); ${change}; console.log(read(), Math)` },
  ]
  expect((await runCode({ steps }, { users: 2 })).log).toEqual(['object', 'number 7', 'object', 'number 7'])
})

test('a name that shared code declares hides the global one, and a parameter hides it only in its function', async () => {
  const { url } = await serve()
  const before = 'console.log(JSON, ((Math) => Math)(1), Math.abs(-2), arguments.length)'
  const { log } = await runCode({ code: 'const JSON = "own"', steps: [{ name: 'a', request: { url }, before }] })
  expect(log).toEqual(['own 1 2 0'])
})

test.each([
  ['class Cart { constructor() { this.items = [] } add(one) { this.items.push(one) } }', false],
  ['a.constructor.name; a.constructor === Array; a instanceof Function', false],
  ['globalThis.token = { global: true }', false],
  ['this[name] = 1', true],
  ['a.constructor(text)()', true],
  ['a.constructor.call(null, text)()', true],
  ['const { constructor: compile } = a', true],
])('%s may change any global name: %s', (text, mayChangeAny) => {
  expect(parsedCode(text).changed.has(ANY)).toBe(mayChangeAny)
})
