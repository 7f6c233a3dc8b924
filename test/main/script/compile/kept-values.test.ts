import { expect, test } from 'vitest'
import { compileSpec } from '../../../../src/main/script/load/compile-spec.ts'

const keeps = (top: string, body: string) => {
  const source = `import { Trend } from 'k6/metrics'\n${top}\nexport default function () { ${body} }`
  return compileSpec({ file: 'a.js', modules: { 'a.js': source } }).keepsValues
}

test.each([
  ['let token', "token ??= 'a'"],
  ['let visits = 0', 'visits++'],
  ['const session = { user: {} }', "session.user.token = 'a'"],
  ['const session = {}', 'Object.assign(session, { a: 1 })'],
  ['const ids = []', 'ids.push(1)'],
  ['class Session { login() { this.a = 1 } }; const session = new Session()', 'session.login()'],
  ['', 'globalThis.token = 1'],
])('a user keeps a value after %s with %s', (top, body) => {
  expect(keeps(top, body)).toBe(true)
})

test.each([
  ["let base = 'a'; base += 'b'", 'let own = base; own += 1; const list = []; list.push(own)'],
  ["const time = new Trend('t')", 'time.add(1)'],
  ["const times = { page: new Trend('t') }", 'times.page.add(1)'],
  ['const ids = [1]', 'console.log(ids.map(String), Object.assign({}, ids))'],
])('a user keeps nothing after %s with %s', (top, body) => {
  expect(keeps(top, body)).toBe(false)
})
