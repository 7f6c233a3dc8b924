import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

const VALUES = ['"abc"', '3', 'null', '[1, { a: 1 }]', '({ a: { b: 1 } })', 'new Set([1])']
const CHAINS = `to.be.a('string') | to.not.be.an('array', 'why') | to.be.an('array').that.is.not.empty | to.be.a('number').and.above(3)
  | to.include(1) | to.deep.include({ a: 1 }) | to.include.keys('a') | to.not.contain.members([1]) | to.contain.oneOf(['b'])
  | to.have.length(3) | to.have.length.above(2) | to.have.a.lengthOf.at.most(2) | to.have.a.length(2) | to.be.a.null
  | to.have.a.property('a').that.has.a.property('b', 1) | to.be.an.instanceof(Array) | to.have.nested.property('a.b').eql(2)
  | to.be.ture | to.be.a.strnig | to.equal.true | to.eql(3).adn | toBe(3) | to.include.nothingLikeIt | to.equal.length
  | then | to.a.then | to.toJSON | to.hasOwnProperty('__flags') | to.include._obj | to.a instanceof chai.Assertion`

/** In a process of its own, because Vitest uses the same Chai. */
const PROGRAM = `
import * as chai from 'chai'
import { speedUpChains } from './src/main/engine/code/chai-chains.ts'
const outcomes = () => JSON.parse(process.argv[1]).map((text) => {
  try {
    const result = eval(text)
    return [text, typeof result, result === true]
  } catch ({ name, message }) {
    return [text, name, message]
  }
})
const before = outcomes()
speedUpChains()
console.log(JSON.stringify([before, outcomes()]))`

test('chains have the results and messages of an unchanged Chai', () => {
  const texts = [
    ...VALUES.flatMap((value) => CHAINS.split('|').map((chain) => `chai.expect(${value}).${chain.trim()}`)),
    ...VALUES.flatMap((value) => [`chai.assert.include(${value}, 1)`, `chai.assert.lengthOf(${value}, 2)`]),
    'chai.Assertion.addMethod("added", () => {}); chai.expect(1).to.be.added.true',
    'const one = chai.expect(1); one.to.not.equal(2); one.to.equal(1)',
    'const one = chai.expect(1).to; one.not.equal(2); one.equal(1)',
    'chai.Assertion.overwriteMethod(`own${Math.random()}`, () => () => {})',
    'chai.Assertion.overwriteChainableMethod("includes", () => () => true, (old) => old); chai.expect(1).includes(2)',
  ]
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', PROGRAM, JSON.stringify(texts)])
  const [before, after] = JSON.parse(String(output)) as unknown[]
  expect(after).toEqual(before)
})
