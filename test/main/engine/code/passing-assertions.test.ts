import { execFileSync } from 'node:child_process'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'

const pick = (texts: string) => fc.constantFrom(...texts.split('|').map((text) => text.trim()))
const value =
  pick(`0 | -0 | 1 | 2 | 200 | NaN | 1n | '' | 'a' | 'ab' | 'string' | 'array' | 'Object' | 'object' | 'length'
  | true | false | null | undefined | [] | [1, 'a'] | [NaN] | [[1]] | ({}) | ({ a: 1 }) | ({ a: [1, 2], length: 2 })
  | new Date(0) | new Set([1]) | new String('a') | Object.create(null) | ({ [Symbol.toStringTag]: 'Array' })
  | ['a'] | ['a', 'length'] | ({ a: 1, [Symbol.iterator]: 1 }) | ({ n: 0, get a() { return this.n++ } }) | response`)
const word = pick(
  'to | be | and | that | not | not | deep | all | any | own | nested | a | include | length | lengthOf',
)
const property = pick(
  'true | false | null | undefined | exist | empty | ok | success | json | accepted | postmanResponse | ture',
)
const method = pick(`equal | eq | eql | above | below | least | most | oneOf | a | an | include | contains | lengthOf
  | length | property | property | status | header | within | keys | key | jsonBody`)
const call = fc.tuple(method, fc.array(value, { minLength: 1, maxLength: 3, size: 'max' }))
const assertion = fc
  .tuple(
    fc.array(word, { maxLength: 2 }),
    fc.oneof(
      { arbitrary: property, weight: 1 },
      { arbitrary: call.map(([name, all]) => `${name}(${all})`), weight: 4 },
    ),
  )
  .map(([words, last]) => [...words, last].join('.'))
const chain = fc
  .tuple(value, pick(" | , 'why'"), fc.array(assertion, { minLength: 1, maxLength: 2 }))
  .map(([subject, message, assertions]) => `expect(${subject}${message}).${assertions.join('.')}`)
/** These hold too rarely among the others. */
const ofKeysOrRange = fc
  .oneof(
    fc.tuple(
      pick('({}) | ({ a: 1 }) | ({ a: 1, b: 2 }) | ({ a: 1, [Symbol.iterator]: 1 }) | [1] | new Map([["a", 1]])'),
      pick('to | not | include | not.include | all | any | any.all | not.all | deep'),
      pick(`keys('a') | keys('a', 'b') | keys(['b', 'a']) | key('b') | keys('a', 'a') | keys([]) | keys([, 'a'])
        | keys(['a'], 'b') | keys({ a: 1 }) | keys(0)`),
    ),
    fc.tuple(
      pick("0 | 1 | 3 | NaN | Infinity | '1' | [1]"),
      pick('to | not | length'),
      pick("within(1, 2) | within(0, 1, 'why') | within(2, 1) | within(NaN, 2) | within(1) | within(0, Infinity)"),
    ),
    fc.tuple(
      pick('response | ({ code: 200 }) | new sdk.Response({ id: "r" })'),
      pick('to | not'),
      pick("status(200) | status(404) | status('OK') | header('A') | header('a', 'ab') | header('b') | ok | error"),
    ),
  )
  .map(([subject, words, last]) => `expect(${subject}).${words}.${last}`)

/** In a process of its own, because Vitest uses the same Chai. An outcome has the flags that later words would read. */
const PROGRAM = `
import { readFileSync } from 'node:fs'
import { inspect } from 'node:util'
import * as chai from 'chai'
import ofPostman from 'chai-postman'
import lodash from 'lodash'
import { expect as quickExpect } from './src/main/engine/code/chai-chains.ts'
import { extendLikePostman, sdk } from './src/main/engine/code/libraries.ts'
const isQuick = process.argv[1] === 'quick'
if (isQuick) extendLikePostman()
else chai.use(ofPostman(sdk, lodash))
Error.stackTraceLimit = 0
const expect = isQuick ? quickExpect : chai.expect
const response = new sdk.Response({ id: 'r', code: 200, header: [{ key: 'a', value: 'ab' }] })
const outcomes = JSON.parse(readFileSync(0, 'utf8')).map((text) => {
  try {
    const { ssfi, lockSsfi, eql, ...flags } = eval(text).__flags
    return text + ' passes with ' + inspect(flags, { sorted: true, depth: 1 })
  } catch ({ name, message }) {
    return text + ' throws ' + name + ': ' + message
  }
})
console.log(JSON.stringify(outcomes))`

function outcomes(mode: 'quick' | 'plain', texts: string[]): string[] {
  const options = { input: JSON.stringify(texts), maxBuffer: 2 ** 26 }
  return JSON.parse(String(execFileSync(process.execPath, ['--input-type=module', '-e', PROGRAM, mode], options)))
}

test('random chains have the verdicts, messages and flags of an unchanged Chai, also after plugins', async () => {
  const texts = [
    ...(await fc.sample(chain, { numRuns: 10_000, seed: 95 })),
    ...(await fc.sample(ofKeysOrRange, { numRuns: 1500, seed: 114 })),
    'const one = expect({ a: 1 }); one.property("a"); one.equal(1)',
    'const one = expect(1); one.not; one.equal(2)',
    'expect(1).to.be.above.length',
    'expect(new Proxy({ a: 1 }, { get: () => 2 })).to.have.property("a", 1)',
    'expect(new Proxy({ a: 1 }, { get: () => 2 })).to.not.have.property("a", 2)',
    'chai.config.deepEqual = () => false; try { expect(1).to.eql(1) } finally { chai.config.deepEqual = null }',
    `const { prototype } = chai.Assertion, { assert } = prototype
     prototype.assert = (_, message) => { throw new Error(message) }
     try { expect(1).to.equal(1) } finally { prototype.assert = assert }`,
    'chai.Assertion.overwriteMethod("above", (old) => function (n) { old.call(this, n + 5) }); expect(2).to.be.above(1)',
    'chai.Assertion.overwriteMethod("eql", () => () => { throw new Error("own") }); expect(1).to.deep.equal(1)',
    'chai.util.addMethod(chai.Assertion.prototype, "property", () => { throw new Error("own") }); expect([]).lengthOf(0)',
  ]
  const [quick, plain] = [outcomes('quick', texts), outcomes('plain', texts)]
  expect(quick.flatMap((one, i) => (one === plain[i] ? [] : [[one, plain[i]]])).slice(0, 5)).toEqual([])
  expect(plain.filter((one) => one.includes(' passes with ')).length).toBeGreaterThan(500)
})
