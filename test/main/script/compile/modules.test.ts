import { describe, expect, test } from 'vitest'
import { compileScript } from '../../../../src/main/script/compile/compile-script.ts'
import { runAsWritten, runCompiled, sourceOf } from './run-both-ways.ts'

/** Runs a script of several files, compiled and as it is written. Returns what it logged. */
async function logOf(files, options = {}) {
  const trace = await runCompiled(files, { iterations: 1, ...options })
  expect(trace).toEqual(await runAsWritten(files, { iterations: 1, ...options }))
  return trace.filter(([kind]) => kind === 'log').map(([, ...values]) => values.join(' '))
}

describe('modules', () => {
  test('import and export in all forms', async () => {
    const files = {
      '/script.js': `
        import api, { login as signIn, count, "odd name" as odd } from './api.js'
        import * as all from './all.js'
        import * as http from 'k6/http'
        export { options, default } from './run.js'
        signIn(); console.log(count, odd, api('x').status, Object.keys(all).sort(), http.get('http://a').status)`,
      '/api.js': `
        import http, { get } from 'k6/http'
        export let count = 0
        export function login() { count++; return http.post('http://a/login') }
        export default (path) => get('http://a/' + path)
        const odd = 'odd'; export { odd as "odd name" }`,
      '/all.js': `export * from './api.js'; export * as run from './run.js'; export const [one, { two }] = [1, { two: 2 }]`,
      '/run.js': `
        import { login, count } from './api.js'; export const options = { vus: 1 }
        export default function () { console.log(login().status, count) }`,
    }
    expect(await logOf(files)).toEqual(['1 "odd" 200 ["count","login","odd name","one","run","two"] 200', '200 2'])
  })

  test('import each other', async () => {
    const files = {
      '/script.js': `import { a } from './a.js'; export default function () { console.log(a(2)) }`,
      '/a.js': `import { b } from './b.js'; import http from 'k6/http'
        export function a(n) { return n === 0 ? http.get('http://a').status : b(n - 1) }`,
      '/b.js': `import { a } from './a.js'; export function b(n) { return a(n) }`,
    }
    expect(await logOf(files)).toEqual(['200'])
  })

  test('pass clients to modules that import nothing', async () => {
    const files = {
      '/script.js': `import http from 'k6/http'; import { visit, Flow } from './flow.js'
        class Client { get(path) { return http.get('http://a/' + path) } }
        export default function () {
          console.log(visit(http, 'http://a'), visit(new Client(), 'b'))
          new Flow(new Client()).step('c', (r) => http.post(r.url)).step('d', () => console.log('done'))
        }`,
      '/flow.js': `export const visit = (client, path) => client.get(path).status
        export class Flow {
          constructor(client) { this.client = client }
          step(path, then) { then(this.client.get(path)); return this }
        }`,
    }
    expect(await logOf(files)).toEqual(['200 200', '"done"'])
  })

  test('are not made async just because their methods share a name with a blocking function', () => {
    const files = {
      '/script.js': `import http from 'k6/http'; import { Store } from './store.js'
        export default function () { http.get('http://a'); new Store().get('x') }`,
      '/store.js': `export class Store { get(key) { return this.map.get(key) } map = new Map(); *all() { yield this.get('a') } }`,
    }
    expect(compileScript('/script.js', sourceOf(files)).modules[0].code).not.toContain('async')
  })

  test('pass blocking functions from library to library', async () => {
    const files = {
      '/script.js': `import http from 'k6/http'; import { retry } from './retry.js'; import './other.js'
        export default function () { console.log(retry(() => http.get('http://a').status)) }`,
      '/retry.js': `import { times } from './times.js'; export const retry = (action) => times(2, action).join()`,
      '/times.js': `export function times(n, action) { const all = []; while (n--) all.push(action()); return all }`,
      '/other.js': `export function times(n, action) { return action(n) }`,
    }
    expect(await logOf(files)).toEqual(['"200,200"'])
    expect(compileScript('/script.js', sourceOf(files)).modules.map(({ code }) => code.includes('async'))).toEqual([
      true,
      true,
      false,
      true,
    ])
  })

  test('can be CommonJS, also as one bundle', async () => {
    const files = {
      '/script.js': `import lib, { visit } from './lib.js'; import make from './umd.js'
        export default function () { console.log(visit('x'), lib.visit('y'), make((x) => lib.visit(x))) }`,
      '/lib.js': `'use strict'; const http = require('k6/http'); const { name } = require('./name.js')
        try { require('fs') } catch (e) { console.log('no fs') }
        exports.visit = function (path) { return http.get('http://' + name + '/' + path).status }`,
      '/name.js': `module.exports = { name: 'shop' }`,
      '/umd.js': `(function (root, factory) {
        typeof exports === 'object' ? module.exports = factory() : root.make = factory()
      })(this, function () { return function (visit) { return visit('z') } })`,
    }
    expect(await logOf(files)).toEqual(['"no fs"', '200 200 200'])
  })

  test('can be the output of a bundler', async () => {
    const script = `(() => { "use strict";
      var n = { n: e => { var t = e && e.__esModule ? () => e.default : () => e; return n.d(t, { a: t }), t },
        d: (e, t) => { for (var r in t) n.o(t, r) && !n.o(e, r) && Object.defineProperty(e, r, { enumerable: !0, get: t[r] }) },
        o: (e, t) => Object.prototype.hasOwnProperty.call(e, t) }, t = {};
      n.d(t, { default: () => s, setup: () => i });
      const r = require("k6/http"); var o = n.n(r); const k = require("k6");
      const c = e => o().get("http://a/" + e); function i() { return c("setup").number }
      function s(e) { k.group("g", () => { console.log(c("b").status, e); k.sleep(1) }) }
      var a = exports; for (var l in t) a[l] = t[l]; })()`
    expect(await logOf(script)).toEqual(['200 2'])
  })

  test('can use top-level await', async () => {
    const files = {
      '/script.js': `import { value } from './value.js'; const twice = await Promise.resolve(value * 2)
        export default function () { console.log(twice) }`,
      '/value.js': `export let value = 0; for await (const one of [Promise.resolve(4)]) value = one`,
    }
    expect(await logOf(files)).toEqual(['8'])
  })

  test('support import.meta.resolve()', async () => {
    expect(await logOf(`console.log(import.meta.resolve('./data.json'))`)).toEqual(['"file:///data.json"'])
  })
})

