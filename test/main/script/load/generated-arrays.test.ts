import { expect, test } from 'vitest'
import { generatedArrays } from '../../../../src/main/script/load/generated-arrays.ts'
import { requireTaskSpec } from '../../../../src/shared/task/schema/task-schema.ts'

/** @param values for each shared array, the code of its only value. */
async function generate(values, more = '') {
  const arrays = Object.entries(values).map(([name, value]) => `new SharedArray('${name}', () => [${value}])`)
  const code = ["import { SharedArray } from 'k6/data'", ...arrays, 'export default () => {}', more].join('\n')
  const task = requireTaskSpec({ load: { rate: 1, requests: 1 }, script: { file: 'a.js', modules: { 'a.js': code } } })
  return generatedArrays(task)
}

test('finds the arrays that depend on random numbers or the time, and generates them with the real clock', async () => {
  const RealDate = Date
  const found = await generate({
    fixed: 'new Date(0)',
    random: 'Math.random()',
    seconds: 'Math.floor(Date.now() / 1000)',
    minutes: 'new Date().getMinutes()',
  })
  expect(Object.keys(found)).toEqual(['random', 'seconds', 'minutes'])
  expect(JSON.parse(found.seconds)[0]).toBeLessThanOrEqual(Date.now() / 1000)
  expect(Date).toBe(RealDate)
})

test('a generated array that no longer fits is refused if setup() could need it, unlike one that is always the same', async () => {
  const large = "'x'.repeat(3e6)"
  const random = `${large} + Math.random()`
  const arrays = { first: random, fixed: large, second: random, small: 'Math.random()' }
  expect(Object.keys(await generate(arrays))).toEqual(['first', 'small'])
  await expect(generate(arrays, 'export function setup() {}')).rejects.toThrow('"second" has random values')
})
