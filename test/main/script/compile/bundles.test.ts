import { fileURLToPath } from 'node:url'
import { build } from 'vite'
import { describe, expect, test } from 'vitest'
import { CONSTRUCTS, IMPORTS } from './constructs.ts'
import { runAsWritten, runCompiled } from './run-both-ways.ts'

/** Bundles a script with its packages into one minified CommonJS file. */
async function bundle(script) {
  const entry = fileURLToPath(new URL('entry.js', import.meta.url))
  const [{ output }] = await build({
    configFile: false,
    logLevel: 'silent',
    plugins: [
      { name: 'entry', resolveId: (id) => (id === entry ? id : null), load: (id) => (id === entry ? script : null) },
    ],
    build: {
      write: false,
      lib: { entry, formats: ['cjs'] },
      rolldownOptions: { external: /^(k6|https:)/, output: { exports: 'named' } },
    },
  })
  return output[0].code
}

async function expectSameAsInK6(text) {
  const expected = await runAsWritten(text)
  expect(expected.filter((event) => Array.isArray(event) && event[0] !== 'threw').length).toBeGreaterThan(1)
  expect(await runCompiled(text)).toEqual(expected)
}

describe('a minified bundle does the same as in k6:', () => {
  test.each(CONSTRUCTS)('%s', async (_, script) => expectSameAsInK6(await bundle(script)))

  test('with large packages', async () => {
    const script = `${IMPORTS}; import { z } from 'zod'; import Papa from 'papaparse'
      export default () => console.log(z.number().parse(http.get(BASE).status), Papa.parse('a,b').data)`
    await expectSameAsInK6(await bundle(script))
  })

  test('with a function that sends requests and is passed to lodash', async () => {
    const script = `${IMPORTS}; import _ from 'lodash'; const visit = (i) => http.get(BASE + i).number
      export default () => console.log(_.times(3, visit), _([1, 2]).map(_.memoize(visit)).sortBy(_.flow(visit, (n) => -n)).value())`
    await expectSameAsInK6(await bundle(script))
  })

  test('with a library that adds its functions to an object under another name', async () => {
    await expectSameAsInK6(`${IMPORTS}; const tools = {}
      ;(function () { var own = tools; (function () { var root = own; root.first = (list) => list[0] })() })()
      export default () => console.log(tools.first([() => http.get(BASE)])().status)`)
  })

  test('with calls and functions directly after a keyword', async () => {
    await expectSameAsInK6(`${IMPORTS};function a(){return()=>{return(0,http.get)(BASE)}}
      class B{static["c"](){return[1].map(a())}}export default()=>console.log(B.c()[0].status)`)
  })
})

describe('a bundle with a table of modules, as webpack writes it,', () => {
  const text = `var table = {
      1(m) { m.exports = require('k6/http') },
      2(m, e, r) { r.d(e, ['visit', () => visit, 'base', 0, 'http://a/']); var h = r.n(r(1)); function visit(u) { return h().get(u) } },
      3(m, e) { e.twice = function twice(f) { return [f(), f()] } },
      4(m, e) { e.format = function format(x) { return x.status } },
    }
    function load(id) { var m = { exports: {} }; table[id](m, m.exports, load); return m.exports }
    load.d = (e, [a, get, b, , value]) => Object.defineProperties(e, { [a]: { get }, [b]: { value } })
    load.n = (m) => () => m
    var shop = load(2), tools = load(3), texts = load(4)
    exports.default = () => console.log(texts.format(tools.twice(() => shop.visit(shop.base))[1]))`

  test('does the same as in k6', () => expectSameAsInK6(text))
})

describe('a bundle sends its requests and waits for them:', () => {
  const inEval = `var http = load('k6/http') // the module
    exports.default = () => { const { status } = http.get(\`http://a/\`)
      console.log(status + \`\n\`.indexOf('\\n')) }
    //# sourceURL=webpack:///./main.js`

  test.each([
    [
      'with exports that are copied at its end, as webpack writes it without minification',
      `var all = {}; (() => { const http = require('k6/http')
        Object.defineProperty(all, 'default', { enumerable: true, get: () => main })
        function main() { console.log(http.get('http://a/').status) } })()
      var target = exports; for (var name in all) target[name] = all[name]
      Object.defineProperty(target, '__esModule', { value: true })`,
    ],
    [
      'with require under another name, as esbuild writes it',
      `var __require = ((x) => typeof require !== 'undefined' ? require : x)(() => {}), { get } = __require('k6/http')
      export default () => console.log(get('http://a/').status)`,
    ],
    ['with modules in eval()', `(function (load) { eval(${JSON.stringify(inEval)}) })(require)`],
    [
      'with thousands of functions that call each other',
      `${IMPORTS}; const all = []; ${'all.push((next) => [all[next]?.(next + 500) ?? http.get("http://a/")][0]);'.repeat(3000)}
      export default () => console.log(all[0](1).status)`,
    ],
  ])('%s', async (_, text) => {
    expect((await runCompiled(text, { iterations: 1 })).filter(Array.isArray)).toEqual([
      ['GET', 'http://a/', null],
      ['log', '200'],
    ])
  })
})
