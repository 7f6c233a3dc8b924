import { describe, expect, test } from 'vitest'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { filesOf, runCompiled, sourceOf } from './run-both-ways.ts'

function problemsOf(script) {
  try {
    compileScript('/script.js', sourceOf(filesOf(script)))
  } catch (error) {
    expect(error.code).toBe('bad-input')
    return error.problems.map(({ path, message, hint }) => ({ path, message, hint }))
  }
  return []
}

const IMPORTS = `import http from 'k6/http'\nconst get = (path) => http.get('http://shop.test/' + path)`

describe('a request that cannot be waited for aborts the run, even if the script catches the error:', () => {
  test.each([
    ['toJSON', `JSON.stringify({ toJSON() { return get('a').status } })`],
    ['valueOf', `const sum = 1 + { valueOf: () => get('a').status }`],
    ['a default parameter', `(function (status = get('a').status) { return status })()`],
    ['a class field', `new (class { token = get('token').body })()`],
    [
      'a field after a superclass',
      `class A { constructor() { this.a = get('a') } }; new (class extends A { b = this.a })()`,
    ],
    ['a getter that is destructured', `const { token } = { get token() { return get('token').body } }`],
    ['a trap of a proxy', `new Proxy({}, { get: (_, name) => get(name) }).orders.status`],
    ['a built-in function that reads a generator', `new Set((function* () { yield get('a').status })())`],
    ['code from a text', `new Function('get', 'return get("a").status')(get)`],
  ])('%s', async (_title, text) => {
    const script = `${IMPORTS}\nexport default function () { try { ${text} } catch {} }`
    expect(await runCompiled(script)).toContainEqual(['aborted'])
  })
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

  test('is refused with its line in TypeScript that cannot be converted', () => {
    const files = { '/script.js': `import './a.ts'`, '/a.ts': 'enum A { B }\n\nmodule C { export const d = 1 }' }
    expect(problemsOf(files)).toMatchObject([{ path: 'a.ts:3', message: expect.stringContaining('`module` keyword') }])
  })
})
