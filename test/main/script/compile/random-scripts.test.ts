import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { runAsWritten, runCompiled } from './run-both-ways.ts'

/** Generates numeric expressions and statements, with requests wherever an expression is allowed. */
const { number, statement } = fc.letrec((tie) => {
  const value = tie('number')
  const path = fc.constantFrom('a', 'b')
  const two = fc.tuple(value, value)
  return {
    number: fc.oneof(
      { maxDepth: 4, withCrossShrink: true },
      fc.integer({ min: 0, max: 3 }).map(String),
      value.map((x) => `http.get('http://a/' + ${x}).number`),
      value.map((x) => `http.get(\`http://a/\${${x}}\`)\n      .json().items[${x} % 3]`),
      value.map((x) => `shop.visit(${x})`),
      value.map((x) => `shop?.visit?.(${x})`),
      value.map((x) => `(none?.visit(${x}).number ?? 1)`),
      value.map((x) => `new Cart(${x}).total`),
      value.map((x) => `shop.last.number + ${x}`),
      value.map((x) => `[1, 2].map((i) => i * ${x})[1]`),
      value.map((x) => `[1, 2].reduce((sum, i) => sum + ${x}, 0)`),
      value.map((x) => `twice(() => ${x})`),
      value.map((x) => `(function () { return ${x} })()`),
      value.map((x) => `(${x} ** 2 % 7)`),
      value.map((x) => `Number(\`\${${x}}\`)`),
      two.map(([x, y]) => `(${x}, ${y})`),
      two.map(([x, y]) => `(${x} + ${y})`),
      two.map(([x, y]) => `(${x} % 2 ? ${y} : ${x})`),
      two.map(([x, y]) => `({ a: ${x}, b: [${y}] }).b[0]`),
      two.map(([x, y]) => `(${x} && ${y} || 1)`),
      fc.tuple(path, value).map(([name, x]) => `group('${name}', () => ${x})`),
    ),
    statement: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      value.map((x) => `console.log(${x})`),
      value.map((x) => `n += ${x}`),
      value.map((x) => `http.post('http://a', ${x}).json()`),
      value.map((x) => `{ const { number = 0, missing = ${x} } = http.get('http://a'); console.log(number, missing) }`),
      fc.tuple(value, tie('statement')).map(([x, s]) => `if (${x} % 2) { ${s}\n } else ${s}`),
      fc.tuple(value, tie('statement')).map(([x, s]) => `for (const i of [${x}, 2]) { ${s}\n if (i > 5) continue }`),
      fc
        .tuple(value, tie('statement'))
        .map(([x, s]) => `try { if (${x} % 3 === 0) throw new Error('e')\n ${s} } catch (e) { ${s} }`),
      fc.tuple(tie('statement'), tie('statement')).map(([a, b]) => `${a}\n    ${b}`),
    ),
  }
})

test('random scripts do the same as in k6', async () => {
  await fc.assert(
    fc.property(fc.array(statement, { minLength: 1, maxLength: 4 }), number, async (statements, result) => {
      const script = `import http from 'k6/http'; import { group } from 'k6'
  const twice = (action) => action() + action()
  class Cart { constructor(x) { if (x > 90) return; this.total = http.get('http://cart/' + x).number } }
  const none = null, shop = { get last() { return http.get('http://last') }, visit(x) { return http.get('http://shop/' + x).number } }
  let n = 0
  export default function () {
    ${statements.join('\n    ')}
    return console.log(n, ${result})
  }`
      expect(await runCompiled(script, { iterations: 1 })).toEqual(await runAsWritten(script, { iterations: 1 }))
    }),
    { seed: 14, numRuns: 100 },
  )
})