describe('TypeScript', () => {
  test('has its types and type imports stripped', async () => {
    const files = {
      '/script.ts': `import http, { type Response } from 'k6/http'; import { Options } from './missing-types'
        export const options: Options = { vus: 1 }
        const visit = <T,>(path: string): Response => http.get(path as string)!
        export default function (): void { console.log(visit('http://a').status satisfies number) }`,
    }
    expect(await logOf(files, { entry: '/script.ts' })).toEqual(['200'])
  })

  test('keeps its line numbers with enums, namespaces and parameter properties', async () => {
    const files = {
      '/script.js': `export { default } from './api.ts'`,
      '/api.ts': `import http from 'k6/http'
/* The methods
   of the API. // */
enum Method { Get = 'GET', Post = 'POST' }

class Api {
  constructor(
    private readonly base: string, // without a slash

    public calls = 0) {}

  send(method: Method) {
    this.calls++
    return http.request(method, \`\${this.base}
/\`).status
  }
}
namespace Names { export const shop = 'http://shop' }

export default function () {
  const api = new Api(Names.shop)
  console.log(api.send(Method.Post), api.calls)

  console.log(new Error().stack.match(/api\\.ts:(\\d+)/)[1])
}`,
    }
    expect(await logOf(files)).toEqual(['200 1', '"24"'])
  })
})

describe('require()', () => {
  test('executes a file and its imports at the first call, and waits for them', async () => {
    const files = {
      '/script.js': `console.log(1); if (__ENV.OTHER) require('./never.js')
        console.log(require('./a.js').value); require('./a.js')`,
      '/a.js': `import './b.js'; console.log(3); export const value = 4`,
      '/b.js': `require('k6').sleep(1); console.log(2)`,
      '/never.js': `console.log('never')`,
    }
    expect(await logOf(files)).toEqual(['1', '2', '3', '4'])
  })

  test('throws the error of a file at each call', async () => {
    const files = {
      '/script.js': `for (const i of [1, 2]) try { require('./a.js') } catch (e) { console.log(i, e.message) }`,
      '/a.js': `console.log(0); throw new Error('x')`,
    }
    expect(await logOf(files)).toEqual(['0', '1 "x"', '2 "x"'])
  })

  test('returns the exports so far if files require each other', async () => {
    const files = {
      '/script.js': `exports.early = 1; console.log(require('./a.js'))`,
      '/a.js': `module.exports = require('./script.js').early + 1`,
    }
    expect(await logOf(files)).toEqual(['2'])
  })

  test('loads a file that depends on a top-level await', async () => {
    const files = {
      '/script.js': `console.log(require('./a.js').value)`,
      '/a.js': `export { value } from './b.js'`,
      '/b.js': `export const value = await 1`,
    }
    expect(await logOf(files)).toEqual(['1'])
  })
})
