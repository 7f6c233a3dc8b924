import { expect, test } from 'vitest'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { sourceOf } from './run-both-ways.ts'

const IMPORTS = `import http, { post } from 'k6/http'; import { check } from 'k6'`

/** How many requests drop their body. */
function dropped(code: string, top = '', library = ''): number {
  const script = `${IMPORTS}; import './lib.js'; ${top}\nexport default function () { ${code} }`
  const { modules } = compileScript('/script.js', sourceOf({ '/script.js': script, '/lib.js': library }))
  return modules.at(-1)!.code.split('withoutBody(').length - 1
}

test.each([
  `http.get('/')`,
  `post('/', 'a')`,
  `if (http.get('/').status !== 200) throw new Error()`,
  `check(http.get('/'), { ok: (r) => r.status === 200, fast(r) { return r.timings.duration < 9 }, any: () => true })`,
  `const res = http.get('/'); check(res, { ok: res.status === 200 }); console.log(res.headers['A'].trim(), res?.error)`,
  `let res; res = http.request('GET', '/'); setTimeout(() => console.log(res.status))`,
  `const a = http.get('/'), b = http.get('/'); console.log(a.status, b.body)`,
])('the body is dropped in %s', (code) => {
  expect(dropped(code)).toBe(1)
})

test.each([
  `return http.get('/')`,
  `http.get('/').json()`,
  `[1].map(() => http.get('/'))`,
  `const { body } = http.get('/')`,
  `const res = http.get('/'); console.log(res)`,
  `const res = http.get('/'); res[__ENV.FIELD]`,
  `const res = http.get('/'); ({ ...res })`,
  `const res = http.get('/'); ({ res })`,
  `const res = http.get('/'); const same = res; same.body`,
  `const res = http.get('/'); setTimeout(() => res.body)`,
  `const res = http.get('/'); res.status = 1`,
  `const res = http.get('/'); res.status++`,
  `const res = http.get('/'); eval('res.body')`,
  `let res; console.log((res = http.get('/')))`,
  `let res = http.get('/'); res += ''`,
  `globalThis.res = http.get('/')`,
  `undeclared = http.get('/')`,
  `check(http.get('/'), { ok: (r) => r.body.length > 0 })`,
  `check(http.get('/'), { ok: (r) => r })`,
  `check(http.get('/'), { ok: ({ body }) => body })`,
  `check(http.get('/'), { ok: (...all) => all[0].body })`,
  `check(http.get('/'), { ok() { return (() => arguments[0].body)() } })`,
  `check(http.get('/'), { get ok() { return (r) => r.body } })`,
  `check(http.get('/'), { ok: globalThis.test })`,
  `check(http.get('/'), { ...globalThis.tests })`,
  `check(1, {}, http.get('/'))`,
  `const check = (r) => r.body; check(http.get('/'), {})`,
  `const http = globalThis.client; http.get('/')`,
])('the body is kept in %s', (code) => {
  expect(dropped(code)).toBe(0)
})

test('the body is kept in a variable that other modules can read', () => {
  expect(dropped(`res = http.get('/')`, 'let res')).toBe(1)
  expect(dropped(`res = http.get('/')`, 'export let res')).toBe(0)
  expect(dropped(`res = http.get('/')`, 'let res; export { res }')).toBe(0)
})

test.each([
  `import http from 'k6/http'; http.get = () => {}`,
  `import * as http from 'k6/http'; http.default.get = () => {}`,
  `import http from 'k6/http'; Object.assign(http, {})`,
  `import http from 'k6/http'; for (const name of ['get']) http[name] = () => {}`,
  `import http from 'k6/http'; export { http }`,
  `import k6 from 'k6'; k6.check = () => {}`,
  `export { default } from 'k6/http'`,
  `require('k6/http').get = () => {}`,
  `export const patch = (res) => Object.getPrototypeOf(res)`,
])('all bodies are kept if a module can change what the script calls: %s', (library) => {
  expect(dropped(`http.get('/')`, '', library)).toBe(0)
})
