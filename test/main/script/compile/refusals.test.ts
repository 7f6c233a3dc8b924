import { describe, expect, test } from 'vitest'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { followValues } from '../../../../src/main/script/compile/flow.ts'
import { loadModules } from '../../../../src/main/script/compile/source-module.ts'
import { TooComplexError } from '../../../../src/main/script/compile/values.ts'
import { filesOf, runAsWritten, runCompiled, sourceOf } from './run-both-ways.ts'

function problemsOf(script) {
  try {
    compileScript('/script.js', sourceOf(filesOf(script)))
  } catch (error) {
    expect(error.code).toBe('bad-input')
    return error.problems.map(({ path, message, hint }) => ({ path, message, hint }))
  }
  return []
}

const IMPORTS = `import http from 'k6/http'; import { SharedArray } from 'k6/data'\nconst get = (path) => http.get('http://shop.test/' + path)`

describe('a request that cannot be waited for is refused with its line:', () => {
  test.each([
    ['a generator', `function* pages() {\n  yield get('a').status\n}`, 4, /^get\(\) .* a generator function/, /array/],
    [
      'a setter',
      `class User {\n  set name(x) { http.post('http://a', x) }\n}`,
      4,
      /^http\.post\(\) .* a setter/,
      /method/,
    ],
    ['toJSON', `const lazy = { toJSON() { return get('a').status } }`, 3, /in toJSON\(\)/, /before/],
    [
      'an iterator',
      `class List { [Symbol.iterator]() { return get('a').json() } }`,
      3,
      /in Symbol\.iterator\(\)/,
      /before/,
    ],
    ['the callback of sort', `[2, 1].sort((a, b) =>\n  get(a).status - b)`, 4, /the callback of sort\(\)/, /loop/],
    [
      'a named callback',
      `const by = (a, b) => get(a).status - b\n[2, 1].sort(by)`,
      3,
      /the callback of sort\(\)/,
      /loop/,
    ],
    ['the callback of replace', `'a'.replace(/a/g, (x) => get(x).body)`, 3, /the callback of replace\(\)/, /loop/],
    [
      'the callback of SharedArray',
      `new SharedArray('a', () => get('a').json())`,
      3,
      /the callback of SharedArray/,
      /loop/,
    ],
    ['a default parameter', `function visit(r = get('a')) {}`, 3, /the default value of a parameter/, /body/],
    [
      'a class field',
      `class User {\n  token = get('token').body\n}`,
      4,
      /the initial value of a class field/,
      /constructor/,
    ],
    [
      'a superclass',
      `class A { constructor() { this.r = get('a') } }\nclass B extends A {\n  constructor() { super(); this.q = 1 }\n}`,
      5,
      /^super\(\) .* the constructor of a superclass/,
      /after new/,
    ],
    [
      'a getter that is destructured',
      `class User { get token() { return get('token').body } }\nconst { token } = new User()`,
      4,
      /a destructuring assignment/,
      /dot/,
    ],
  ])('%s', (_title, text, line, message, hint) => {
    expect(problemsOf(`${IMPORTS}\n${text}`)).toEqual([
      { path: `script.js:${line}`, message: expect.stringMatching(message), hint: expect.stringMatching(hint) },
    ])
  })

  test('several requests are reported together, in source order', () => {
    const script = `${IMPORTS}\nconst a = { toString() { return get('a').body } }\nfunction* b() { get('b') }`
    expect(problemsOf(script).map(({ path }) => path)).toEqual(['script.js:3', 'script.js:4'])
  })

  test('in an imported file', () => {
    const files = {
      '/script.js': `import './lib/pages.js'`,
      '/lib/pages.js': `${IMPORTS}\n\nexport function* pages() { yield get('a') }`,
    }
    expect(problemsOf(files)).toMatchObject([{ path: 'lib/pages.js:4' }])
  })
})

describe('a method with the same name as a blocking function', () => {
  const script = `import http from 'k6/http'
    const api = { find: (path) => http.get('http://a/' + path) }
    function* names(list) { yield list.find((x) => x > 1) }
    export default function () { api.find('x'); console.log([...names(JSON.parse('[1, 2]'))]) }`

  test('can be called in a generator', async () => {
    expect(await runCompiled(script)).toEqual(await runAsWritten(script))
  })

  test('throws at run time if it turns out to block', async () => {
    const waits = script.replace(`JSON.parse('[1, 2]')`, 'same(api)')
    expect(await runCompiled(waits, { iterations: 1 })).toContainEqual([
      'threw',
      expect.stringMatching(/not possible here/),
      '3',
    ])
  })
})

test('a blocking callback that is passed to replace() indirectly throws at run time', async () => {
  const script = `${IMPORTS}\nconst table = { a: (x) => get(x).body }\nexport default () => 'a'.replace('a', table.a)`
  expect(await runCompiled(script, { iterations: 1 })).toContainEqual([
    'threw',
    expect.stringMatching(/^replace\(\) cannot wait for responses in its callback/),
    '4',
  ])
})

describe('a script with a mistake', () => {
  test.each([
    ['a syntax error', `\nconst a = ;`, 'script.js:2', /syntax error: Unexpected token/],
    ['a file that is missing', `\n\nimport { a } from './missing.js'`, 'script.js:3', /no file \/missing\.js/],
    ['a dynamic import', `\nimport('./other.js')`, 'script.js:2', /import\(\)/],
  ])('is refused with its line: %s', (_title, script, path, message) => {
    expect(problemsOf(script)).toEqual([{ path, message: expect.stringMatching(message), hint: expect.any(String) }])
  })

  test('is refused with its line in TypeScript', () => {
    const files = { '/script.js': `import './a.ts'`, '/a.ts': 'let a: number = 1\nlet b: = 2' }
    expect(problemsOf(files)).toMatchObject([{ path: 'a.ts:2' }])
  })
})

test('the data flow analysis throws TooComplexError when it exceeds maxSteps', () => {
  const modules = loadModules('/script.js', sourceOf(filesOf(`${IMPORTS}; get(get(get))`)))
  expect(() => followValues(modules, new Set(), { maxSteps: 1000 })).not.toThrow()
  expect(() => followValues(modules, new Set(), { maxSteps: 10 })).toThrow(TooComplexError)
})

test('a large script that stores many functions under computed keys is not refused', () => {
  const lines = Array.from({ length: 1500 }, (_, i) => `formats[prefix + ${i}] = (order) => order.field${i}`)
  const script = `${IMPORTS}; const formats = {}, prefix = 'f'; ${lines.join(';')}; export default () => get('/').status`
  const [{ code }] = compileScript('/script.js', sourceOf(filesOf(script))).modules
  expect(code).toContain("(await get('/')).status")
})
